package dev.memdi.resharding.core;

import static dev.memdi.resharding.core.Surveys.CAPACITY;
import static dev.memdi.resharding.core.Surveys.OLD;
import static dev.memdi.resharding.core.Surveys.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Durability;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Seats;
import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.api.resharding.ReshardingRecord;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.SessionMarks;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.placement.core.Space;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KeyspaceDriverTest {
  private static final long MINUTE = 60_000;
  private static final ShardGeneration NEW = new ShardGeneration(1024, 2);
  private static final ShardLifecycle OPEN = ShardLifecycle.INITIAL;
  private static final Observation.Copy READY = new Observation.Copy(9, 9, true, Optional.empty());

  private final KeyspaceDriver driver =
      new KeyspaceDriver(Duration.ofMinutes(10), Duration.ofMinutes(1), ReshardingRules.ALL);
  private Durability durability = Durability.SYNC;
  private ReshardingRecord record = ReshardingRecord.NONE.requested(2);
  private ClusterSurvey cluster = cluster(3, 100);
  private Optional<String> obstacle = Optional.empty();
  private Optional<Observation.Loading> loading = Optional.empty();
  private Optional<Observation.Retired> retired = Optional.empty();
  private long now;

  /** The first step after that time which does more than write the record. */
  private DriverStep after(long millis) {
    now += millis;
    DriverStep step =
        driver.next(
            new Observation(
                Keyspaces.single(1, durability).byDefault(),
                record,
                !record.manual(),
                now,
                cluster,
                obstacle,
                loading,
                retired),
            now);
    if (step instanceof DriverStep.Update update) {
      record = update.record();
      return after(0);
    }
    return step;
  }

  private DriverStep whileLoading(
      @Nullable ShardLifecycle decision, Observation.@Nullable Copy copy) {
    loading =
        Optional.of(
            new Observation.Loading(NEW, Optional.ofNullable(decision), Optional.ofNullable(copy)));
    return after(0);
  }

  private void retire(ShardLifecycle serving, ShardStatus... answers) {
    record = record.requested(0);
    retired =
        Optional.of(
            new Observation.Retired(
                OLD,
                List.of(answers),
                List.of(new ShardStatus(serving, 0, 0, SessionMarks.NONE, 0))));
  }

  private static ShardStatus old(Map<Long, Long> sessions, int pops) {
    return new ShardStatus(
        OPEN.retire(NEW),
        0,
        0,
        new SessionMarks(new TreeMap<>(sessions), new TreeSet<>(List.of(-7L))),
        pops);
  }

  @Test
  void inheritedAttemptIsDiscardedOnlyAfterTheOldShardHasCancelledIt() {
    assertThat(whileLoading(null, null)).isEqualTo(new DriverStep.Cancel(NEW));
    assertThat(whileLoading(OPEN, null)).isEqualTo(new DriverStep.Cancel(NEW));
    assertThat(whileLoading(OPEN.cancel(NEW), null))
        .isEqualTo(new DriverStep.Discard(record.failed("the catalog's leader changed")));
  }

  @Test
  void switchThatPrecedesTheCancellationIsFinished() {
    record = record.requested(0);
    assertThat(whileLoading(OPEN, READY)).isInstanceOf(DriverStep.Cancel.class);
    assertThat(whileLoading(OPEN.retire(NEW), null)).isInstanceOf(DriverStep.Finish.class);
  }

  @Test
  void successorThatTheCatalogLacksIsAdopted() {
    ShardGeneration other = new ShardGeneration(2000, 4);
    assertThat(whileLoading(OPEN.retire(other), READY)).isEqualTo(new DriverStep.Adopt(other));
  }

  @Test
  void failedAttemptsBackOff() {
    record = record.failed("a").failed("b").failed("c");
    assertThat(List.of(after(0), after(3_999))).hasOnlyElementsOfType(DriverStep.Sleep.class);
    assertThat(after(1)).isInstanceOf(DriverStep.Begin.class);
  }

  @Test
  void obstacleDelaysTheStartAndTheSwitch() {
    obstacle = Optional.of("an import");
    assertThat(List.of(after(0), whileLoading(OPEN, READY)))
        .hasOnlyElementsOfType(DriverStep.Sleep.class);
    assertThat(record.progress().obstacle()).isEqualTo("an import");
    obstacle = Optional.empty();
    assertThat(after(0)).isInstanceOf(DriverStep.Switch.class);
  }

  @Test
  void fifthFailedSwitchEndsTheAttempt() {
    whileLoading(OPEN, READY);
    for (int tries = 1; tries <= 5; tries++) {
      assertThat(after(MINUTE)).isInstanceOf(DriverStep.Switch.class);
      driver.switchEnded(Duration.ZERO, Optional.of("slow"), now);
      assertThat(after(0))
          .isInstanceOf(tries < 5 ? DriverStep.Sleep.class : DriverStep.Cancel.class);
    }
  }

  @Test
  void copyThatNeverCatchesUpIsCancelled() {
    assertThat(whileLoading(OPEN, new Observation.Copy(9, 9, false, Optional.empty())))
        .isInstanceOf(DriverStep.Sleep.class);
    assertThat(after(10 * MINUTE)).isInstanceOf(DriverStep.Cancel.class);
  }

  @Test
  void copyIsCancelledBeforeItsRestFillsANode() {
    cluster = cluster(3, 440);
    assertThat(whileLoading(OPEN, new Observation.Copy(0, 9, false, Optional.empty())))
        .isInstanceOf(DriverStep.Sleep.class);
    cluster = cluster(3, 460);
    assertThat(after(0)).isInstanceOf(DriverStep.Cancel.class);
  }

  @Test
  void retiredShardsStayWhileAnythingNeedsThem() {
    retire(OPEN, old(Map.of(), 0));
    assertThat(List.of(after(0), after(MINUTE - 1))).hasOnlyElementsOfType(DriverStep.Sleep.class);
    retire(OPEN, old(Map.of(-3L, 1L), 0));
    assertThat(after(MINUTE)).isInstanceOf(DriverStep.Sleep.class);
    retire(OPEN, old(Map.of(), 1));
    assertThat(after(MINUTE)).isInstanceOf(DriverStep.Sleep.class);
    retire(OPEN.beginLoading(), old(Map.of(), 0));
    assertThat(after(MINUTE)).isInstanceOf(DriverStep.Reopen.class);
    retire(OPEN, old(Map.of(), 0));
    cluster =
        Surveys.of(
            List.of(
                new NodeSpace("n0", "", "", Space.NONE, CAPACITY, new TreeMap<>(), List.of(0), 0)),
            Optional.empty());
    assertThat(after(MINUTE)).isInstanceOf(DriverStep.Sleep.class);
    cluster = cluster(3, 100);
    assertThat(after(0)).isEqualTo(new DriverStep.Drop(OLD, List.of(-7L)));
  }

  @Test
  void retiredShardsAreDroppedAtOnceIfANodeRecallsTheirLoan() {
    retire(OPEN, old(Map.of(), 0));
    cluster = Surveys.lending(cluster(3, 1_575));
    assertThat(after(0)).isEqualTo(new DriverStep.Sleep(1_000));
    cluster = cluster(3, 1_000);
    assertThat(after(0)).isInstanceOf(DriverStep.Sleep.class);
    cluster = cluster(3, 1_575);
    assertThat(after(0)).isInstanceOf(DriverStep.Drop.class);
  }

  @Test
  void silentRetiredShardsAreDroppedOnlyIfTheyWereInMemory() {
    retire(OPEN);
    assertThat(List.of(after(0), after(60 * MINUTE))).hasOnlyElementsOfType(DriverStep.Sleep.class);
    durability = Durability.MEMORY;
    assertThat(after(0)).isInstanceOf(DriverStep.Sleep.class);
    assertThat(after(MINUTE)).isInstanceOf(DriverStep.Drop.class);
  }

  @Test
  void lostRetiredShardsAreDroppedDuringADrainAndBeforeTheNextCopy() {
    durability = Durability.MEMORY;
    retire(OPEN);
    record = record.requested(2);
    assertThat(after(0)).isInstanceOf(DriverStep.Sleep.class);
    cluster = Surveys.of(cluster.nodes(), Optional.of("node n0 is draining"));
    assertThat(after(MINUTE)).isInstanceOf(DriverStep.Drop.class);
  }

  @Test
  void retiredShardsWithoutAnyReplicaAreDroppedAtOnce() {
    durability = Durability.MEMORY;
    ShardGeneration gone = new ShardGeneration(7, 1);
    retire(OPEN);
    retired = retired.map(it -> new Observation.Retired(gone, List.of(), it.serving()));
    assertThat(after(0)).isEqualTo(new DriverStep.Drop(gone, List.of()));
  }

  @Test
  void fourthNodeBringsFourShardsAfterTenMinutes() {
    record = ReshardingRecord.NONE;
    after(0);
    cluster = cluster(4, 333);
    assertThat(List.of(after(60 * MINUTE), after(10 * MINUTE - 1)))
        .hasOnlyElementsOfType(DriverStep.Sleep.class);
    assertThat(((DriverStep.Begin) after(1)).assignments()).hasSize(4);
  }

  @Test
  void emptyKeyspaceGrowsAtOnceUnlessACommandHasEndedThat() {
    cluster = cluster(4, 0);
    record = ReshardingRecord.NONE.requested(0);
    assertThat(after(0)).isInstanceOf(DriverStep.Sleep.class);
    record = ReshardingRecord.NONE;
    assertThat(after(0)).isInstanceOf(DriverStep.Begin.class);
  }

  @Test
  void growthIsWithdrawnIfTheNewNodeOnlyReplacedAnother() {
    record = ReshardingRecord.NONE;
    cluster = Surveys.of(cluster(4, 0).nodes(), Optional.of("an upgrade"));
    assertThat(after(0)).isInstanceOf(DriverStep.Sleep.class);
    assertThat(record.target()).isEqualTo(4);
    cluster = cluster(3, 0);
    after(0);
    assertThat(record.target()).isZero();
  }

  @Test
  void waitingGrowthCopiesOnlyOnceIfAFifthNodeJoins() {
    record = ReshardingRecord.NONE.started(4);
    cluster = cluster(5, 0);
    assertThat(((DriverStep.Begin) after(0)).assignments()).hasSize(8);
  }

  @Test
  void storedTargetOfEightShardsHoldsOnFourNodes() {
    record = ReshardingRecord.NONE.started(8);
    cluster = cluster(4, 0);
    assertThat(((DriverStep.Begin) after(0)).assignments()).hasSize(8);
  }

  @Test
  void postponedGrowthSaysSoAndStartsByItself() {
    record = ReshardingRecord.NONE.growingFrom(60 * MINUTE);
    cluster = cluster(4, 333);
    assertThat(List.of(after(0), after(60 * MINUTE - 1)))
        .hasOnlyElementsOfType(DriverStep.Sleep.class);
    assertThat(record.progress().warning()).contains("postponed until 1970-01-01T01:00:00Z");
    assertThat(after(1)).isInstanceOf(DriverStep.Begin.class);
  }

  @Test
  void switchWaitsForTheIndexesOfEachReplicaThatBuildsThem() {
    indexes(0, new ReplicaIndexes(2, 0, 1, 1_000, 0), "n0", "n1", "n2");
    indexes(1024, new ReplicaIndexes(2, 0, 1, 1_000, 0), "n0", "n1");
    assertThat(whileLoading(OPEN, READY)).isInstanceOf(DriverStep.Sleep.class);
    indexes(1025, new ReplicaIndexes(2, 0, 1, 1_000, 0), "n0");
    indexes(1025, new ReplicaIndexes(2, 1, 1, 570, 0), "n1");
    assertThat(after(MINUTE)).isInstanceOf(DriverStep.Sleep.class);
    assertThat(record.progress().obstacle()).endsWith("building their indexes (57 %)");
    indexes(1025, new ReplicaIndexes(2, 0, 1, 1_000, 0), "n1");
    assertThat(after(0)).isInstanceOf(DriverStep.Switch.class);
  }

  @Test
  void buildMayTakeHoursButMustNotStandStillOrFail() {
    indexes(0, new ReplicaIndexes(1, 0, 0, 1_000, 0), "n0");
    for (int permille = 0; permille < 30; permille++) {
      indexes(1024, new ReplicaIndexes(1, 1, 0, permille, 0), "n0");
      indexes(1025, new ReplicaIndexes(1, 0, 0, 1_000, 0), "n0");
      now += 9 * MINUTE;
      assertThat(whileLoading(OPEN, READY)).isInstanceOf(DriverStep.Sleep.class);
    }
    assertThat(after(10 * MINUTE)).isInstanceOf(DriverStep.Cancel.class);

    indexes(1025, new ReplicaIndexes(0, 0, 1, 1_000, 0), "n2");
    assertThat(IndexReadiness.of(cluster, OLD, NEW).failure().orElseThrow()).contains("node n2");
  }

  private void indexes(int shard, ReplicaIndexes state, String... nodes) {
    cluster = Surveys.with(cluster, shard, 1, state, nodes);
  }

  @Test
  void attemptThatALargeKeyHasEndedIsNotRepeated() {
    ClusterSurvey before = twoNodesWithOneReplica(500);
    List<Seats> first = ((DriverStep.Begin) after(0)).assignments();
    int large = first.getFirst().nodes().contains("n0") ? 0 : 1;
    assertThat(first.get(large).nodes()).containsExactly("n0");
    failAt(large, 410);

    cluster = before;
    after(0);
    assertThat(((DriverStep.Begin) after(MINUTE)).assignments().get(large).nodes())
        .containsExactly("n1");
  }

  @Test
  void keyThatFitsNowhereEndsTheAttemptsForADay() {
    ClusterSurvey before =
        Surveys.with(twoNodesWithOneReplica(500), 9, 700, ReplicaIndexes.NONE, "n1");
    cluster = before;
    failAt(0, 410);

    cluster = before;
    assertThat(List.of(after(0), after(23 * 60 * MINUTE)))
        .hasOnlyElementsOfType(DriverStep.Sleep.class);
    assertThat(record.progress().obstacle()).contains("does not fit", "Add 1 more node");
    assertThat(record.progress().missingNodes()).isOne();
    assertThat(after(61 * MINUTE)).isInstanceOf(DriverStep.Begin.class);
  }

  private ClusterSurvey twoNodesWithOneReplica(long used) {
    ClusterSurvey two = cluster(2, 0);
    List<NodeSpace> empty = two.nodes().stream().map(it -> it.emptyAs(it.name())).toList();
    cluster = new ClusterSurvey(empty, two.receivers(), 1, Map.of(), true, false, Optional.empty());
    cluster = Surveys.with(cluster, 0, used, ReplicaIndexes.NONE, "n0");
    return cluster;
  }

  private void failAt(int shard, long loaded) {
    cluster = Surveys.with(cluster, NEW.first() + shard, loaded, ReplicaIndexes.NONE, "n0");
    assertThat(whileLoading(OPEN, READY)).isInstanceOf(DriverStep.Cancel.class);
    record = ((DriverStep.Discard) whileLoading(OPEN.cancel(NEW), null)).record();
    loading = Optional.empty();
  }

  @Test
  void blockedCopyIsDiscardedAndTheNextOneWaits() {
    obstacle = Optional.of("it is frozen");
    assertThat(List.of(whileLoading(OPEN, READY), after(10 * MINUTE - 1)))
        .hasOnlyElementsOfType(DriverStep.Sleep.class);
    assertThat(after(1)).isInstanceOf(DriverStep.Cancel.class);
    record = ((DriverStep.Discard) whileLoading(OPEN.cancel(NEW), null)).record();
    assertThat(record.failures().last()).endsWith("because it is frozen");

    loading = Optional.empty();
    assertThat(List.of(after(0), after(60 * MINUTE))).hasOnlyElementsOfType(DriverStep.Sleep.class);
    obstacle = Optional.empty();
    assertThat(after(0)).isInstanceOf(DriverStep.Begin.class);
  }

  @Test
  void silentRetiredShardCausesAWarningUntilItAnswers() {
    retire(OPEN);
    after(0);
    assertThat(record.progress().warning()).isEmpty();
    after(MINUTE);
    assertThat(record.progress().warning()).contains("retired shard of keyspace default");
    retire(OPEN, old(Map.of(), 1));
    after(MINUTE);
    assertThat(record.progress().warning()).isEmpty();
  }
}
