package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.cluster.admission.Handshake;
import dev.memdi.cluster.admission.Identity;
import dev.memdi.cluster.admission.NodeUsers;
import dev.memdi.cluster.admission.Outsiders;
import dev.memdi.config.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Nodes are numbers here. */
class RejoinPlanTest {
  @Test
  void oneNodeBeginsIfASideOfASplitHasTheMajorityAndNoneOtherwise() {
    for (int size = 2; size <= 7; size++) {
      for (int split = 1; split < (1 << size) - 1; split++) {
        List<Integer> begin = new ArrayList<>();
        begin.addAll(beginners(side(size, split), size));
        begin.addAll(beginners(side(size, ~split), size));

        assertThat(begin).hasSize(2 * Integer.bitCount(split) == size ? 0 : 1);
      }
    }
  }

  @Test
  void noNodeBeginsIfAllHaveReturned() {
    assertThat(beginners(List.of(0, 1, 2), 3)).isEmpty();
  }

  @Test
  void nodesWithoutDataMakeNoMajority() {
    RejoinPlan plan = new RejoinPlan(address(0), true);
    Outsiders gateway = new Outsiders(List.of(handshake(1, false)), 3, List.of());

    for (int i = 0; i < RejoinPlan.OVERDUE; i++) {
      assertThat(plan.next(false, gateway, Map.of(address(1), false)))
          .isEqualTo(new RejoinPlan.Wait());
    }
  }

  @Test
  void majorityBeginsNoClusterOnceANodeReportsOne() {
    RejoinPlan plan = new RejoinPlan(address(0), true);
    Outsiders others = outsiders(List.of(1, 2, 3), 5);
    plan.next(false, others, Map.of(address(1), false, address(2), false));
    Map<Address, Boolean> answers = Map.of(address(1), false, address(2), false, address(3), true);

    assertThat(plan.next(false, others, answers)).isEqualTo(new RejoinPlan.Wait());
    assertThat(plan.next(false, others, answers))
        .isEqualTo(new RejoinPlan.Join(List.of(address(3))));
  }

  @Test
  void nodeTriesToJoinInEachRoundOnceTheAnswerIsSteady() {
    RejoinPlan plan = new RejoinPlan(address(0), true);
    Outsiders other = outsiders(List.of(1), 3);

    List<RejoinPlan.Step> steps = new ArrayList<>();
    for (int i = 0; i < 2 * RejoinPlan.OVERDUE; i++) {
      steps.add(plan.next(false, other, Map.of(address(1), true)));
    }

    assertThat(steps)
        .filteredOn(RejoinPlan.Join.class::isInstance)
        .hasSize(2 * RejoinPlan.OVERDUE - 1);
  }

  @Test
  void memberMergesWithAnotherClusterAndNamesTheNodeOnlyWhileItAnswers() {
    RejoinPlan plan = new RejoinPlan(address(0), true);
    Outsiders other = outsiders(List.of(1), 3);
    Map<Address, Boolean> answers = Map.of(address(1), true);

    assertThat(plan.next(true, other, answers)).isEqualTo(new RejoinPlan.Wait());
    for (int round = 2; round <= RejoinPlan.OVERDUE; round++) {
      assertThat(plan.overdue()).isEmpty();
      assertThat(plan.next(true, other, answers))
          .isEqualTo(new RejoinPlan.Merge(List.of(address(1))));
    }
    assertThat(plan.overdue()).isEqualTo(other.nodes());

    assertThat(plan.next(true, other, Map.of())).isEqualTo(new RejoinPlan.Wait());
    assertThat(plan.overdue()).isEmpty();
  }

  private static List<Integer> side(int size, int bits) {
    return IntStream.range(0, size).filter(node -> (bits >> node & 1) == 1).boxed().toList();
  }

  /** Each node has the handshakes of all, but only its own side answers. */
  private static List<Integer> beginners(List<Integer> side, int size) {
    List<Integer> begin = new ArrayList<>();
    for (int node : side) {
      Outsiders all = outsiders(side(size, ~(1 << node)), size);
      Map<Address, Boolean> answers = new TreeMap<>(Address.ORDER);
      side.forEach(other -> answers.put(address(other), false));
      RejoinPlan plan = new RejoinPlan(address(node), true);
      plan.next(false, all, answers);
      if (plan.next(false, all, answers) instanceof RejoinPlan.Begin) {
        begin.add(node);
      }
    }
    return begin;
  }

  private static Outsiders outsiders(List<Integer> nodes, int holders) {
    return new Outsiders(
        nodes.stream().map(node -> handshake(node, true)).toList(), holders, List.of());
  }

  private static Handshake handshake(int node, boolean holdsData) {
    return new Handshake(
        new NodeId("n" + node, 1),
        address(node).toString(),
        "",
        0,
        Handshake.Stage.CONFIRMED,
        Identity.NONE,
        holdsData,
        NodeUsers.UNKNOWN);
  }

  private static Address address(int node) {
    return new Address("n" + node, 1);
  }
}
