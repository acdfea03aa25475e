package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Reach;
import dev.memdi.api.Seats;
import dev.memdi.api.ViewNodes;
import dev.memdi.raft.LeaderChange;
import dev.memdi.raft.core.log.Peer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shard 0 is assigned to the nodes a, b and c, and a should lead it. */
class LeaderDirectoryTest {
  private static final NodeId A = new NodeId("a", 1);
  private static final NodeId B = new NodeId("b", 1);

  private final LeaderDirectory leaders = new LeaderDirectory();

  @BeforeEach
  void assign() {
    leaders.assignmentsChanged(Map.of(0, new Seats(new TreeSet<>(List.of("a", "b", "c")), "a")));
    leaders.viewChanged(new ClusterView(List.of(node(A, true))));
  }

  private static ClusterView.Node node(NodeId id, boolean reachable) {
    return ViewNodes.of(id, "h:1", reachable, false);
  }

  @Test
  void onlyANodeWithoutAReplicaNamesTheAssignedLeader() {
    assertThat(leaders.probableLeader(0, "d")).contains(A);
    assertThat(leaders.probableLeader(0, "c")).as("during an election").isEmpty();
    assertThat(leaders.probableLeader(1, "d")).as("without an assignment").isEmpty();
  }

  @Test
  void ownReplicaOverridesTheAssignment() {
    leaders.leaderChanged(new LeaderChange(0, 1, Optional.of(new Peer(B, "h:2"))));
    assertThat(leaders.probableLeader(0, "d")).contains(B);
  }

  @Test
  void crashedNodeIsNotNamedUntilItRestarts() {
    leaders.connectionLost(A);
    leaders.viewChanged(new ClusterView(List.of(node(A, true), node(B, true))));
    assertThat(leaders.probableLeader(0, "d")).isEmpty();
    NodeId restarted = new NodeId("a", 2);
    leaders.viewChanged(new ClusterView(List.of(node(restarted, true))));
    assertThat(leaders.probableLeader(0, "d")).contains(restarted);
  }

  /** A firewall may reset an idle connection. */
  @Test
  void livingNodeIsNamedAgainOnceItAcceptsAConnection() {
    leaders.connectionLost(A);
    leaders.connectionOpened(A);
    assertThat(leaders.probableLeader(0, "d")).contains(A);
  }

  @Test
  void silentOrUnreachableNodeIsNotNamed() {
    leaders.viewChanged(new ClusterView(List.of(node(A, true)), new Reach(List.of(A), List.of())));
    assertThat(leaders.probableLeader(0, "d")).isEmpty();
    leaders.viewChanged(new ClusterView(List.of(node(A, false))));
    assertThat(leaders.probableLeader(0, "d")).isEmpty();
  }
}
