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
 * Tracks the statuses of the assigned nodes during one epoch of the replica assignment. It decides
 * which replicas count in quorums, and whether {@link AssignmentMoves} may take the next step.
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
  private final Set<String> others; // assigned, and not removed
  private final Set<String> nodes;
  private final int quorum;
  private final Map<String, ReplicaStatus> onStatus = new TreeMap<>();
  private final Set<String> merged = new TreeSet<>();
  private final Set<String> mergedComplete = new TreeSet<>();
  private DotSet acknowledged = DotSet.NONE; // all that a quorum had, and perhaps more

  /**
   * @param self the name of this node
   * @param completeAt an epoch in which this replica was complete; 0 if it never was
   */
  public AssignedReplicas(
      String self,
      PartitionAssignment assignment,
      TargetAssignment target,
      LeaderlessRules rules,
      long completeAt) {
    this(self, assignment, target, rules, completeAt, true);
  }

  private AssignedReplicas(
      String self,
      PartitionAssignment assignment,
      TargetAssignment target,
      LeaderlessRules rules,
      long completeAt,
      boolean agreed) {
    this.rules = rules;
    this.agreed = agreed;
    this.epoch = assignment.epoch();
    this.here = !agreed || assignment.nodes().contains(self);
    this.wasComplete =
        here && completeAt > 0 && rules.staysComplete(assignment.isAssignedSince(completeAt, self));
    this.nodes = new TreeSet<>(assignment.nodes());
    this.quorum = assignment.nodes().size() / 2 + 1;
    this.others = new TreeSet<>(assignment.nodes());
    others.remove(self);
    others.removeIf(target::isGone);
  }

  /** Whether the cluster decides which nodes have a replica. */
  boolean areAgreed() {
    return agreed;
  }

  long epoch() {
    return epoch;
  }

  /** Whether this node is assigned. */
  public boolean includesSelf() {
    return here;
  }

  boolean has(String node) {
    return !agreed || nodes.contains(node);
  }

  /** Whether this replica counts in quorums. */
  boolean counts(boolean complete) {
    return agreed ? rules.countsInQuorum(here) && (complete || !here) : complete;
  }

  /** Whether another replica counts in quorums. */
  boolean counts(String node, ReplicaStatus status) {
    return has(node) && (!agreed || rules.countsForEpoch(status.epoch(), epoch));
  }

  /**
   * @param own that of this replica
   */
  void onStatus(String node, ReplicaStatus now, PartitionState own) {
    if (!others.contains(node)) {
      return;
    }
    onStatus.put(node, now);
    if (now.epoch() == epoch
        && !now.isFromBefore(own.writer())
        && own.versionVector().containsAll(now.versionVector())) {
      merged.add(node);
      if (now.complete() && mergedComplete.add(node)) {
        acknowledged = acknowledged.union(now.versionVector());
      }
    }
  }

  /**
   * One of any {@code replicas - quorum + 1} complete replicas has each write that a quorum has.
   * Catching up with all assigned nodes is enough too: no other node has more.
   */
  boolean isComplete() {
    return here
        && (wasComplete
            || merged.containsAll(others)
            || mergedComplete.size() >= nodes.size() - quorum + 1);
  }

  /** Whether this replica has stored what a majority had in this epoch. */
  boolean isSettled(StoredWrites stored) {
    return agreed
        && isComplete()
        && mergedComplete.size() + 1 >= needed()
        && rules.countsAsSettled(stored.keeps(acknowledged));
  }

  boolean areSettled(StoredWrites stored) {
    long settled =
        onStatus.values().stream().filter(each -> each.epoch() == epoch && each.settled()).count();
    return rules.mayAssignmentChange(isSettled(stored) && settled + 1 >= needed());
  }

  /** A majority, or all that are left of one. */
  private int needed() {
    return Math.min(quorum, others.size() + (here ? 1 : 0));
  }

  boolean haveAll(DotSet vector, StoredWrites stored) {
    return rules.mayForget(
        !others.isEmpty()
            && others.stream()
                .allMatch(node ->
                    onStatus.containsKey(node)
                        && onStatus.get(node).epoch() >= epoch
                        && stored.keptBy(onStatus.get(node)).containsAll(vector)));
  }
}
