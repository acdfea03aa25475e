package dev.memdi.leaderless.replication;

import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.replication.AssignedReplicas;
import dev.memdi.leaderless.core.replication.AssignmentMoves;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.PartitionAssignment;
import dev.memdi.leaderless.core.replication.TargetAssignment;
import dev.memdi.leaderless.data.PartitionListener;
import dev.memdi.leaderless.log.LocalReplica;
import java.util.List;
import java.util.Set;

/**
 * Follows the replica assignment of a partition on one node, and requests the next move when it is
 * safe. If every node has a replica, it only reports whether this one catches up.
 */
public final class AssignmentFollower {
  private static final TargetAssignment NO_TARGET = new TargetAssignment(List.of(), Set.of());

  private final String self;
  private final boolean hasAssignment;

  private final AssignmentRequests moves;
  private final PartitionListener listener;
  private final PartitionNodes nodes;
  private final PartitionState state;
  private final OtherReplicas others;
  private final LocalReplica replica;
  private PartitionAssignment assignment = PartitionAssignment.UNKNOWN;
  private TargetAssignment target = NO_TARGET;
  private boolean catchesUp;

  /**
   * @param wasRecovering whether the listener already knows that the partition catches up
   */
  public AssignmentFollower(
      LocalReplica replica,
      PartitionNodes nodes,
      AssignmentRequests moves,
      PartitionListener listener,
      boolean wasRecovering) {
    this.catchesUp = wasRecovering;
    this.self = replica.name();
    this.hasAssignment = replica.plan().hasAssignment();
    this.moves = moves;
    this.listener = listener;
    this.nodes = nodes;
    this.state = replica.state();
    this.others = replica.others();
    this.replica = replica;
    if (hasAssignment) {
      follow(0);
    }
  }

  /** Applies an assignment from the catalog. Returns false if it is not new. */
  public boolean changed(PartitionAssignment now, TargetAssignment nextTarget) {
    boolean isNews = now.epoch() > assignment.epoch() || !nextTarget.equals(target);
    if (now.epoch() < assignment.epoch() || !isNews) {
      return false;
    }
    long completeAt = completeAt();
    assignment = now;
    target = nextTarget;
    follow(completeAt);
    return true;
  }

  /** An epoch in which this replica was complete; 0 if it has to become that. */
  private long completeAt() {
    if (!assignment.isKnown()) {
      return replica.completeAt();
    }
    return others.isComplete() ? assignment.epoch() : 0;
  }

  private void follow(long completeAt) {
    nodes.assignmentChanged(assignment);
    others.assignmentChanged(
        new AssignedReplicas(self, assignment, target, state.rules(), completeAt));
    replica.assignmentChanged(assignment.epoch());
    listener.assigned(assignment.nodes());
  }

  /**
   * Reports to the listener whether the replica catches up, and its quorum. Call it after each
   * step.
   */
  public void report() {
    boolean isBehind = isBehind();
    if (isBehind != catchesUp) {
      catchesUp = isBehind;
      listener.catchesUp(catchesUp);
    }
    listener.quorumChanged(others.readQuorum());
  }

  /** The keyspace was dropped. */
  public void end() {
    if (catchesUp) {
      listener.catchesUp(false);
    }
  }

  /** Whether this node should have all keys of the partition, but lacks some. */
  private boolean isBehind() {
    return !others.checkComplete()
        && (hasAssignment
            ? !assignment.isKnown() || assignment.nodes().contains(self)
            : others.firstComplete().isPresent());
  }

  /** Whether anti-entropy and moves have nothing to do. */
  public boolean isAtRest() {
    if (!hasAssignment || assignment.nodes().contains(self)) {
      return others.isComplete()
          && others.areInSync()
          && (!hasAssignment || AssignmentMoves.isOver(assignment, target));
    }
    return state.versionVector().isEmpty() && others.firstComplete().isPresent();
  }

  /** Whether a move or a handoff waits for the fsync of other replicas. */
  public boolean waitForDisk() {
    return assignment.isKnown()
        && (assignment.nodes().contains(self)
            ? !AssignmentMoves.isOver(assignment, target)
            : !state.versionVector().isEmpty());
  }

  public void requestMoves() {
    if (assignment.isKnown()) {
      AssignmentMoves.next(self, assignment, target, nodes.reachable(), others)
          .ifPresent(next -> moves.move(assignment, next));
    }
  }

  /** Whether this node is unassigned, and every assigned node has all its writes. */
  public boolean isHandoffComplete() {
    return hasAssignment
        && assignment.isKnown()
        && !state.versionVector().isEmpty()
        && !assignment.nodes().contains(self)
        && !assignment.former().contains(self)
        && others.assignedHaveAll()
        && replica.isIdle();
  }
}
