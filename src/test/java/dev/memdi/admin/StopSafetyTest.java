package dev.memdi.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Finding;
import dev.memdi.api.NodeId;
import dev.memdi.api.Sickness;
import dev.memdi.api.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StopSafetyTest {
  private static final ClusterView THREE = Reports.view("a", "b", "c");

  /** A leaderless keyspace with a replica on each of the three nodes. */
  private record Carts(
      String keyspace,
      List<Integer> partitions,
      long withTtl,
      boolean isSpread,
      Optional<String> progress,
      boolean takesWrites)
      implements LeaderlessReport {
    Carts() {
      this("carts", List.of(), 0, false, Optional.empty(), true);
    }

    @Override
    public List<Finding> findings(Predicate<String> answers) {
      return Stream.of("a", "b", "c").filter(answers).count() >= 2
          ? List.of()
          : List.of(new Finding(Finding.Kind.NO_QUORUM, "keyspace carts has no quorum"));
    }
  }

  /** Node a leads. */
  private static Status.Node node(String name, long index) {
    Status.Replica base = Reports.leader(0, 1, "a", "b", "c");
    return Reports.node(
        name,
        new Status.Replica(
            0,
            name.equals("a") ? Status.Role.LEADER : Status.Role.FOLLOWER,
            base.recall(),
            1,
            base.votedFor(),
            base.leader(),
            index,
            index,
            index,
            0,
            base.peers()));
  }

  private static ClusterReport report(long a, long b, long c) {
    Map<NodeId, Status.Node> nodes = new TreeMap<>();
    Map.of("a", a, "b", b, "c", c)
        .forEach((name, at) -> nodes.put(Reports.id(name), node(name, at)));
    return new ClusterReport(1, THREE, nodes);
  }

  @Test
  void sickNodeDoesNotCountButMayStop() {
    ClusterView view = THREE.withSick(Map.of("c", Sickness.HUNG_DISK));
    ClusterReport report = report(5, 5, 5);

    assertThat(StopSafety.obstacle(node("b", 5), view, report, Optional.empty()))
        .contains(
            "without b, shard 0 has no majority: wait for c (sick: its disk hangs) to be ready");
    assertThat(StopSafety.obstacle(node("c", 5), view, report, Optional.empty())).isEmpty();
  }

  @Test
  void leaderlessQuorumMustNotNeedASickNode() {
    LeaderlessReport carts = new Carts();
    ClusterView view = THREE.withSick(Map.of("c", Sickness.HUNG_DISK));

    assertThat(StopSafety.ofQuorums("b", view, List.of(carts)))
        .contains("without b, keyspace carts has no quorum: wait for c (sick: its disk hangs)");
    assertThat(StopSafety.ofQuorums("c", view, List.of(carts))).isEmpty();
    assertThat(StopSafety.ofQuorums("b", THREE, List.of(carts))).isEmpty();
  }

  @Test
  void voterCountsOnlyIfItHasWhatWasCommittedEarlier() {
    Optional<ClusterReport> earlier = Optional.of(report(10, 10, 7));

    assertThat(StopSafety.obstacle(node("b", 20), THREE, report(20, 20, 10), earlier)).isEmpty();
    assertThat(StopSafety.obstacle(node("b", 20), THREE, report(20, 20, 9), earlier))
        .contains("without b, shard 0 has no majority: wait for c to catch up");
  }
}
