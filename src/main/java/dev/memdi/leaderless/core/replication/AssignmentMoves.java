package dev.memdi.leaderless.core.replication;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Changes the replica assignment of a partition by one node at a time: the new node joins first,
 * and then the old one leaves.
 *
 * <p><b>Why quorums overlap.</b> The assignments before and after a step differ in one node, so
 * their majorities have a replica in common. The next step waits until a majority is
 * <i>settled</i>: it has merged what a majority had in the present epoch, on disk if the keyspace
 * is durable. So a majority has every write that was acknowledged in earlier epochs. And every
 * majority of an earlier epoch includes a replica that knows a later one, whose answers don't count
 * there.
 */
public final class AssignmentMoves {
  private AssignmentMoves() {}

  /**
   * The next step that this node may take; empty if there is none. Other nodes find the same one,
   * and the cluster takes the first order.
   *
   * @param reachable the other nodes that answer
   */
  public static Optional<PartitionAssignment> next(
      String self,
      PartitionAssignment assignment,
      TargetAssignment target,
      Set<String> reachable,
      OtherReplicas others) {
    if (assignment.former().contains(self)) {
      return others.assignedHaveAll() ? Optional.of(assignment.without(self)) : Optional.empty();
    }
    if (assignment.nodes().stream().allMatch(target::isGone)) { // the data are lost
      return target.nodes().stream().findFirst().equals(Optional.of(self))
          ? Optional.of(assignment.replacedBy(target.nodes()))
          : Optional.empty();
    }
    return assignment.nodes().contains(self) && others.isAssignmentSettled()
        ? next(assignment, target, reachable)
        : Optional.empty();
  }

  /** Whether all is where it belongs. */
  public static boolean isOver(PartitionAssignment assignment, TargetAssignment target) {
    return assignment.former().isEmpty()
        && assignment.nodes().size() == target.nodes().size()
        && target.nodes().containsAll(assignment.nodes());
  }

  static Optional<PartitionAssignment> next(
      PartitionAssignment assignment, TargetAssignment target, Set<String> reachable) {
    List<String> nodes = assignment.nodes();
    Optional<String> gone = nodes.stream().filter(target::isGone).findFirst();
    if (gone.isPresent() && nodes.size() > 1) {
      return gone.map(assignment::without);
    }
    if (nodes.size() > target.nodes().size()) {
      // from the fullest zone, since the next node may be unreachable for long
      return nodes.stream()
          .filter(node -> !target.nodes().contains(node))
          .max(Comparator.comparingLong(node -> target.neighbours(node, nodes)))
          .map(assignment::leftBy);
    }
    return target.nodes().stream()
        .filter(node -> !nodes.contains(node) && reachable.contains(node))
        .findFirst()
        .map(assignment::with)
        .or(() ->
            assignment.former().stream()
                .filter(target::isGone)
                .findFirst()
                .map(assignment::without));
  }
}
