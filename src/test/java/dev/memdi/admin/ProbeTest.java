package dev.memdi.admin;

import static dev.memdi.admin.Reports.follower;
import static dev.memdi.admin.Reports.id;
import static dev.memdi.admin.Reports.leader;
import static dev.memdi.admin.Reports.unborn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MachineClock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Reach;
import dev.memdi.api.Sickness;
import dev.memdi.api.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The probes of node a. Shards 0 and 1 are those of keyspace default, and 2 is that of cache. */
class ProbeTest {
  private static final ClusterView THREE = Reports.view("a", "b", "c");

  private Status.Node node = Reports.node("a", unborn(0), unborn(1), unborn(2));
  private List<Integer> withoutLeader = List.of();
  private Optional<String> logFailure = Optional.empty();
  private final NodeHealth health =
      new NodeHealth(
          id("a"),
          new MachineClock(),
          Reports.TWO_KEYSPACES,
          new StubReport() {
            @Override
            public Status.Node node() {
              return node;
            }

            @Override
            public Optional<Keyspace> keyspaceOf(int shard) {
              return Reports.TWO_KEYSPACES.keyspaces().of(shard);
            }

            @Override
            public Optional<String> leaderMissing(int shard) {
              return Optional.of("b and c are silent").filter(_ -> withoutLeader.contains(shard));
            }

            @Override
            public Optional<String> logFailure() {
              return logFailure;
            }
          });

  private static Status.Replica followed(int shard) {
    return follower(shard, 1, "b", "a", "b", "c");
  }

  private boolean passes(Probe probe) {
    return health.obstacle(probe, THREE, new TreeSet<>()).isEmpty();
  }

  private boolean serves() {
    return passes(new Probe.Serving(Optional.empty()));
  }

  private boolean serves(String keyspace) {
    return passes(new Probe.Serving(Optional.of(keyspace)));
  }

  @Test
  void shardWithoutALeaderLeavesTheNodeToTheClientsOfOtherKeyspaces() {
    node = Reports.node("a", followed(0), followed(1), followed(2));
    withoutLeader = List.of(2);

    assertThat(health.node(THREE, new TreeSet<>()).ready()).isFalse();
    assertThat(serves()).isTrue();
    assertThat(serves("default")).isTrue();
    assertThat(serves("cache")).isFalse();
    assertThat(serves("unknown")).isFalse();
  }

  @Test
  void nodeServesThroughAnElectionButNotWhenItIsCutOff() {
    node = Reports.node("a", follower(0, 2, "", "a", "b", "c"), unborn(1), unborn(2));
    assertThat(serves()).isTrue();

    withoutLeader = List.of(0);

    assertThat(serves()).isFalse();
  }

  @Test
  void nodeFailsItsChecksOnceItsLinksReachNoMajority() {
    node = Reports.node("a", leader(0, 1, "a", "b", "c"), followed(1), followed(2));
    Probe serving = new Probe.Serving(Optional.empty());

    assertThat(health.obstacle(serving, withSilent("b"), new TreeSet<>())).isEmpty();
    assertThat(health.node(withSilent("b"), new TreeSet<>()).ready()).isTrue();
    assertThat(health.obstacle(serving, withSilent("b", "c"), new TreeSet<>()))
        .contains("this node reaches no majority of any shard; silent: b, c");
    assertThat(health.node(withSilent("b", "c"), new TreeSet<>()).ready()).isFalse();
  }

  @Test
  void nodeWithoutReplicasDoesNotTrustItsLastReportsWhenItIsCutOff() {
    Status.Node other = Reports.node("b", leader(0, 1, "b", "c"));
    health.found(new ClusterReport(3, THREE, Map.of(other.id(), other)), THREE);

    assertThat(
            health.obstacle(
                new Probe.Serving(Optional.empty()), withSilent("b", "c"), new TreeSet<>()))
        .isPresent();
  }

  @Test
  void voterThatHasBeenOffSinceTheStartCountsAsLost() {
    node = Reports.node("a", followed(0), followed(1), followed(2));
    ClusterView view = new ClusterView(Reports.view("a", "b").nodes(), withSilent("b").reach());

    assertThat(health.obstacle(new Probe.Serving(Optional.empty()), view, new TreeSet<>()))
        .isPresent();
  }

  @Test
  void nodeWithAFullDiskKeepsItsClientsUnlessItIsCutOff() {
    logFailure = Optional.of("No space left on device");
    Probe probe = new Probe.KnowsLeader("default");

    assertThat(serves()).isFalse();
    assertThat(passes(probe)).isTrue();
    assertThat(health.obstacle(probe, withSilent("b", "c"), new TreeSet<>())).isPresent();
  }

  @Test
  void sickNodeIsNotReadyAndServesOnlyIfTheOthersCannotTakeItsClients() {
    node = Reports.node("a", followed(0), followed(1), followed(2));
    Probe serving = new Probe.Serving(Optional.empty());
    Map<String, Sickness> sick = Map.of("a", Sickness.HUNG_DISK);
    ClusterView view = THREE.withSick(sick);

    assertThat(health.node(view, new TreeSet<>()).ready()).isFalse();
    assertThat(health.obstacle(serving, view, new TreeSet<>()))
        .contains("a is sick: its disk hangs");
    assertThat(health.obstacle(new Probe.KnowsLeader("default"), view, new TreeSet<>())).isEmpty();
    assertThat(health.obstacle(serving, withSilent("b").withSick(sick), new TreeSet<>())).isEmpty();
    ClusterView two = THREE.withSick(Map.of("a", Sickness.STARVED, "b", Sickness.STARVED));
    assertThat(health.obstacle(serving, two, new TreeSet<>())).isEmpty();
  }

  @Test
  void healthNamesASickNodeWhoseReportIsLate() {
    node = Reports.node("a", followed(0), followed(1), followed(2));
    ClusterView view = THREE.withSick(Map.of("b", Sickness.STARVED));
    ClusterReport own = new ClusterReport(3, view, Map.of(node.id(), node));

    assertThat(health.ofCluster(view, new TreeSet<>(), own, 3, Map.of()).problems())
        .containsSubsequence(
            "b: its process gets too little CPU time, so this node is sick and gives way; repair its machine, or stop it",
            "b, c do not answer");
  }

  @Test
  void nodeThatRebuildsItsReplicaKeepsItsClientsUnlessItIsCutOff() {
    Probe probe = new Probe.KnowsLeader("default");
    assertThat(passes(probe)).as("at its start").isFalse();
    node = Reports.node("a", followed(0), followed(1), followed(2));
    assertThat(health.node(THREE, new TreeSet<>()).ready()).isTrue();

    node = Reports.node("a", unborn(0), unborn(1), unborn(2));
    assertThat(passes(probe)).isTrue();
    assertThat(serves()).isTrue();
    assertThat(health.obstacle(probe, withSilent("b", "c"), new TreeSet<>())).isPresent();
  }

  private static ClusterView withSilent(String... names) {
    return new ClusterView(
        THREE.nodes(), new Reach(Stream.of(names).map(Reports::id).toList(), List.of()));
  }

  @Test
  void nodeOutsideOfItsClusterFailsItsChecksAndNamesItselfThoughItsReplicasWork() {
    node = Reports.node("a", followed(0), followed(1), followed(2));
    ClusterView none = ClusterView.EMPTY;
    ClusterReport own = new ClusterReport(3, none, Map.of(node.id(), node));

    assertThat(health.obstacle(new Probe.Serving(Optional.empty()), none, new TreeSet<>()))
        .contains(Readiness.NOT_JOINED);
    assertThat(health.node(none, new TreeSet<>()).ready()).isFalse();
    assertThat(health.ofCluster(none, new TreeSet<>(), own, 3, Map.of()).problems())
        .singleElement()
        .asString()
        .startsWith("a has not joined its cluster: start the nodes");
  }

  @Test
  void nodeWithoutReplicasServesOnceItKnowsALeader() {
    assertThat(serves()).isFalse();

    Status.Node other = Reports.node("b", leader(0, 1, "b", "c"));
    health.found(new ClusterReport(3, THREE, Map.of(other.id(), other)), THREE);

    assertThat(serves()).isTrue();
    assertThat(
            health.obstacle(
                new Probe.Serving(Optional.empty()), THREE, new TreeSet<>(List.of(id("a")))))
        .contains("an operator is removing this node");
  }

  @Test
  void nodeContinuesServingWhileItsEmptyReplicaWaitsForASnapshot() {
    Status.Replica empty =
        new Status.Replica(
            0,
            Status.Role.LEARNER,
            Status.Recall.COMPLETE,
            1,
            Optional.empty(),
            Optional.of(id("b")),
            0,
            0,
            0,
            0,
            List.of());
    node = Reports.node("a", empty, unborn(1), unborn(2));
    Probe probe = new Probe.KnowsLeader("default");

    assertThat(passes(probe)).isTrue();
    assertThat(serves()).isTrue();
    assertThat(health.obstacle(probe, withSilent("b", "c"), new TreeSet<>())).isPresent();
  }

  @Test
  void startIgnoresALostMajorityButNoReplicaThatHasToCatchUp() {
    Status.Replica lost =
        new Status.Replica(
            2,
            Status.Role.FOLLOWER,
            Status.Recall.MAJORITY_LOST,
            1,
            Optional.empty(),
            Optional.empty(),
            0,
            0,
            5,
            0,
            List.of());
    node = Reports.node("a", followed(0), unborn(1), lost);
    assertThat(passes(new Probe.ReadyButForLostMajority())).isFalse();

    node = Reports.node("a", followed(0), followed(1), lost);

    assertThat(passes(new Probe.ReadyButForLostMajority())).isTrue();
    assertThat(health.node(THREE, new TreeSet<>()).ready()).isFalse();
  }
}
