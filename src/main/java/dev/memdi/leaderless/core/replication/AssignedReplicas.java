package dev.memdi.leaderless.core.replication;

import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a replica has heard from the nodes with a seat since it knows these seats. It counts them in
 * quorums, and finds out what {@link AssignmentMoves} has to know.
 */
public final class AssignedReplicas {
  /** Each node has a replica, and they all count. */
  static final AssignedReplicas EVERYWHERE =
      new AssignedReplicas(
          "",
          PartitionAssignment.UNKNOWN,
          new TargetAssignment(List.of(), Set.of()),
          LeaderlessRules.SOUND,
          0,
          false);

  private final LeaderlessRules rules;
  private final boolean agreed;
  private final long epoch;
  private final boolean here;
  private final boolean wasComplete;
  private final Set<String> others; // with a seat, and not gone for good
  private final Set<String> seats;
  private final int quorum;
  private final Map<String, ReplicaStatus> heard = new TreeMap<>();
  private final Set<String> merged = new TreeSet<>();
  private final Set<String> mergedComplete = new TreeSet<>();
  private DotSet acknowledged = DotSet.NONE; // all that a quorum had, and perhaps more

  /**
   * @param self the name of this node
   * @param completeAt an epoch in which this replica was complete; 0 if it never was
   */
  public AssignedReplicas(
      String self,
      PartitionAssignment seats,
      TargetAssignment goal,
      LeaderlessRules rules,
      long completeAt) {
    this(self, seats, goal, rules, completeAt, true);
  }

  private AssignedReplicas(
      String self,
      PartitionAssignment seats,
      TargetAssignment goal,
      LeaderlessRules rules,
      long completeAt,
      boolean agreed) {
    this.rules = rules;
    this.agreed = agreed;
    this.epoch = seats.epoch();
    this.here = !agreed || seats.nodes().contains(self);
    this.wasComplete =
        here && completeAt > 0 && rules.staysComplete(seats.isSeatedSince(completeAt, self));
    this.seats = new TreeSet<>(seats.nodes());
    this.quorum = seats.nodes().size() / 2 + 1;
    this.others = new TreeSet<>(seats.nodes());
    others.remove(self);
    others.removeIf(goal::isGone);
  }

  /** Whether the cluster decides which nodes have a replica. */
  boolean areAgreed() {
    return agreed;
  }

  long epoch() {
    return epoch;
  }

  /** Whether this node has a seat. */
  public boolean isHere() {
    return here;
  }

  boolean has(String node) {
    return !agreed || seats.contains(node);
  }

  /** Whether this replica counts in quorums. */
  boolean counts(boolean complete) {
    return agreed ? rules.countsInQuorum(here) && (complete || !here) : complete;
  }

  /** The same for another replica. */
  boolean counts(String node, ReplicaStatus heard) {
    return has(node) && (!agreed || rules.countsForSeats(heard.epoch(), epoch));
  }

  /**
   * @param own that of this replica
   */
  void heard(String node, ReplicaStatus now, PartitionState own) {
    if (!others.contains(node)) {
      return;
    }
    heard.put(node, now);
    if (now.epoch() == epoch
        && !now.isFromBefore(own.writer())
        && own.clock().hasAll(now.clock())) {
      merged.add(node);
      if (now.complete() && mergedComplete.add(node)) {
        acknowledged = acknowledged.and(now.clock());
      }
    }
  }

  /**
   * One of any {@code copies - quorum + 1} complete replicas has each write that a quorum has. All
   * seats are enough as well: then nobody has more.
   */
  boolean isComplete() {
    return here
        && (wasComplete
            || merged.containsAll(others)
            || mergedComplete.size() >= seats.size() - quorum + 1);
  }

  /** Whether this replica keeps what a majority had when it knew these seats. */
  boolean isSettled(StoredWrites stored) {
    return agreed
        && isComplete()
        && mergedComplete.size() + 1 >= needed()
        && rules.countsAsSettled(stored.keeps(acknowledged));
  }

  boolean areSettled(StoredWrites stored) {
    long settled =
        heard.values().stream().filter(each -> each.epoch() == epoch && each.settled()).count();
    return rules.maySeatsMove(isSettled(stored) && settled + 1 >= needed());
  }

  /** A majority, or all that are left of one. */
  private int needed() {
    return Math.min(quorum, others.size() + (here ? 1 : 0));
  }

  boolean haveAll(DotSet clock, StoredWrites stored) {
    return rules.mayForget(
        !others.isEmpty()
            && others.stream()
                .allMatch(node ->
                    heard.containsKey(node)
                        && heard.get(node).epoch() >= epoch
                        && stored.keptBy(heard.get(node)).hasAll(clock)));
  }
}
