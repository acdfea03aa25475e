package dev.memdi.leaderless.core.replication;

import dev.memdi.leaderless.core.Incarnations;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the statuses of the other replicas. From these follow the size of a quorum, the holders of
 * a write, whether this replica is complete, and what anti-entropy must resend.
 */
public final class OtherReplicas {
  private final PartitionState state;
  private final MissingWrites missing;
  private final ReplicaCount counted;
  private final StableWrites stable = new StableWrites();
  private final Map<String, ReplicaStatus> others = new TreeMap<>();
  private final Map<String, DotSet> left = new TreeMap<>(); // what nodes had that may come back
  private final Set<Long> met = new TreeSet<>(); // the writers that any replica has reported
  private Incarnations incarnations = Incarnations.UNKNOWN;
  private List<String> nodes = List.of();
  private Set<String> reachable = new TreeSet<>();
  private int replicaCount = Integer.MAX_VALUE;
  private int highestCount = Integer.MAX_VALUE; // the highest that any reachable replica reports
  private List<Long> writers = List.of(); // of the others
  private boolean complete;
  private boolean metIncomplete;
  private boolean areAll; // no further node is away with data
  private AssignedReplicas assigned = AssignedReplicas.EVERYWHERE;
  private final StoredWrites stored;
  private Optional<ReadQuorum> readQuorum = Optional.empty(); // until something changes

  /**
   * @param before how many replicas it counted before it restarted; 0 if that is unknown
   */
  public OtherReplicas(PartitionState state, boolean complete, int before, StoredWrites stored) {
    this.state = state;
    this.counted = new ReplicaCount(state, state.rules().replicasBeforeRestart(before));
    this.missing = new MissingWrites(state);
    this.complete = complete;
    this.stored = stored;
    met.add(state.writer());
  }

  /** Starts a new epoch of the replica assignment. Call it before {@link #changed}. */
  public void assignmentChanged(AssignedReplicas now) {
    assigned = now;
    complete = now.isComplete();
  }

  /**
   * @param nodes the names of the other nodes
   * @param reachable those of them that answer
   * @param replicaCount how many replicas there should be, with this one
   * @param areAll whether it is certain that no further node is away with data
   */
  public void changed(List<String> nodes, Set<String> reachable, int replicaCount, boolean areAll) {
    this.nodes = List.copyOf(nodes);
    this.reachable = new TreeSet<>(reachable);
    this.areAll = areAll;
    counted.changed(replicaCount, areAll);
    this.replicaCount = assigned.areAgreed() ? replicaCount : counted.get();
    noteWhoLeft();
    others.keySet().retainAll(nodes);
    count();
    review();
  }

  /** A node that stops in order leaves the cluster, and may come back with what it had. */
  private void noteWhoLeft() {
    left.keySet().removeAll(nodes);
    others.forEach((node, status) -> {
      if (!nodes.contains(node) && !assigned.areAgreed()) {
        left.put(node, status.versionVector());
      }
    });
  }

  /** Updates the processes that are in the cluster. Call it before {@link #changed}. */
  public void changed(Incarnations now) {
    incarnations = now;
  }

  /**
   * Whether this replica has caught up: it has every write that a quorum had when it started. Until
   * then, it counts in no quorum and forwards reads.
   */
  public boolean isComplete() {
    return complete;
  }

  /** Computes {@link #isComplete} again: the last merge may have brought the last missing write. */
  public boolean checkComplete() {
    review();
    return complete;
  }

  /**
   * Whether other replicas have kept every acknowledged write that this one has lost. A replica
   * that has lost its data too reports that before it becomes complete again.
   */
  public boolean othersKeptAll() {
    return !metIncomplete && (complete || !isAssigned()) && firstComplete().isPresent();
  }

  /** The first node that can be reached and has a complete replica. */
  public Optional<String> firstComplete() {
    return complete().stream().findFirst();
  }

  /**
   * One of any {@code replicaCount - quorum + 1} complete replicas has each write that a quorum
   * has. They also know of this replica by then, so later quorums count it. Catching up with all
   * replicas is enough too. A node that has met no other one can't decide.
   */
  private void review() {
    if (assigned.areAgreed()) {
      others.forEach((node, other) -> assigned.onStatus(node, other, state));
      complete = assigned.isComplete();
      return;
    }
    if (counted.review(nodes, complete)) {
      replicaCount = counted.get();
      count();
    }
    if (complete) {
      return;
    }
    int merged = 0;
    int mergedComplete = 0;
    for (String node : nodes) {
      ReplicaStatus other = others.get(node);
      if (other != null
          && !other.isFromBefore(state.writer())
          && state.versionVector().containsAll(other.versionVector())) {
        merged++;
        mergedComplete += other.complete() && other.replicaCount() >= replicaCount ? 1 : 0;
      }
    }
    boolean all = merged == nodes.size() && (merged > 0 || replicaCount == 1);
    complete = all || mergedComplete >= highestCount - majority(highestCount) + 1;
  }

  private static int majority(int replicas) {
    return replicas / 2 + 1;
  }

  /** The number of replicas. When nodes join, some replicas learn that earlier than others. */
  public int replicaCount() {
    return assigned.areAgreed() ? replicaCount : highestCount;
  }

  /** The number for the log, so that it holds after a restart. */
  public int counted() {
    return assigned.areAgreed() ? 0 : counted.get();
  }

  private void count() {
    highestCount =
        others.entrySet().stream()
            .filter(other -> reachable.contains(other.getKey()))
            .mapToInt(other -> other.getValue().replicaCount())
            .reduce(replicaCount, Math::max);
    writers = others.values().stream().map(ReplicaStatus::writer).toList();
    readQuorum = Optional.empty();
  }

  /** More than half of all replicas: any two quorums have one in common. */
  public int quorum() {
    return majority(replicaCount());
  }

  /** The replicas that a quorum read can ask. */
  public ReadQuorum readQuorum() {
    if (readQuorum.isEmpty() || readQuorum.get().complete() != complete) {
      readQuorum =
          Optional.of(new ReadQuorum(complete, assigned.epoch(), replicaCount(), complete()));
    }
    return readQuorum.get();
  }

  /** The status that this replica reports to the others. */
  public ReplicaStatus ownStatus() {
    return new ReplicaStatus(
        state.writer(),
        stored.acknowledged(state.versionVector()),
        state.openHash(),
        complete,
        replicaCount,
        assigned.epoch(),
        assigned.isSettled(stored),
        stored.onDisk(),
        stored.isAwaited(),
        writers);
  }

  /** The complete replicas that can be reached, without this one. */
  public List<String> complete() {
    return nodes.stream()
        .filter(node -> reachable.contains(node) && assigned.has(node))
        .filter(node -> others.containsKey(node) && others.get(node).complete())
        .toList();
  }

  /** Notes the status of another replica. */
  public void onStatus(String node, ReplicaStatus status) {
    metIncomplete |= !status.complete() && (assigned.has(node) || assigned.epoch() == 0);
    if (!isLate(node, status)) {
      counted.onStatus(node, status);
      if (!status.isOfSameReplica(others.put(node, status))) {
        met.add(status.writer());
        met.addAll(status.others());
        count();
      }
    }
    forgetWhatAllHave();
    review();
  }

  /** Whether the replica of that writer has existed together with this one, or with its peers. */
  public boolean hasMet(long writer) {
    return met.contains(writer);
  }

  private boolean isLate(String node, ReplicaStatus status) {
    ReplicaStatus known = others.get(node);
    if (known == null || known.writer() != status.writer()) {
      return incarnations.isSuperseded(
          node, status.writer(), Optional.ofNullable(known).map(ReplicaStatus::writer));
    }
    return status.epoch() < known.epoch()
        || !status.versionVector().containsAll(known.versionVector()); // they only grow
  }

  /** After local writes, a partition with a single replica can drop their metadata at once. */
  public void wrote() {
    if (replicaCount == 1 && nodes.isEmpty() && assigned.includesSelf()) {
      state.heldByAll(alsoByAbsent(state.versionVector()), DotSet.NONE, state.versionVector());
    }
  }

  /** Drops the metadata of writes that every replica has. Call it after a status or an fsync. */
  public void forgetWhatAllHave() {
    if (nodes.isEmpty()) {
      return; // the nodes are not known yet
    }
    DotSet common = common();
    DotSet needless = common;
    for (DotSet vector : left.values()) {
      needless = needless.intersect(vector);
    }
    state.heldByAll(alsoByAbsent(common), known(), needless);
  }

  /**
   * A node that is away with its disk may have incremented its counter entry. That entry still
   * includes what others have cancelled since. So they keep the cancellation until the node is back
   * or removed.
   */
  private DotSet alsoByAbsent(DotSet heldByPresent) {
    return areAll ? heldByPresent : DotSet.NONE;
  }

  /** The writes that every replica has. */
  private DotSet common() {
    DotSet common = stored.acknowledged(state.versionVector());
    for (String node : nodes) {
      ReplicaStatus other = others.get(node);
      common = other == null ? DotSet.NONE : common.intersect(other.versionVector());
    }
    return common;
  }

  /** The writes that any other replica has. */
  private DotSet known() {
    DotSet known = DotSet.NONE;
    for (String node : nodes) {
      ReplicaStatus other = others.get(node);
      known = other == null ? known : known.union(other.versionVector());
    }
    return known;
  }

  /** See {@link StableWrites}. */
  public DotSet stable() {
    if (areAll) {
      stable.advance(common(), known(), state.versionVector());
    }
    return stable.get();
  }

  /**
   * How many replicas have all of these writes. Incomplete replicas don't count: nodes that have
   * just joined must not form a quorum of their own.
   *
   * @param disk whether only those count that have them on disk
   */
  public int holders(DotSet writes, boolean disk) {
    DotSet taken = disk ? stored.onDisk() : stored.acknowledged(state.versionVector());
    int holders = assigned.counts(complete) && taken.containsAll(writes) ? 1 : 0;
    for (String node : nodes) {
      ReplicaStatus other = others.get(node);
      if (other != null
          && other.complete()
          && counts(node, other)
          && (disk ? other.onDisk() : other.versionVector()).containsAll(writes)) {
        holders++;
      }
    }
    return holders;
  }

  /** The writes that no other replica has reported. */
  public DotSet heldOnlyHere() {
    return others.values().stream()
        .map(ReplicaStatus::versionVector)
        .reduce(state.versionVector(), DotSet::without);
  }

  /** Whether an answer of that replica counts in quorums. */
  public boolean counts(String node, ReplicaStatus status) {
    return assigned.counts(node, status);
  }

  /** How many of these replicas, and this one, are in a quorum. */
  public int countWithThis(Set<String> answered) {
    return (int) answered.stream().filter(assigned::has).count() + (assigned.counts(true) ? 1 : 0);
  }

  /** Whether every assigned node has all writes of this replica, which completes a handoff. */
  public boolean assignedHaveAll() {
    return assigned.haveAll(state.versionVector(), stored);
  }

  /** Whether this replica counts in quorums once it is complete. */
  public boolean isAssigned() {
    return assigned.includesSelf();
  }

  /** See {@link AssignmentMoves}. */
  public boolean isAssignmentSettled() {
    return !assigned.areAgreed() || assigned.areSettled(stored);
  }

  /** Whether another replica has reported exactly the state of this one. */
  public boolean isInSync(String node) {
    ReplicaStatus other = others.get(node);
    return other != null
        && other.versionVector().equals(state.versionVector())
        && other.openHash() == state.openHash()
        && !stored.mayComeFrom(other, state.versionVector());
  }

  /** Whether every replica that can be reached has the same writes as this one. */
  public boolean areInSync() {
    return nodes.stream().filter(reachable::contains).allMatch(this::isInSync);
  }

  /**
   * Decides on one round of anti-entropy for a node. Writes that were just sent get until the next
   * round to arrive.
   */
  public Optional<Repair> repair(String node, int limit) {
    return reachable.contains(node)
        ? missing.repair(node, others, reachable, isInSync(node), limit)
        : Optional.empty();
  }

  /**
   * The next piece of missing writes for a replica, once its status acknowledges the previous one.
   */
  public Optional<Put> next(String node, int limit) {
    return Optional.ofNullable(others.get(node)).flatMap(to -> missing.next(node, to, limit));
  }
}
