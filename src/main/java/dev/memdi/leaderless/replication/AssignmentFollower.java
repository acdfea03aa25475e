package dev.memdi.leaderless.replication;

import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.PartitionListener;
import dev.memdi.leaderless.PartitionParts;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.replication.AssignedReplicas;
import dev.memdi.leaderless.core.replication.AssignmentMoves;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.PartitionAssignment;
import dev.memdi.leaderless.core.replication.TargetAssignment;
import dev.memdi.leaderless.log.PartitionDisk;
import java.util.List;
import java.util.Set;

/**
 * Follows the seats of a partition on one node, and asks for the next move when it is time. Does
 * nothing if every node has a replica.
 */
public final class AssignmentFollower {
  private static final TargetAssignment NO_GOAL = new TargetAssignment(List.of(), Set.of());

  private final String self;
  private final boolean hasSeats;
  private final LeaderlessRules rules;
  private final AssignmentRequests orders;
  private final PartitionListener listener;
  private final PartitionNodes nodes;
  private final PartitionState state;
  private final OtherReplicas others;
  private final PartitionDisk disk;
  private PartitionAssignment seats = PartitionAssignment.UNKNOWN;
  private TargetAssignment goal = NO_GOAL;
  private boolean catchesUp;

  /**
   * @param readsLog whether the node has read its log until now
   */
  public AssignmentFollower(
      PartitionParts parts, PartitionNodes nodes, PartitionDisk disk, boolean readsLog) {
    this.catchesUp = readsLog;
    this.self = parts.self().name();
    this.hasSeats = parts.plan().hasSeats();
    this.rules = parts.rules();
    this.orders = parts.seatOrders();
    this.listener = parts.listener();
    this.nodes = nodes;
    this.state = disk.state();
    this.others = disk.others();
    this.disk = disk;
    if (hasSeats) {
      follow(0);
    }
  }

  /** Returns false if this is not news. */
  public boolean changed(Partition.SeatsChanged now) {
    boolean isNews = now.seats().epoch() > seats.epoch() || !now.goal().equals(goal);
    if (now.seats().epoch() < seats.epoch() || !isNews) {
      return false;
    }
    long completeAt = completeAt();
    seats = now.seats();
    goal = now.goal();
    follow(completeAt);
    return true;
  }

  /** An epoch in which this replica was complete; 0 if it has to become that. */
  private long completeAt() {
    if (!seats.isKnown()) {
      return disk.completeAt();
    }
    return others.isComplete() ? seats.epoch() : 0;
  }

  private void follow(long completeAt) {
    nodes.moved(seats);
    others.moved(new AssignedReplicas(self, seats, goal, rules, completeAt));
    disk.moved(seats.epoch());
    listener.seated(seats.nodes());
  }

  /** What this node knows, for its next life. */
  public Partition.SeatsChanged present() {
    return new Partition.SeatsChanged(seats, goal);
  }

  /** Tells what clients can expect of this replica. To be called after each step. */
  public void report() {
    boolean isBehind = isBehind();
    if (isBehind != catchesUp) {
      catchesUp = isBehind;
      listener.catchesUp(catchesUp);
    }
    listener.knows(others.readQuorum());
  }

  /** The keyspace was dropped. */
  public void end() {
    if (catchesUp) {
      listener.catchesUp(false);
    }
  }

  /** Whether this node should have all keys of the partition, but lacks some. */
  private boolean isBehind() {
    return !others.reviewed()
        && (hasSeats
            ? !seats.isKnown() || seats.nodes().contains(self)
            : others.firstComplete().isPresent());
  }

  /** Whether this node has no reason to ask others. */
  public boolean isAtRest() {
    if (!hasSeats || seats.nodes().contains(self)) {
      return others.isComplete()
          && others.areLevel()
          && (!hasSeats || AssignmentMoves.isOver(seats, goal));
    }
    return state.clock().isEmpty() && others.firstComplete().isPresent();
  }

  /** Whether seats move, or this node forgets, as soon as others have something on disk. */
  public boolean waitForDisk() {
    return seats.isKnown()
        && (seats.nodes().contains(self)
            ? !AssignmentMoves.isOver(seats, goal)
            : !state.clock().isEmpty());
  }

  public void askForMoves() {
    if (seats.isKnown()) {
      AssignmentMoves.next(self, seats, goal, nodes.reachable(), others)
          .ifPresent(next -> orders.move(seats, next));
    }
  }

  /** Whether this node has no seat, and every node with a seat has all that this one has. */
  public boolean mayForget() {
    return hasSeats
        && seats.isKnown()
        && !state.clock().isEmpty()
        && !seats.nodes().contains(self)
        && !seats.former().contains(self)
        && others.seatsHaveAll()
        && disk.isIdle();
  }
}
