package dev.memdi.routing.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Revision;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.MemoryRules;
import dev.memdi.memory.Use;
import dev.memdi.routing.FakeRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.Submission;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A feed over generations whose answers the test gives. */
class ChangeFeedTest {
  private static final ShardGeneration INITIAL = new ShardGeneration(0, 2);
  private static final ShardGeneration NEXT = new ShardGeneration(1030, 2);
  private static final ShardGeneration LAST = new ShardGeneration(1040, 1);

  private final List<ShardGeneration> running =
      new ArrayList<>(List.of(INITIAL)); // the last serves
  private final Map<ShardGeneration, Continuation> retired = new HashMap<>();
  private final Map<String, Consumer<Changes>> polls = new HashMap<>(); // by "shard@from"
  private final Queue<ChangeFeed.Answer> answers = new ArrayDeque<>();
  private final List<String> items = new ArrayList<>();
  private final MemoryAccount account =
      new MemoryAccount(new MemoryRules(256 << 20, 112 << 20, MemoryRules.NO_CAP), (_, _) -> {});
  private final ChildAccount replies = account.child(Use.REPLIES);
  private ChangeFeed feed = feedFrom("5.7");

  private final class View extends FakeRouter {
    private final Supplier<ShardGeneration> generation;

    View(Supplier<ShardGeneration> generation) {
      this.generation = generation;
    }

    @Override
    public Keyspace keyspace() {
      return generation
          .get()
          .applyTo(
              new Keyspace(
                  "k",
                  0,
                  1,
                  Durability.MEMORY,
                  OnMajorityLoss.values()[0],
                  Ack.QUORUM,
                  Consistency.LOCAL));
    }

    @Override
    public ShardGeneration initial() {
      return INITIAL;
    }

    @Override
    public Optional<Router> pinnedAt(int first) {
      return running.stream()
          .filter(it -> it.first() == first)
          .findAny()
          .map(it -> new View(() -> it));
    }

    @Override
    public void continueAfter(ShardGeneration ended, Consumer<Optional<Continuation>> whenDone) {
      Continuation next = retired.getOrDefault(ended, Continuation.atPresent(running.getLast()));
      if (!running.contains(next.generation())) {
        running.add(next.generation());
      }
      whenDone.accept(Optional.of(next));
    }

    @Override
    public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
      polls.put(
          (keyspace().first() + shard) + "@" + from,
          page -> whenDone.accept(new Changes(shard, from, page.next(), false, page.events())));
    }

    @Override
    public int shardOf(Key key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void submit(Submission submission) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
      throw new UnsupportedOperationException();
    }
  }

  private ChangeFeed feedFrom(String token) {
    return ChangeFeed.of(new View(running::getLast), Bytes.EMPTY, token).orElseThrow();
  }

  private void run() {
    for (feed.ask(answers::add); !answers.isEmpty(); feed.ask(answers::add)) {
      feed.arrived(answers.remove());
      while (feed.hasNext()) {
        items.add(
            switch (feed.next()) {
              case ChangeFeed.Changed changed -> changed.revision() + " " + changed.token();
              case ChangeFeed.Missed missed -> "gap " + missed.token();
            });
      }
    }
  }

  private void answer(String poll, long next, long... revisions) {
    run();
    assertThat(polls).containsKey(poll);
    List<Changes.Event> events =
        LongStream.of(revisions)
            .mapToObj(at ->
                new Changes.Event(Key.utf8("k"), new Revision(at), Optional.empty(), List.of()))
            .toList();
    Objects.requireNonNull(polls.remove(poll)).accept(new Changes(0, 0, next, false, events));
    run();
  }

  /** Both shards get a value of 1 MB, and the client stops reading after the first. */
  private void stall() {
    feed = feedFrom("5.7").paidBy(account);
    feed.ask(answers::add);
    arriveLarge("0@5", 5);
    feed.ask(answers::add);
    assertThat(feed.next()).isInstanceOf(ChangeFeed.Changed.class);
    arriveLarge("1@7", 7);
  }

  private void arriveLarge(String poll, long at) {
    Optional<Bytes> value = Optional.of(Bytes.wrap(new byte[1_000_000]));
    Changes.Event event = new Changes.Event(Key.utf8("k"), new Revision(at), value, List.of());
    Objects.requireNonNull(polls.remove(poll))
        .accept(
            new Changes(Integer.parseInt(poll.split("@")[0]), at, at + 1, false, List.of(event)));
    feed.arrived(answers.remove());
  }

  @Test
  void pagesOfClientsThatDoNotReadArePaidOrPolledAgain() {
    long held = 0;
    for (int i = 0; i < 50; i++) {
      stall();
      held += feed.waitingBytes();
    }
    assertThat(held).isPositive().isEqualTo(replies.used()).isLessThan(replies.limit());

    assertThat(feed.hasNext()).isFalse();
    feed.ask(answers::add);
    arriveLarge("1@7", 7);
    assertThat(((ChangeFeed.Changed) feed.next()).token()).isEqualTo("6.8");
  }

  @Test
  void pagesArePaidUntilTheyAreTakenOrDiscarded() {
    stall();
    assertThat(replies.used()).isPositive();
    var _ = feed.next();
    assertThat(replies.used()).isZero();

    stall();
    feed.ask(answers::add);
    var _ = feed.next();
    feed.ask(answers::add);
    arriveLarge("0@6", 6);
    feed.ask(answers::add);
    var _ = feed.next();
    feed.discard();
    arriveLarge("1@8", 8);
    assertThat(replies.used()).as("after a late answer").isZero();

    stall();
    feed.discard();
    assertThat(replies.used()).isZero();
  }

  @Test
  void feedReadsEachGenerationOfAChainToItsEnd() {
    retired.put(INITIAL, new Continuation(NEXT, List.of(100L, 200L)));
    retired.put(NEXT, new Continuation(LAST, List.of(300L)));
    running.addAll(List.of(NEXT, LAST));

    answer("0@5", Continuation.END, 6);
    assertThat(polls).containsOnlyKeys("1@7");
    answer("1@7", Continuation.END, 9);
    answer("1031@200", Continuation.END);
    answer("1030@100", Continuation.END, 100);
    answer("1040@300", 305, 301);

    assertThat(items).containsExactly("6 7.7", "9 7.10", "100 1030-101.200", "301 1040-305");
  }

  @Test
  void tokenOfADroppedGenerationGetsGapsOnceThePresentIsKnown() {
    running.set(0, NEXT);

    answer("1030@0", 100);
    assertThat(items).isEmpty();
    assertThat(feed.newToken()).isEmpty();
    answer("1031@0", 200);

    assertThat(items).containsExactly("gap 5.7", "gap 1030-100.200");
  }

  @Test
  void nodeThatMissedTheSwitchResumesWithoutAGap() {
    retired.put(INITIAL, new Continuation(NEXT, List.of(100L, 200L)));
    feed = feedFrom("1030-150.250");

    answer("1030@150", 160, 155);

    assertThat(items).containsExactly("155 1030-160.250");
  }

  @Test
  void tokenOfAnotherClustersGenerationGetsGaps() {
    feed = feedFrom("1040-300");

    answer("0@0", 5);
    answer("1@0", 7);

    assertThat(items).containsExactly("gap 1040-300", "gap 5.7");
  }

  @Test
  void watchThatBeginsDuringTheSwitchHasNoGap() {
    feed = feedFrom("");
    answer("0@0", 5);
    retired.put(INITIAL, new Continuation(LAST, List.of(300L)));

    answer("1@0", Continuation.END);
    answer("1040@0", 310);

    assertThat(items).isEmpty();
    assertThat(feed.newToken()).contains("1040-310");
  }

  @Test
  void feedLeavesShardsThatLostTheirRetirementAndIgnoresTheirLatePages() {
    running.add(LAST);

    answer("0@5", 5);
    answer("1@7", 9, 8);
    answer("1040@0", 310);

    assertThat(items).containsExactly("gap 1040-310");
  }
}
