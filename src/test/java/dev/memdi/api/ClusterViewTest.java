package dev.memdi.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterViewTest {
  private static final ClusterView.Node FIRST = node("a", 7, true);
  private static final ClusterView.Node EARLIER = node("b", 3, false);
  private static final ClusterView.Node LATER = node("b", -1, true);
  private static final ClusterView.Node LAST = node("bc", 1, true);
  private static final ClusterView VIEW = new ClusterView(List.of(LAST, LATER, FIRST, EARLIER));

  private static ClusterView.Node node(String name, long incarnation, boolean reachable) {
    return ViewNodes.of(new NodeId(name, incarnation), name + ":1", reachable, false);
  }

  @Test
  void nodeIsFoundByItsId() {
    for (ClusterView.Node node : VIEW.nodes()) {
      assertThat(VIEW.node(node.id())).contains(node);
    }
    assertThat(VIEW.node(new NodeId("b", 4))).isEmpty();
    assertThat(VIEW.node(new NodeId("z", 1))).isEmpty();
    assertThat(ClusterView.EMPTY.node(FIRST.id())).isEmpty();
  }

  @Test
  void nodeIsFoundByItsNameAndTheReachableIncarnationIsPreferred() {
    assertThat(VIEW.named("a")).contains(FIRST);
    assertThat(VIEW.named("b")).contains(LATER);
    assertThat(VIEW.named("bc")).contains(LAST);
    assertThat(VIEW.named("ab")).isEmpty();
    assertThat(VIEW.named("c")).isEmpty();
    assertThat(VIEW.named("")).isEmpty();
  }
}
