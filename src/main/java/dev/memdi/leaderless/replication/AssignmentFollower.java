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
 * Follows the seats of a partition on one node, and asks for the next move when it is time. Does
 * nothing if every node has a replica.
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
   * @param wasRecovering whether the listener has been told that the partition catches up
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

  /** Returns false if this is not news. */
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

  /** Tells what clients can expect of this replica. To be called after each step. */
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

  /** Whether this node has no reason to ask others. */
  public boolean isAtRest() {
    if (!hasAssignment || assignment.nodes().contains(self)) {
      return others.isComplete()
          && others.areInSync()
          && (!hasAssignment || AssignmentMoves.isOver(assignment, target));
    }
    return state.versionVector().isEmpty() && others.firstComplete().isPresent();
  }

  /** Whether seats move, or this node forgets, as soon as others have something on disk. */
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

  /** Whether this node has no seat, and every node with a seat has all that this one has. */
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
