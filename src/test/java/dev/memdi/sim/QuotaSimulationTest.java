package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Quota;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.command.PopReceipt;
import dev.memdi.node.NodeGuardian;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A write is acknowledged before the leader has applied it. The quota must count it even so. */
class QuotaSimulationTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofOneShard().withoutClients();
  private static final Operation DELETE = new Operation.Delete(QuietRun.OLD, Condition.ALWAYS);
  private static final Operation SET = Operation.Set.of(Key.utf8("new"), Bytes.utf8("v"));

  @Test
  void newLeaderCountsADeleteOfItsPredecessor() {
    try (QuietRun run = new QuietRun(SCENARIO)) {
      limit(run, 1);
      Disturbance stall = stallStore(run, run.follower);
      run.result(run.ask(run.leader, DELETE));
      transferLeadership(run);

      assertThat(setDuring(stall, run)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void newLeaderCountsASetOfItsPredecessor() {
    try (QuietRun run = new QuietRun(SCENARIO)) {
      limit(run, 2);
      Disturbance stall = stallStore(run, run.follower);
      run.result(run.ask(run.leader, Operation.Set.of(Key.utf8("second"), Bytes.utf8("v"))));
      transferLeadership(run);

      assertThat(setDuring(stall, run)).isEqualTo(new Outcome.Refused(Refusal.Busy.QUOTA));
    }
  }

  @Test
  void newLeaderCountsADeleteBeforeItLearnsOfTheCommit() {
    try (QuietRun run = new QuietRun(SCENARIO)) {
      limit(run, 1);
      run.world.network().cut(run.leader, run.third);
      run.result(run.ask(run.leader, DELETE));
      run.world.network().mute(run.leader);
      run.leader.kill();

      assertThat(run.result(run.ask(run.follower, SET))).isInstanceOf(Result.Written.class);
    }
  }

  @Test
  void leaderCountsADeleteThatAFollowerHasAppliedFirst() {
    try (QuietRun run = new QuietRun(SCENARIO)) {
      limit(run, 1);
      Disturbance stall = stallStore(run, run.leader);
      run.result(run.ask(run.follower, DELETE));

      assertThat(setDuring(stall, run)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void leaderCountsADeleteThatAFollowerHasCommittedBeforeTheQuota() {
    try (QuietRun run = new QuietRun(SCENARIO)) {
      run.writeUnacknowledged(DELETE);
      limit(run, 1);
      var outcome = run.ask(run.leader, SET);
      run.world.run(Duration.ofMillis(5));
      run.world.network().heal();

      assertThat(run.result(outcome)).isInstanceOf(Result.Written.class);
    }
  }

  @Test
  void rateNeitherCountsNorRefusesReceiptsOfPops() {
    try (QuietRun run = new QuietRun(SCENARIO)) {
      var quotas = new NodeGuardian.QuotasChanged(Map.of("default", new Quota(0, 0, 1)));
      run.cluster.lives().forEach(life -> life.guardian().tell(quotas));
      run.world.run(Duration.ofSeconds(2));
      Operation receipt = new PopReceipt(List.of(1L), List.of()).operation();

      for (Operation write : List.of(receipt, receipt, receipt, SET, receipt, receipt)) {
        assertThat(run.result(run.ask(run.leader, write))).isNotInstanceOf(Result.Failed.class);
      }
    }
  }

  private static void limit(QuietRun run, int keys) {
    var quotas = new NodeGuardian.QuotasChanged(Map.of("default", new Quota(0, keys, 0)));
    run.cluster.lives().forEach(life -> life.guardian().tell(quotas));
    run.world.run(Duration.ofMillis(5));
  }

  private static Disturbance stallStore(QuietRun run, SimNode stalled) {
    run.world.run(Duration.ofSeconds(1)); // it applies the earlier writes
    return run.world.withhold(
        (node, _, message) -> node.equals(stalled) && message instanceof Store.Command);
  }

  private static void transferLeadership(QuietRun run) {
    run.cluster.transferLeadership(
        run.cluster.life(run.leader).orElseThrow(),
        0,
        run.cluster.life(run.follower).map(Cluster.Life::id));
    run.await(() -> run.cluster.leaderOf(0).equals(Optional.of(run.follower)));
  }

  private static Outcome setDuring(Disturbance stall, QuietRun run) {
    var outcome = run.ask(run.follower, SET);
    run.world.run(Duration.ofMillis(50));
    stall.heal();
    run.await(outcome::isDone);
    return outcome.resultNow();
  }
}
