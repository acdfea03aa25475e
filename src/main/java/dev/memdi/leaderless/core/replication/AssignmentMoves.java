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
      PartitionAssignment seats,
      TargetAssignment goal,
      Set<String> reachable,
      OtherReplicas others) {
    if (seats.former().contains(self)) {
      return others.seatsHaveAll() ? Optional.of(seats.without(self)) : Optional.empty();
    }
    if (seats.nodes().stream().allMatch(goal::isGone)) { // the data are lost
      return goal.nodes().stream().findFirst().equals(Optional.of(self))
          ? Optional.of(seats.replacedBy(goal.nodes()))
          : Optional.empty();
    }
    return seats.nodes().contains(self) && others.areSeatsSettled()
        ? next(seats, goal, reachable)
        : Optional.empty();
  }

  /** Whether all is where it belongs. */
  public static boolean isOver(PartitionAssignment seats, TargetAssignment goal) {
    return seats.former().isEmpty()
        && seats.nodes().size() == goal.nodes().size()
        && goal.nodes().containsAll(seats.nodes());
  }

  private static Optional<PartitionAssignment> next(
      PartitionAssignment seats, TargetAssignment goal, Set<String> reachable) {
    List<String> nodes = seats.nodes();
    Optional<String> gone = nodes.stream().filter(goal::isGone).findFirst();
    if (gone.isPresent() && nodes.size() > 1) {
      return gone.map(seats::without);
    }
    if (nodes.size() > goal.nodes().size()) {
      return nodes.stream()
          .filter(node -> !goal.nodes().contains(node))
          .findFirst()
          .map(seats::leftBy);
    }
    return goal.nodes().stream()
        .filter(node -> !nodes.contains(node) && reachable.contains(node))
        .findFirst()
        .map(seats::with)
        .or(() -> seats.former().stream().filter(goal::isGone).findFirst().map(seats::without));
  }
}
