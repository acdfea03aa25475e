package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Answers;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClientSession;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.coordination.CoordinatorActor;
import dev.memdi.raft.Replicator;
import dev.memdi.routing.ShardSession;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.WithheldMessages;
import dev.memdi.store.StoreRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A script that changes nothing is a linearizable read, and its request has no later effect. */
class ReadingScriptsTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofOneShard().onDisk();
  private static final Key KEY = Key.utf8("a");
  private static final String GET_TEXT = "return redis.call('GET', KEYS[1])";
  private static final Operation GET = script(GET_TEXT);
  private static final Operation LOCK = script("return redis.call('SETNX', KEYS[1], 'mine')");
  private static final String IS_CURRENT = "the last write is read";

  @ParameterizedTest(name = "{0}, leases {1}, {2} shards")
  @CsvSource({"IN_MEMORY, on, 3", "IN_MEMORY, off, 1", "IN_ENGINE, on, 1"})
  void readingScriptsAddNoEntry(Scenario.Tables tables, String leases, int shards) {
    Scenario scenario = SCENARIO.ofShards(shards).with(tables);
    try (var run = new ReshardingRun(1, scenario, "memdi.raft.lease-reads = " + leases)) {
      Cluster.Life leader = prepare(run);
      Operation failing = script("return redis.call('LLEN', KEYS[1])");
      Result error = run.call(failing);
      run.runMillis(1_000);
      long before = entries(run, shards);

      for (Cluster.Life edge : List.of(leader, run.nodeOtherThan(leader))) {
        for (int i = 0; i < 200; i++) {
          assertThat(run.result(run.submit(edge, GET))).isEqualTo(text("1"));
        }
        assertThat(run.result(run.submit(edge, LOCK))).isEqualTo(number(0));
        assertThat(run.result(run.submit(edge, failing))).isEqualTo(error);
      }

      assertThat(entries(run, shards)).isEqualTo(before);
    }
  }

  @Test
  void readingScriptsPassBetweenPipelinedWrites() {
    try (var run = new ReshardingRun(1, SCENARIO)) {
      Cluster.Life leader = prepare(run);
      Operation count =
          TransactionClients.script(
              "return redis.call('INCR', KEYS[1])", List.of(Key.utf8("n")), "");
      var _ = run.call(count);
      WithheldMessages commits =
          run.world.withhold((_, _, message) ->
              message instanceof Replicator.Write write
                  && BurstContent.of(write.burst()) == BurstContent.COORDINATION);
      List<CompletableFuture<Outcome>> counts = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        counts.add(run.submit(leader, count));
        run.runMillis(10);
        CompletableFuture<Outcome> read = run.submit(leader, GET);
        run.runMillis(10);
        assertThat(read).as("the read does not wait for the commits").isDone();
      }
      commits.heal();

      assertThat(counts.stream().map(run::result)).containsExactly(number(2), number(3), number(4));
    }
  }

  @Test
  void deposedLeaderAnswersNoScriptFromItsTable() {
    readAtDeposedLeader(SCENARIO);
  }

  @Test
  void scriptThatIsNotCheckedIsCaught() {
    Bug unchecked =
        Bug.of(
            "answers a reading script without checking its revisions",
            new StoreRules() {
              @Override
              public boolean checksReads() {
                return false;
              }
            });
    assertThatThrownBy(() -> readAtDeposedLeader(SCENARIO.with(unchecked)))
        .hasMessageContaining(IS_CURRENT);
  }

  /** The old leader's coordinator runs on, since it misses the news of the election. */
  private static void readAtDeposedLeader(Scenario scenario) {
    try (var run = new ReshardingRun(1, scenario)) {
      Cluster.Life old = prepare(run);
      WithheldMessages _ =
          run.world.withhold((_, _, message) -> message.equals(new CoordinatorActor.Leads(false)));
      run.world.network().split(Set.of(old.machine()));
      run.cluster.hangUp(old.machine());
      run.await(
          "another node leads",
          () -> run.cluster.leaderOf(0).filter(leader -> leader != old.machine()).isPresent());
      var _ = run.result(run.submit(run.leaderOf(0), Operation.Set.of(KEY, Bytes.utf8("2"))));

      CompletableFuture<Outcome> read = run.submit(old, GET);
      run.runMillis(1);
      run.world.network().heal();

      assertThat(run.result(read)).as(IS_CURRENT).isEqualTo(text("2"));
    }
  }

  /** The first attempt finds the lock taken. Its answer is late, and the retry takes the lock. */
  @Test
  void lateReadDoesNotHideTheWriteOfARetry() {
    try (var run = new ReshardingRun(1, SCENARIO)) {
      Cluster.Life leader = prepare(run);
      Cluster.Life edge = run.nodeOtherThan(leader);
      WithheldMessages answers = withholdAnswers(run, edge);
      CompletableFuture<Outcome> lock = run.submit(edge, LOCK);
      run.runMillis(50);
      var _ = run.result(run.submit(leader, Operation.Delete.of(KEY)));
      run.runMillis(1_000);
      assertThat(run.result(run.submit(leader, GET))).isEqualTo(text("mine"));
      answers.heal();

      assertThat(run.result(lock)).isEqualTo(number(1));
    }
  }

  /** A retry finds the lock taken, whether by the first attempt or by another client. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void retryGetsTheOutcomeOfTheFirstAttempt(int taken) {
    try (var run = new ReshardingRun(1, SCENARIO)) {
      Cluster.Life leader = prepare(run);
      Cluster.Life edge = run.nodeOtherThan(leader);
      if (taken == 1) {
        var _ = run.call(Operation.Delete.of(KEY));
      }
      WithheldMessages lost = withholdAnswers(run, edge);
      CompletableFuture<Outcome> lock = run.submit(edge, LOCK);
      run.runMillis(100);
      assertThat(lock).isNotDone();
      lost.passLaterOnes();

      assertThat(run.result(lock)).isEqualTo(number(taken));
    }
  }

  @Test
  void retriedReadIsWithdrawnWithoutWaitingForATimer() {
    try (var run = new ReshardingRun(1, SCENARIO)) {
      Cluster.Life edge = run.nodeOtherThan(prepare(run));
      WithheldMessages lost = withholdAnswers(run, edge);
      CompletableFuture<Outcome> read = run.submit(edge, GET);
      run.runMillis(100);
      lost.passLaterOnes();
      WithheldMessages ofRetry = withholdAnswers(run, edge);
      run.await("the retry is answered", ofRetry::hasAny);
      ofRetry.heal();
      run.runMillis(50);

      assertThat(read).isDone();
      assertThat(run.result(read)).isEqualTo(text("1"));
    }
  }

  /** The first attempt finds the lock taken, and the client is told so. Its retry is late. */
  @Test
  void retryOfAJavaClientAtAnotherNodeDoesNotWrite() {
    try (var run = new ReshardingRun(1, SCENARIO)) {
      Cluster.Life leader = prepare(run);
      assertThat(run.result(run.submit(leader, numbered(LOCK)))).isEqualTo(number(0));
      var _ = run.call(Operation.Delete.of(KEY));

      assertThat(run.result(run.submit(run.nodeOtherThan(leader), numbered(LOCK))))
          .isEqualTo(number(0));
    }
  }

  /** An empty write with the client's number would become the outcome of its next retry. */
  @Test
  void readOnlyScriptOfAJavaClientAddsNoEntryEvenIfRetried() {
    try (var run = new ReshardingRun(1, SCENARIO)) {
      Cluster.Life leader = prepare(run);
      Cluster.Life edge = run.nodeOtherThan(leader);
      List<Bytes> words = Stream.of("EVAL_RO", GET_TEXT, "1", "a").map(Bytes::utf8).toList();
      Step step = new Step.Script(words, List.of(KEY), 0, 1, 1);
      Request get =
          numbered(new Operation.Exec(new Operation.Steps(List.of(), List.of(step)), true));
      run.runMillis(1_000);
      long before = entries(run, 1);
      WithheldMessages lost = withholdAnswers(run, edge);
      CompletableFuture<Outcome> read = run.submit(edge, get);
      run.runMillis(100);
      lost.passLaterOnes();

      assertThat(run.result(read)).isEqualTo(text("1"));
      assertThat(run.result(run.submit(leader, get))).isEqualTo(text("1"));
      assertThat(entries(run, 1)).isEqualTo(before);
    }
  }

  private static Request numbered(Operation operation) {
    return TransactionClients.request(operation)
        .with(new WriteNumber(ClientSession.first(new SplittableRandom(1)), 1, 1));
  }

  @Test
  void duplicateOfAnAnsweredScriptDoesNotWrite() {
    try (var run = new ReshardingRun(1, SCENARIO)) {
      Cluster.Life leader = prepare(run);
      Cluster.Life edge = run.nodeOtherThan(leader);
      LinkProfile doubling =
          LinkProfile.LAN
              .withDuplication(1)
              .withDelay(Duration.ZERO, Duration.ofMillis(100))
              .withReordering();
      run.world.network().profile(edge.machine(), leader.machine(), doubling);
      for (int i = 0; i < 20; i++) {
        assertThat(run.result(run.submit(edge, LOCK))).isEqualTo(number(0));
        var _ = run.result(run.submit(leader, Operation.Delete.of(KEY)));
        run.runMillis(200);
        assertThat(run.result(run.submit(leader, LOCK)))
            .as("the lock is free")
            .isEqualTo(number(1));
      }
    }
  }

  private static WithheldMessages withholdAnswers(ReshardingRun run, Cluster.Life edge) {
    return run.world.withhold((node, _, message) ->
        node == edge.machine()
            && (message instanceof Answers || message instanceof ShardSession.Answered));
  }

  /** Sets the key, and loads the scripts. Returns the leader of the key. */
  private static Cluster.Life prepare(ReshardingRun run) {
    var _ = run.call(Operation.Set.of(KEY, Bytes.utf8("1")));
    for (Cluster.Life edge : run.cluster.lives()) {
      assertThat(run.result(run.submit(edge, GET))).isEqualTo(text("1"));
      assertThat(run.result(run.submit(edge, LOCK))).isEqualTo(number(0));
    }
    return run.leaderOf(run.anyNode().shardOf(KEY));
  }

  private static long entries(ReshardingRun run, int shards) {
    return IntStream.range(0, shards).mapToLong(run.watchers::committedCount).sum();
  }

  private static Operation script(String text) {
    return TransactionClients.script(text, List.of(KEY), "");
  }

  private static Result text(String text) {
    return new Result.Many(List.of(new Result.Replied(ReplyValue.bulk(Bytes.utf8(text)))));
  }

  private static Result number(long number) {
    return new Result.Many(List.of(new Result.Replied(ReplyValue.integer(number))));
  }
}
