package dev.memdi.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * An operator restarts one node after the other, each when the last one is ready. All data are in
 * memory. At any time, a majority of the voters must still have theirs. One step is a second.
 */
class RollingRestartTest {
  private static final int COPIES = 3;
  private static final int SECONDS_TO_COPY = 10;
  private static final int SECONDS_TO_BE_READY = 60;

  /** A learner is taken for a voter. */
  private static final UnaryOperator<Status.Role> TOO_EARLY =
      role -> role == Status.Role.LEARNER ? Status.Role.FOLLOWER : role;

  private List<String> nodes = List.of();
  private final TreeSet<String> voters = new TreeSet<>();

  /** Voters whose nodes have lost their data. */
  private final TreeSet<String> blank = new TreeSet<>();

  private Optional<String> learner = Optional.empty();
  private int copied;

  @Test
  void noDataAreLostIfEachRestartWaitsForTheLastOne() {
    assertThat(restartAll(UnaryOperator.identity(), "a", "b", "c")).isEmpty();
  }

  /** The shard may replace the restarted node by the spare one, which has no data yet. */
  @Test
  void noDataAreLostWhileASpareNodeTakesOver() {
    assertThat(restartAll(UnaryOperator.identity(), "b", "c", "d", "a")).isEmpty();
  }

  @Test
  void itIsNoticedIfANodeIsReadyBeforeItVotes() {
    assertThat(restartAll(TOO_EARLY, "a", "b", "c")).contains("b is down, and a has no data yet");
  }

  /**
   * What is lost, if anything.
   *
   * @param order the nodes, of which the first three have the data
   */
  private Optional<String> restartAll(UnaryOperator<Status.Role> reported, String... order) {
    nodes = Stream.of(order).sorted().toList();
    voters.addAll(List.of(order).subList(0, COPIES));
    for (String node : order) {
      if (voters.contains(node)) {
        blank.add(node);
      }
      learner = learner.filter(name -> !name.equals(node));
      if (2 * blank.size() >= voters.size()) {
        return Optional.of("%s is down, and %s has no data yet".formatted(node, missing(node)));
      }
      for (int i = 0; !isReady(node, reported); i++) {
        assertThat(i).as("seconds until %s is ready", node).isLessThan(SECONDS_TO_BE_READY);
        second();
      }
    }
    return Optional.empty();
  }

  private String missing(String down) {
    return nodes.stream()
        .filter(node -> !node.equals(down) && (blank.contains(node) || !voters.contains(node)))
        .findFirst()
        .orElse("nobody");
  }

  /**
   * The shard's leader changes its members as {@code MembershipPlan} does without an assignment.
   */
  private void second() {
    if (!blank.isEmpty()) {
      voters.remove(blank.pollFirst());
    } else if (learner.isEmpty() && voters.size() < COPIES) {
      learner = nodes.stream().filter(node -> !voters.contains(node)).findFirst();
      copied = 0;
    } else if (learner.isPresent() && ++copied == SECONDS_TO_COPY) {
      voters.add(learner.get());
      learner = Optional.empty();
    }
  }

  private boolean isReady(String name, UnaryOperator<Status.Role> reported) {
    ClusterView view = Reports.view(nodes.toArray(String[]::new));
    Map<NodeId, Status.Node> reports = new TreeMap<>();
    nodes.forEach(node -> reports.put(Reports.id(node), report(node, reported)));
    return Readiness.judge(
            (StubReport) () -> report(name, reported),
            view,
            Reports.SETTINGS,
            Optional.of(new ClusterReport(2, view, reports)))
        .ready();
  }

  private Status.Node report(String node, UnaryOperator<Status.Role> reported) {
    return Reports.node(node, replica(0, node, reported), replica(1, node, reported));
  }

  private Status.Replica replica(int shard, String node, UnaryOperator<Status.Role> reported) {
    String leader = voters.stream().filter(voter -> !blank.contains(voter)).findFirst().orElse("");
    boolean votes = voters.contains(node) && !blank.contains(node);
    if (!votes && !learner.equals(Optional.of(node))) {
      return Reports.unborn(shard);
    }
    Status.Role role = Status.Role.FOLLOWER;
    if (!votes) {
      role = reported.apply(Status.Role.LEARNER);
    } else if (node.equals(leader)) {
      role = Status.Role.LEADER;
    }
    List<String> learners = new ArrayList<>(learner.stream().toList());
    return Reports.replica(shard, role, 1, leader, List.copyOf(voters), learners);
  }
}
