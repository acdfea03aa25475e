package dev.memdi.leaderless;

import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.OtherReplicas;
import dev.memdi.leaderless.core.PartitionSeats;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.SeatGoal;
import dev.memdi.leaderless.core.SeatMoves;
import dev.memdi.leaderless.core.SeatedReplicas;
import java.util.List;
import java.util.Set;

/**
 * Follows the seats of a partition on one node, and asks for the next move when it is time. Does
 * nothing if every node has a replica.
 */
final class SeatKeeper {
  private static final SeatGoal NO_GOAL = new SeatGoal(List.of(), Set.of());

  private final String self;
  private final boolean hasSeats;
  private final LeaderlessRules rules;
  private final SeatOrders orders;
  private final PartitionListener listener;
  private final PartitionNodes nodes;
  private final PartitionState state;
  private final OtherReplicas others;
  private final PartitionDisk disk;
  private PartitionSeats seats = PartitionSeats.UNKNOWN;
  private SeatGoal goal = NO_GOAL;
  private boolean catchesUp;

  /**
   * @param readsLog whether the node has read its log until now
   */
  SeatKeeper(PartitionParts parts, PartitionNodes nodes, PartitionDisk disk, boolean readsLog) {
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
  boolean changed(Partition.SeatsChanged now) {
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
    others.moved(new SeatedReplicas(self, seats, goal, rules, completeAt));
    disk.moved(seats.epoch());
    listener.seated(seats.nodes());
  }

  /** What this node knows, for its next life. */
  Partition.SeatsChanged present() {
    return new Partition.SeatsChanged(seats, goal);
  }

  /** Tells what clients can expect of this replica. To be called after each step. */
  void report() {
    boolean isBehind = isBehind();
    if (isBehind != catchesUp) {
      catchesUp = isBehind;
      listener.catchesUp(catchesUp);
    }
    listener.knows(others.readQuorum());
  }

  /** The keyspace was dropped. */
  void end() {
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
  boolean isAtRest() {
    if (!hasSeats || seats.nodes().contains(self)) {
      return others.isComplete()
          && others.areLevel()
          && (!hasSeats || SeatMoves.isOver(seats, goal));
    }
    return state.clock().isEmpty() && others.firstComplete().isPresent();
  }

  /** Whether seats move, or this node forgets, as soon as others have something on disk. */
  boolean waitForDisk() {
    return seats.isKnown()
        && (seats.nodes().contains(self)
            ? !SeatMoves.isOver(seats, goal)
            : !state.clock().isEmpty());
  }

  void askForMoves() {
    if (seats.isKnown()) {
      SeatMoves.next(self, seats, goal, nodes.reachable(), others)
          .ifPresent(next -> orders.move(seats, next));
    }
  }

  /** Whether this node has no seat, and every node with a seat has all that this one has. */
  boolean mayForget() {
    return hasSeats
        && seats.isKnown()
        && !state.clock().isEmpty()
        && !seats.nodes().contains(self)
        && !seats.former().contains(self)
        && others.seatsHaveAll()
        && disk.isIdle();
  }
}
