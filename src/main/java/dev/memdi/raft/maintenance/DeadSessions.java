package dev.memdi.raft.maintenance;

import dev.memdi.api.Burst;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.raft.core.RaftCore;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the sessions of dead incarnations, which the shard can close. An incarnation is dead if it
 * was in the cluster and has left, or if its node has a newer one. A node that is only unreachable
 * is still in the view and counts as alive. Every replica keeps track, so that a new leader closes
 * what its predecessor did not.
 */
final class DeadSessions {
  /**
   * An incarnation must be absent for this long to count as dead. Views may arrive out of order,
   * and waiting costs only some memory.
   */
  static final long CERTAIN_NANOS = 10_000_000_000L;

  private final NodeId self;
  private final TreeSet<NodeId> alive = new TreeSet<>();
  private final TreeMap<NodeId, Long> missingSince = new TreeMap<>();
  private List<NodeId> proposed = List.of();
  private long proposedTerm;
  private long proposedIndex;

  DeadSessions(NodeId self) {
    this.self = self;
  }

  void viewChanged(ClusterView view, long now) {
    for (NodeId id : alive) {
      if (view.node(id).isEmpty()) {
        missingSince.putIfAbsent(id, now);
      }
    }
    alive.clear();
    for (ClusterView.Node node : view.nodes()) {
      if (!node.id().equals(self)) {
        alive.add(node.id());
        missingSince.remove(node.id());
      }
    }
  }

  /**
   * The bursts that the leader should propose to close dead sessions, except those already proposed
   * in this term.
   */
  List<Burst> due(RaftCore core, long now) {
    boolean waiting = !proposed.isEmpty() && core.term() == proposedTerm;
    if (waiting && core.commit() < proposedIndex) {
      return List.of();
    }
    if (waiting) {
      proposed.forEach(missingSince::remove);
    }
    List<NodeId> certain = new ArrayList<>();
    missingSince.forEach((id, since) -> {
      if (now - since >= CERTAIN_NANOS) {
        certain.add(id);
      }
    });
    proposed = List.copyOf(certain);
    return certain.stream().map(id -> BurstEncoder.forget(id.incarnation())).toList();
  }

  /** Marks all that was due as written to the leader's log. */
  void proposed(RaftCore core) {
    proposedTerm = core.term();
    proposedIndex = core.log().lastIndex();
  }
}
