package dev.memdi.leaderless.data;

import static dev.memdi.api.Cause.DELETE;
import static dev.memdi.api.Cause.EXPIRE;
import static dev.memdi.api.Cause.EXPIRED;
import static dev.memdi.api.Cause.HDEL;
import static dev.memdi.api.Cause.HINCRBY;
import static dev.memdi.api.Cause.HSET;
import static dev.memdi.api.Cause.PERSIST;
import static dev.memdi.api.Cause.SADD;
import static dev.memdi.api.Cause.SET;
import static dev.memdi.api.Cause.SREM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Siblings;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.table.layered.ReplicaStores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The events of hashes and sets, at the node that executes a command and at another one. */
class CollectionEventsTest {
  private static final Key KEY = Key.utf8("k");
  private static final Step DEL = new Step.Make(Operation.Delete.of(KEY));
  private static final Duration TTL = Duration.ofSeconds(1);

  private long now = 1_000_000;
  private final Node here = new Node(1);
  private final Node there = new Node(2);

  private final class Node implements Clock {
    private final PartitionHistory history = new PartitionHistory(1, () -> 1 << 20, this);
    private final WatchedTable table =
        new WatchedTable((_, _, _) -> {}, new PublishedKeys(), stores(), history, this, false);
    private final PartitionState state;
    private final KeyOperations operations;
    private long position;

    private Node(int writer) {
      state = new PartitionState(writer, () -> 1 << 20, table, LeaderlessRules.SOUND);
      operations =
          new KeyOperations(
              "carts",
              Siblings.HIDDEN,
              state,
              new RetiredWriters(state.rules()),
              this,
              () -> Room.FREE,
              1_000,
              10_000,
              new PartitionListener() {},
              state::versionVector);
      events();
    }

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public long epochMillis() {
      return now;
    }

    /** The causes since the last call. */
    private List<Cause> events() {
      List<Cause> causes = new ArrayList<>();
      for (long before = -1; before != position; ) {
        before = position;
        List<Changes> answers = new ArrayList<>();
        history.ask(new PartitionHistory.Question(Bytes.EMPTY, position, answers::add));
        for (Changes changes : List.copyOf(answers)) {
          assertThat(changes.gap()).isFalse();
          changes.events().forEach(event -> causes.addAll(event.causes()));
          position = changes.next();
        }
      }
      return causes;
    }
  }

  Optional<ReplicaStores> stores() {
    return Optional.empty();
  }

  void replicated(WatchedTable table) {}

  private void execute(Step... steps) {
    here.operations.execute(new Operation.Steps(List.of(), List.of(steps)));
    replicate();
  }

  private void replicate() {
    here.state.statesOf(here.operations.takeWritten()).forEach(there.state::merge);
    there.table.endChanges();
    replicated(here.table);
    replicated(there.table);
  }

  private void assertEvents(Cause... causes) {
    assertThat(here.events()).as("at the executing node").containsExactly(causes);
    assertThat(there.events()).as("at another node").containsExactly(causes);
  }

  private static Step put(CollectionType type, String... names) {
    Bytes value = type == CollectionType.SET ? Bytes.EMPTY : Bytes.utf8("1");
    List<Element> elements =
        Stream.of(names).map(name -> new Element(Bytes.utf8(name), value)).toList();
    return new Step.Alter(KEY, type, new ElementEdit.Put(elements, true));
  }

  private static Step remove(CollectionType type, String name) {
    return new Step.Alter(KEY, type, new ElementEdit.Remove(List.of(Bytes.utf8(name))));
  }

  private static Step retime(Optional<Duration> ttl) {
    return new Step.Retime(KEY, ttl, Step.When.ALWAYS);
  }

  @Test
  void eachCommandOnAHashHasOneEvent() {
    execute(put(CollectionType.HASH, "a", "b", "c"));
    assertEvents(HSET);
    execute(put(CollectionType.HASH, "a"));
    assertEvents(HSET);
    execute(new Step.Alter(KEY, CollectionType.HASH, new ElementEdit.Increase(Bytes.utf8("a"), 2)));
    assertEvents(HINCRBY);
    execute(remove(CollectionType.HASH, "b"));
    assertEvents(HDEL);
    execute(remove(CollectionType.HASH, "b"));
    assertEvents();
    execute(DEL);
    assertEvents(DELETE);
  }

  @Test
  void memberThatExistsHasNoEvent() {
    execute(put(CollectionType.SET, "a", "b"));
    assertEvents(SADD);
    execute(put(CollectionType.SET, "a"));
    assertEvents();
    execute(remove(CollectionType.SET, "a"));
    assertEvents(SREM);
  }

  @Test
  void lastRemovalDeletesTheKey() {
    execute(put(CollectionType.SET, "a"));
    assertEvents(SADD);
    execute(remove(CollectionType.SET, "a"));
    assertThat(here.events()).containsExactly(SREM, DELETE);
    assertThat(there.events()).containsExactly(DELETE);
  }

  @Test
  void pipelinedCommandsHaveTheirOwnEvents() {
    execute(put(CollectionType.HASH, "a"), put(CollectionType.HASH, "b"), DEL);
    assertThat(here.events()).containsExactly(HSET, HSET, DELETE);
  }

  @Test
  void largeCollectionIsDeletedWithOneEvent() {
    String[] many = IntStream.range(0, 200).mapToObj(Integer::toString).toArray(String[]::new);
    execute(put(CollectionType.SET, many));
    assertEvents(SADD);
    execute(DEL);
    assertEvents(DELETE);
  }

  @Test
  void valueThatReplacesACollectionIsOnlySet() {
    execute(put(CollectionType.HASH, "a"));
    assertEvents(HSET);
    execute(new Step.Make(Operation.Set.of(KEY, Bytes.EMPTY)));
    assertEvents(SET);
  }

  @Test
  void ttlOfACollectionHasEvents() {
    execute(put(CollectionType.HASH, "a"), retime(Optional.of(TTL)));
    assertEvents(HSET, EXPIRE);
    execute(retime(Optional.empty()));
    assertEvents(PERSIST);
    execute(retime(Optional.of(TTL)));
    assertEvents(EXPIRE);
    now += TTL.toMillis();
    here.operations.expiry().expire(10);
    replicate();
    assertEvents(EXPIRED);
  }

  @Test
  void writeAfterTheDeadlineFollowsTheExpiry() {
    execute(put(CollectionType.HASH, "a"), retime(Optional.of(TTL)));
    assertEvents(HSET, EXPIRE);
    now += TTL.toMillis();
    execute(put(CollectionType.HASH, "b"));
    assertEvents(EXPIRED, HSET);
  }
}
