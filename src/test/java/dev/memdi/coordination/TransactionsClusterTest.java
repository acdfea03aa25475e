package dev.memdi.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.testkit.MemdiTestKit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operations over all shards, at coordinators that have all replicas or must fetch rows. */
@Tag("cluster")
@Tag("long")
class TransactionsClusterTest {
  private static final List<Key> ACCOUNTS =
      IntStream.range(0, 12).mapToObj(n -> Key.utf8("account:" + n)).toList();

  @ParameterizedTest(name = "{0} replicas")
  @ValueSource(ints = {3, 1})
  void keysOfAllShardsChangeTogether(int replicas) {
    var settings =
        ConfigFactory.parseString(
            "memdi.cluster { replicas = %d, expect = %d }".formatted(replicas, replicas));
    try (MemdiTestKit kit = MemdiTestKit.start(3, settings)) {
      aBatchTellsTrueRevisions(kit.keyValues(1));
      readsSeeWholeTransfers(kit);
      transfersBesidePlainWritesLoseNothing(kit);
      collectionsMoveBetweenShards(kit.keyValues(2));
    }
  }

  /** The request alone takes over half of its session's queue, and more than the leader's. */
  @Test
  void aLargeBatchLeavesMemoryForItsCommit() {
    var settings =
        ConfigFactory.parseString(
            """
            memdi.limits { key = 1KiB, value = 64KiB, session-pending-bytes = 1MiB }
            memdi.raft.pending-bytes = 128KiB
            """);
    try (MemdiTestKit kit = MemdiTestKit.start(1, settings)) {
      Bytes value = Bytes.wrap(new byte[55_000]);
      List<Operation.Change> sets =
          ACCOUNTS.stream().<Operation.Change>map(key -> Operation.Set.of(key, value)).toList();
      assertThat(many(execute(kit.keyValues(0), new Operation.Batch(List.of(), sets)).join()))
          .hasSameSizeAs(sets);
    }
  }

  private static void aBatchTellsTrueRevisions(KeyValues store) {
    List<Operation.Change> sets =
        ACCOUNTS.stream().<Operation.Change>map(key -> Operation.Set.of(key, text(0))).toList();
    List<Result> results = many(execute(store, new Operation.Batch(List.of(), sets)).join());
    for (int i = 0; i < ACCOUNTS.size(); i++) {
      assertThat(((Result.Written) results.get(i)).revision())
          .isEqualTo(found(store, ACCOUNTS.get(i)).revision());
    }
    var absent = new Operation.Check(ACCOUNTS.getLast(), Condition.ABSENT);
    assertThat(execute(store, new Operation.Batch(List.of(absent), sets)).join())
        .isEqualTo(
            new Outcome.Refused(
                new Refusal.ConditionFailed(absent.key(), found(store, absent.key()).revision())));
  }

  private static void readsSeeWholeTransfers(MemdiTestKit kit) {
    var all =
        new Operation.ReadEach(ACCOUNTS.stream().<Operation.Read>map(Operation.Get::new).toList());
    for (int i = 0; i < 40; i++) {
      Key from = ACCOUNTS.get(i % ACCOUNTS.size());
      Key to = ACCOUNTS.get((i * 7 + 1) % ACCOUNTS.size());
      var steps = new Operation.Steps(List.of(), List.of(add(from, -i), add(to, i)));
      var transfer = execute(kit.keyValues(0), new Operation.Exec(steps, false));
      for (boolean last = false; !last; ) {
        last = transfer.isDone();
        assertThat(
                many(execute(kit.keyValues(i % 3), all).join()).stream()
                    .mapToLong(one -> Long.parseLong(((Result.Found) one).value().utf8()))
                    .sum())
            .isZero();
      }
    }
  }

  private static void transfersBesidePlainWritesLoseNothing(MemdiTestKit kit) {
    List<CompletableFuture<Outcome>> all = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      Key from = ACCOUNTS.get(i % ACCOUNTS.size());
      Key to = ACCOUNTS.get((i * 7 + 1) % ACCOUNTS.size());
      var steps = new Operation.Steps(List.of(), List.of(add(from, -i), add(to, i)));
      all.add(execute(kit.keyValues(i % 3), new Operation.Exec(steps, false)));
      all.add(execute(kit.keyValues(i % 2), new Operation.Increment(to, 1)));
      if (i % 10 == 0) {
        assertThat(all.getLast().join()).isInstanceOf(Outcome.Done.class);
      }
    }
    assertThat(all).allSatisfy(one -> assertThat(one.join()).isInstanceOf(Outcome.Done.class));
    assertThat(
            ACCOUNTS.stream()
                .mapToLong(key -> Long.parseLong(found(kit.keyValues(0), key).value().utf8()))
                .sum())
        .isEqualTo(300);
  }

  private static void collectionsMoveBetweenShards(KeyValues store) {
    List<String> push = new ArrayList<>(List.of("rpush", "a"));
    IntStream.range(0, 1000).forEach(n -> push.add("job " + n));
    assertThat(call(store, push.toArray(String[]::new))).isEqualTo(ReplyValue.integer(1000));
    assertThat(call(store, "lmove", "a", "b", "left", "right")).isEqualTo(ReplyValue.text("job 0"));
    assertThat(call(store, "rename", "a", "c")).isEqualTo(ReplyValue.OK);
    assertThat(call(store, "lindex", "c", "500")).isEqualTo(ReplyValue.text("job 501"));
    assertThat(call(store, "exists", "a", "b", "c")).isEqualTo(ReplyValue.integer(2));
    assertThat(call(store, "llen", "c")).isEqualTo(ReplyValue.integer(999));
  }

  private static ReplyValue call(KeyValues store, String... arguments) {
    Step step = DataCommands.step(Stream.of(arguments).map(Bytes::utf8).toList(), 0, 0, 0);
    Outcome outcome = execute(store, new Operation.Steps(List.of(), List.of(step))).join();
    return ((Result.Replied) many(outcome).getFirst()).value();
  }

  private static Step add(Key key, long delta) {
    return new Step.Make(new Operation.Increment(key, delta));
  }

  private static CompletableFuture<Outcome> execute(KeyValues store, Operation operation) {
    return store.execute(operation).toCompletableFuture();
  }

  private static Result.Found found(KeyValues store, Key key) {
    return store.get(key).toCompletableFuture().join().orElseThrow();
  }

  private static List<Result> many(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    return ((Result.Many) ((Outcome.Done) outcome).result()).results();
  }

  private static Bytes text(long number) {
    return Bytes.utf8(Long.toString(number));
  }
}
