package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.raft.core.SafetyRules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A follower answers a write while no acknowledgement reaches the leader. Then a client reads at
 * the leader. Each kind of read also runs with its bug.
 */
class FollowerAnswersTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofOneShard().withoutClients();
  private static final Key OLD = QuietRun.OLD;
  private static final Key NEW = Key.utf8("new");
  private static final Operation SET = Operation.Set.of(NEW, Bytes.utf8("v"));
  private static final Operation GET = new Operation.Get(NEW);
  private static final Operation SCRIPT = script("return redis.call('INCR', 'new')");

  @ParameterizedTest
  @EnumSource(Durability.class)
  void onlyReadsOfTheWrittenKeyWaitForTheAcknowledgement(Durability durability) {
    try (QuietRun run = new QuietRun(SCENARIO.with(durability))) {
      run.writeUnacknowledged(SET);
      assertOnlyTheNewKeyWaits(run);
    }
  }

  private static void assertOnlyTheNewKeyWaits(QuietRun run) {
    var read = run.ask(run.leader, GET);
    run.world.run(Duration.ofMillis(5)); // reads that arrive together wait together
    assertThat(run.result(run.ask(run.leader, new Operation.Get(OLD))))
        .isInstanceOf(Result.Found.class);
    assertThat(read).isNotDone();
    run.world.network().heal();
    assertThat(run.result(read)).isInstanceOf(Result.Found.class);
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void theWriteSurvivesTheLeader(Durability durability) {
    try (QuietRun run = new QuietRun(SCENARIO.with(durability))) {
      run.world.network().cut(run.leader, run.third);
      run.writeUnacknowledged(SET);
      run.leader.kill();
      assertThat(run.result(run.ask(run.third, GET))).isInstanceOf(Result.Found.class);
    }
  }

  @Test
  void aDirectReadSeesTheWrite() {
    isMissedOnlyWith(
        SET,
        GET,
        new SafetyRules() {
          @Override
          public boolean mayReadBesideOffers(boolean conflicts) {
            return true;
          }
        });
  }

  @Test
  void aLeaseReadSeesTheWrite() {
    isMissedOnlyWith(
        SET,
        GET,
        new SafetyRules() {
          @Override
          public long leaseReadAwaits(long offered) {
            return 0;
          }
        });
  }

  @Test
  void aScanSeesTheWrite() {
    isMissedOnlyWith(
        SET,
        new Operation.Scan(Bytes.EMPTY, Optional.empty(), 9),
        new SafetyRules() {
          @Override
          public boolean scansAwaitOffers() {
            return false;
          }
        });
  }

  @Test
  void aReadSeesTheTargetOfARename() {
    isMissedOnlyWith(
        DataCommands.operation(
            DataCommands.step(List.of(Bytes.utf8("RENAME"), OLD.bytes(), NEW.bytes()), 0, 0, 0)),
        GET,
        new SafetyRules() {
          @Override
          public List<Key> changedBy(Operation.Write write) {
            return write.keys().subList(0, 1);
          }
        });
  }

  @Test
  void aLocalReadAtTheLeaderReportsThatItMayMissTheWrite() {
    try (QuietRun run = new QuietRun(SCENARIO)) {
      run.writeUnacknowledged(SET);
      run.world.run(Duration.ofMillis(30));
      Outcome.Done read = run.done(run.ask(run.leader, GET, Consistency.LOCAL));
      assertThat(read.result()).isInstanceOf(Result.Missing.class);
      assertThat(((Assurance.Stale) read.assurance()).staleness().toMillis()).isBetween(30L, 60L);
    }
  }

  @Test
  void theLeaderAnswersIfTheFollowersStoreStalls() {
    try (QuietRun run = new QuietRun(SCENARIO.lagging().with(Scenario.Tables.IN_ENGINE))) {
      run.world.network().cut(run.leader, run.third);
      run.cluster.engines().slow(run.follower, "store", SimEngines.STALLED);
      assertThat(run.result(run.ask(run.follower, SET))).isInstanceOf(Result.Written.class);
    }
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void onlyReadsOfTheKeysOfAScriptWaitForTheAcknowledgement(Durability durability) {
    try (QuietRun run = new QuietRun(SCENARIO.with(durability))) {
      run.beginCoordinator();
      run.writeUnacknowledged(SCRIPT);
      assertOnlyTheNewKeyWaits(run);
    }
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void aScriptSurvivesTheLeaderAndRunsOnce(Durability durability) {
    try (QuietRun run = new QuietRun(SCENARIO.with(durability))) {
      run.beginCoordinator();
      run.world.network().cut(run.leader, run.third);
      run.writeUnacknowledged(SCRIPT);
      run.leader.kill();
      assertThat(run.result(run.ask(run.third, SCRIPT))).isEqualTo(replied(2));
    }
  }

  @Test
  void theCoordinatorAnswersTheRetryIfTheFollowersStoreStalls() {
    try (QuietRun run = new QuietRun(SCENARIO.lagging().with(Scenario.Tables.IN_ENGINE))) {
      run.beginCoordinator();
      run.world.network().cut(run.leader, run.third);
      run.cluster.engines().slow(run.follower, "store", SimEngines.STALLED);
      var answer = run.ask(run.follower, SCRIPT);
      run.world.run(Duration.ofMillis(90));
      assertThat(run.result(run.ask(run.leader, GET))).isInstanceOf(Result.Found.class);
      assertThat(answer).as("the first answer is left to the follower").isNotDone();
      assertThat(run.result(answer)).isEqualTo(replied(1));
    }
  }

  @Test
  void aFollowerDoesNotAnswerFromARejectedCommit() {
    try (QuietRun run = new QuietRun(SCENARIO)) {
      run.beginCoordinator();
      run.writeUnacknowledged(new Operation.Increment(NEW, 1));
      run.world.run(Duration.ofMillis(5));
      run.world.network().heal();
      // The acknowledgements are lost, so the first run misses the increment.
      assertThat(run.result(run.ask(run.follower, SCRIPT))).isEqualTo(replied(2));
    }
  }

  @Test
  void onlyTheCoordinatorAnswersAScriptThatPublishes() {
    try (QuietRun run = new QuietRun(SCENARIO)) {
      run.beginCoordinator();
      var answer = run.appendUnacknowledged(script("return redis.call('PUBLISH', 'news', 'm')"));
      run.world.run(Duration.ofMillis(50));
      assertThat(answer).isNotDone();
      run.world.network().heal();
      assertThat(run.result(answer)).isEqualTo(replied(0));
    }
  }

  private static Operation script(String text) {
    return TransactionClients.script(text, List.of(), "");
  }

  private static Result replied(long number) {
    return new Result.Many(List.of(new Result.Replied(ReplyValue.integer(number))));
  }

  private static void isMissedOnlyWith(Operation write, Operation read, SafetyRules broken) {
    assertThat(sees(write, read, Bug.NONE)).as("without a bug").isTrue();
    assertThat(sees(write, read, Bug.of("ignores an offer", broken))).as("with its bug").isFalse();
  }

  private static boolean sees(Operation write, Operation read, Bug bug) {
    try (QuietRun run = new QuietRun(SCENARIO.with(bug))) {
      Result before = run.result(run.ask(run.leader, read)); // this also publishes the table
      run.writeUnacknowledged(write);
      var after = run.ask(run.leader, read);
      run.world.run(Duration.ofMillis(5));
      run.world.network().heal();
      return !run.result(after).equals(before);
    }
  }
}
