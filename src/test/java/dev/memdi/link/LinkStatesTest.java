package dev.memdi.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.api.Reach;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LinkStatesTest {
  private static final NodeId A = new NodeId("a", 1);
  private static final NodeId B = new NodeId("b", 1);
  private static final NodeId C = new NodeId("c", 1);
  private static final List<NodeId> ALL = List.of(A, B, C);
  private static final Reach A_AND_B = new Reach(List.of(), List.of(new Reach.BrokenLink(A, B)));

  private final Map<NodeId, LinkStates> nodes = new TreeMap<>();

  LinkStatesTest() {
    for (NodeId node : ALL) {
      List<NodeId> others = ALL.stream().filter(other -> !other.equals(node)).toList();
      nodes.put(node, new LinkStates(node));
      at(node).follow(others);
      others.forEach(at(node)::opened);
    }
    pass(1);
  }

  @Test
  void thirdNodeRelaysAndAllNodesNameTheBrokenLink() {
    cut(A, B);
    pass(1);

    assertThat(at(A).relays()).isEqualTo(Map.of(B, C));
    assertThat(at(B).relays()).isEqualTo(Map.of(A, C));
    assertThat(at(C).relays()).isEmpty();

    pass(1_000);
    for (LinkStates node : nodes.values()) {
      assertThat(node.summary().reach()).isEqualTo(A_AND_B);
      assertThat(node.summary().linked()).hasSize(2);
    }

    at(A).opened(B);
    at(B).opened(A);
    pass(1);
    for (LinkStates node : nodes.values()) {
      assertThat(node.summary().reach()).isEqualTo(Reach.WHOLE);
      assertThat(node.relays()).isEmpty();
    }
  }

  @Test
  void silentNodeIsNoBrokenLinkThoughOneNodeNoticesItLater() {
    cut(A, C);
    pass(2);
    assertThat(at(A).summary().reach()).isEqualTo(Reach.WHOLE);

    cut(B, C);
    pass(LinkStates.BROKEN);

    assertThat(at(A).summary().reach()).isEqualTo(new Reach(List.of(C), List.of()));
    assertThat(at(C).summary().reach()).isEqualTo(new Reach(List.of(A, B), List.of()));
    assertThat(at(A).relays()).isEmpty();
  }

  @Test
  void nodeIsNotCutOffWhileRemotingWorks() {
    cut(A, B);
    for (int i = 0; i < 100; i++) {
      at(A).heard(B);
      at(B).heard(A);
      pass(1);
    }

    assertThat(at(A).relays()).isEmpty();
    assertThat(at(C).summary().reach()).isEqualTo(Reach.WHOLE);
  }

  /** The others have closed their ends while this process was paused. */
  @Test
  void nodeBlamesNoOtherForLinksThatTheyHaveClosed() {
    at(A).closed(B, false);
    at(A).closed(C, false);

    pass(LinkStates.CUT_OFF - 1);
    assertThat(at(A).summary().reach().silent()).isEmpty();
    pass(1);
    assertThat(at(A).summary().reach().silent()).containsExactly(B, C);
  }

  @Test
  void newNodeHasTimeToConnect() {
    NodeId added = new NodeId("d", 1);
    at(A).follow(List.of(B, C, added));
    at(A).heard(added);

    pass(LinkStates.GRACE + LinkStates.CUT_OFF - 1);
    assertThat(at(A).summary().reach().silent()).isEmpty();
    pass(1);
    assertThat(at(A).summary().reach().silent()).containsExactly(added);
  }

  @Test
  void startingNodeThatLinksToOnePeerFirstIsRelayedAndNoBrokenLinkYet() {
    at(A).follow(List.of(C));
    at(B).follow(List.of(C));
    at(A).follow(List.of(B, C));
    at(B).follow(List.of(A, C));

    pass(LinkStates.GRACE + LinkStates.NEVER_OPENED - 1);
    assertThat(at(A).relays()).isEqualTo(Map.of(B, C));
    assertThat(at(C).summary().reach()).isEqualTo(Reach.WHOLE);
    pass(1);
    assertThat(at(C).summary().reach()).isEqualTo(A_AND_B);
  }

  @Test
  void nodeWithLinksDisabledIsNotSilent() {
    at(A).follow(List.of(B, C, new NodeId("d", 1)));

    pass(1_000);

    assertThat(at(A).summary().reach()).isEqualTo(Reach.WHOLE);
    assertThat(at(C).summary().reach()).isEqualTo(Reach.WHOLE);
  }

  @Test
  void aLinkThatStaysClosedIsReportedOnce() {
    at(A).follow(List.of(B, C, new NodeId("starting", 1)));
    cut(A, B);
    cut(A, C);
    pass(LinkStates.LONG_OUTAGE - 1);
    at(A).opened(C);

    assertThat(at(A).tick()).containsExactly(B);
    for (int i = 0; i < 1_000; i++) {
      assertThat(at(A).tick()).isEmpty();
    }
  }

  private LinkStates at(NodeId node) {
    return nodes.get(node);
  }

  private void cut(NodeId one, NodeId other) {
    at(one).closed(other, true);
    at(other).closed(one, true);
  }

  private void pass(int ticks) {
    for (int i = 0; i < ticks; i++) {
      nodes.values().forEach(LinkStates::tick);
      for (LinkStates node : nodes.values()) {
        PeerLinks.Report report = node.report();
        report.linked().forEach(other -> at(other).reported(report));
      }
    }
  }
}
