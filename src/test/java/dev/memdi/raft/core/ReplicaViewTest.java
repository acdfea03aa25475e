package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.MembershipChange;
import dev.memdi.raft.core.log.Peer;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes whose replicas outlive their processes; {@code a2} is the second process of node a. */
class ReplicaViewTest {
  private static final Configuration MEMBERS = Given.voters("a", "b", "c");

  private static ClusterView nodes(String... ids) {
    return new ClusterView(
        Arrays.stream(ids)
            .map(Given::id)
            .map(id -> ViewNodes.of(id, id.name() + ":9", true, false))
            .toList());
  }

  private static SortedSet<NodeId> set(String... ids) {
    return new TreeSet<>(Subject.ids(ids));
  }

  private static List<NodeId> ids(ReplicaView view) {
    return view.view().nodes().stream().map(ClusterView.Node::id).toList();
  }

  @Test
  void aReplicaKeepsItsIdentityWhenItsNodeStartsAgain() {
    ReplicaView seen = ReplicaView.of(nodes("a2", "b", "c3"), set(), MEMBERS, set(), true);

    assertThat(ids(seen)).containsExactlyElementsOf(Subject.ids("a", "b", "c"));
    assertThat(seen.view().nodes().getFirst().address()).isEqualTo("a:9");
    assertThat(seen.forgotten()).isEmpty();
  }

  @Test
  void nodeThatReportsItselfBlankGetsANewIdentity() {
    ReplicaView seen = ReplicaView.of(nodes("a2", "b", "c"), set(), MEMBERS, set("a2"), true);

    assertThat(ids(seen)).containsExactlyElementsOf(Subject.ids("a2", "b", "c"));
  }

  @Test
  void aNodeOfWhichNothingIsKnownMayHoldAReplicaThatWasRemoved() {
    ReplicaView seen = ReplicaView.of(nodes("a", "b", "c", "d2"), set(), MEMBERS, set(), true);

    assertThat(ids(seen)).containsExactlyElementsOf(Subject.ids("a", "b", "c"));
    assertThat(seen.forgotten()).extracting(Peer::id).containsExactly(Given.id("d2"));
  }

  @Test
  void aBlankNodeIsSeenUnderItsOwnIdentity() {
    ReplicaView seen = ReplicaView.of(nodes("a", "d2"), set(), MEMBERS, set("d2"), true);

    assertThat(ids(seen)).containsExactlyElementsOf(Subject.ids("a", "d2"));
    assertThat(seen.forgotten()).isEmpty();
  }

  @Test
  void replicaOfAnUnwantedNodeIsUnwanted() {
    ReplicaView seen = ReplicaView.of(nodes("a2", "b", "c"), set("a2"), MEMBERS, set(), true);

    assertThat(seen.unwanted()).contains(Given.id("a"));
  }

  private static final NodeId PROCESS = new NodeId("c", 1L << 40);
  private static final NodeId SECOND = ReplicaIdentity.next(PROCESS);

  private static ReplicaView see(Configuration members, boolean lasting, NodeId... blank) {
    ClusterView.Node node = ViewNodes.of(PROCESS, "c:9", true, false);
    return ReplicaView.of(
        new ClusterView(List.of(node)),
        set(),
        members,
        new TreeSet<>(Arrays.asList(blank)),
        lasting);
  }

  private static Configuration without(NodeId removed) {
    return Given.voters("a", "b")
        .with(new MembershipChange.AddLearner(new Peer(removed, "c:9")))
        .with(new MembershipChange.Remove(removed, true));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplicaThatWasRemovedIsForgottenUntilItsNodeHasABlankOne(boolean lasting) {
    ReplicaView removed = see(without(PROCESS), lasting, PROCESS);
    assertThat(removed.forgotten()).containsExactly(new Peer(SECOND, "c:9"));
    assertThat(ids(removed)).as("barred").containsExactly(PROCESS);

    ReplicaView blank = see(without(PROCESS), lasting, SECOND);
    assertThat(blank.forgotten()).isEmpty();
    assertThat(ids(blank)).containsExactly(SECOND);

    ReplicaView again = see(without(SECOND), lasting, PROCESS, SECOND);
    assertThat(again.forgotten()).containsExactly(new Peer(ReplicaIdentity.next(SECOND), "c:9"));
  }

  @Test
  void aNodeWithoutReplicaIsBlankIfReplicasEndWithTheirProcesses() {
    assertThat(ids(see(Given.voters("a", "b"), false))).containsExactly(PROCESS);
    assertThat(see(Given.voters("a", "b"), false).forgotten()).isEmpty();
    assertThat(see(Given.voters("a", "b"), true).forgotten())
        .containsExactly(new Peer(PROCESS, "c:9"));
  }

  @Test
  void nodeIsSeenUnderTheLatestIdentityThatItReported() {
    assertThat(ids(see(Given.voters("a", "b"), true, PROCESS, SECOND))).containsExactly(SECOND);
  }
}
