package dev.memdi.leaderless.core.replication;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Moves the seats of a partition to other nodes, one at a time: the new node comes first, and then
 * the old one leaves.
 *
 * <p><b>Why quorums meet.</b> Seats before and after a step differ in one node, so a majority of
 * the one and a majority of the other have a replica in common. The next step waits until a
 * majority is <i>settled</i>: it has taken in what a majority had when it knew the present seats,
 * and has it on disk if the keyspace is there. So every write that was acknowledged by earlier
 * seats is on a majority. And no majority of earlier seats is left that does not know of later
 * ones, whose answers don't count there.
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

  private static Optional<PartitionAssignment> next(
      PartitionAssignment assignment, TargetAssignment target, Set<String> reachable) {
    List<String> nodes = assignment.nodes();
    Optional<String> gone = nodes.stream().filter(target::isGone).findFirst();
    if (gone.isPresent() && nodes.size() > 1) {
      return gone.map(assignment::without);
    }
    if (nodes.size() > target.nodes().size()) {
      return nodes.stream()
          .filter(node -> !target.nodes().contains(node))
          .findFirst()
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
