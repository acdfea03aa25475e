package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Reads and writes that meet the locks of a batch, at each of its steps. A lock lasts only for
 * moments, so random clients seldom do. There are no faults. Each case also runs with its bug.
 */
class LockedKeysTest {
  private static final int SHARDS = 3;
  private static final int ROUNDS = 20;
  private static final List<Key> KEYS =
      IntStream.range(0, SHARDS)
          .mapToObj(shard -> TransactionClients.keyIn("k", shard, SHARDS))
          .toList();

  @Test
  void aReadAfterTheAnswerSeesTheBatch() {
    failsOnlyWith(
        "a read ignores a lock",
        (run, round) -> {
          run.await(run.setAll(round));
          var reads =
              KEYS.stream()
                  .map(key -> run.atLeaderOf(key, new Operation.Get(key), Ack.QUORUM))
                  .toList();
          return reads.stream().allMatch(read -> valueOf(run.await(read)).equals(text(round)));
        });
  }

  @Test
  void aReadOfSeveralShardsSeesAllOfABatchOrNothing() {
    var all =
        new Operation.ReadEach(KEYS.stream().<Operation.Read>map(Operation.Get::new).toList());
    failsOnlyWith(
        "the second read of several keys ignores a lock",
        (run, round) -> {
          var batch = run.setAll(round);
          List<CompletableFuture<Outcome>> reads = new ArrayList<>();
          for (int i = 0; i < 6; i++) {
            KEYS.forEach(key -> reads.add(run.atLeaderOf(key, all, Ack.QUORUM)));
            run.world.run(Duration.ofMillis(1));
          }
          run.await(batch);
          return reads.stream()
              .map(read -> ((Result.Many) run.await(read)).results())
              .allMatch(seen -> seen.stream().map(LockedKeysTest::valueOf).distinct().count() == 1);
        });
  }

  @Test
  void aSetThatTheLeaderAcknowledgesIsNotLost() {
    Key key = KEYS.getLast();
    Key unlocked = TransactionClients.keyIn("unlocked", SHARDS - 1, SHARDS);
    List<Step> looks = KEYS.stream().<Step>map(Step.Look::new).toList();
    failsOnlyWith(
        "a set is acknowledged early and then held",
        (run, round) -> {
          var batch = run.atLeaderOf(key, new Operation.Steps(List.of(), looks), Ack.QUORUM);
          run.world.run(Duration.ofNanos(500_000L * round));
          run.await(run.atLeaderOf(key, Operation.Set.of(key, text(round)), Ack.LEADER));
          // This tells the shard that the edge waits for the set no longer.
          run.await(run.atLeaderOf(key, Operation.Delete.of(unlocked), Ack.QUORUM));
          Result after =
              run.await(run.atLeaderOf(key, new Operation.Increment(key, 0), Ack.QUORUM));
          run.await(batch);
          return ((Result.Updated) after).value().equals(text(round));
        });
  }

  private static void failsOnlyWith(String bug, BiPredicate<QuietRun, Integer> holds) {
    assertThat(holdsInEachRound(Bug.NONE, holds)).as("without a bug").isTrue();
    assertThat(holdsInEachRound(Bug.of(bug, CommitBugs.all().get(bug)), holds)).as(bug).isFalse();
  }

  private static boolean holdsInEachRound(Bug bug, BiPredicate<QuietRun, Integer> holds) {
    try (World world = new World(1, RunTrace.ofHash())) {
      Scenario scenario = Scenario.threeNodes().ofShards(SHARDS).withoutClients().with(bug);
      Cluster cluster =
          new Cluster(world, scenario, new Watchers(world, new Coverage(), bug.lossRules()));
      cluster.remind();
      assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofSeconds(30))).isTrue();
      world.run(Duration.ofSeconds(1));
      QuietRun run = new QuietRun(world, cluster);
      return IntStream.rangeClosed(1, ROUNDS)
          .allMatch(round -> {
            world.run(Duration.ofMillis(20)); // the last batch is released
            return holds.test(run, round);
          });
    }
  }

  private static Bytes text(int number) {
    return Bytes.utf8(Integer.toString(number));
  }

  private static Bytes valueOf(Result result) {
    return result instanceof Result.Found found ? found.value() : Bytes.EMPTY;
  }

  private record QuietRun(World world, Cluster cluster) {
    /** Is answered at the commit point, before the other shards have their changes. */
    CompletableFuture<Outcome> setAll(int value) {
      List<Step> sets =
          KEYS.stream()
              .<Step>map(key -> new Step.Make(Operation.Set.of(key, text(value))))
              .toList();
      var exec = new Operation.Exec(new Operation.Steps(List.of(), sets), false);
      return atLeaderOf(KEYS.getFirst(), exec, Ack.QUORUM);
    }

    CompletableFuture<Outcome> atLeaderOf(Key key, Operation operation, Ack ack) {
      Cluster.Life leader =
          cluster.leaderOf(KEYS.indexOf(key)).flatMap(cluster::life).orElseThrow();
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      var request = new Request(operation, ack, Consistency.LINEARIZABLE, Duration.ofSeconds(4));
      leader.routers().byDefault().submit(request, outcome::complete);
      return outcome;
    }

    Result await(CompletableFuture<Outcome> outcome) {
      assertThat(world.runUntil(outcome::isDone, Duration.ofSeconds(5))).isTrue();
      assertThat(outcome.resultNow()).isInstanceOf(Outcome.Done.class);
      return ((Outcome.Done) outcome.resultNow()).result();
    }
  }
}
