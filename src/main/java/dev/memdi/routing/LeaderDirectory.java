package dev.memdi.routing;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Seats;
import dev.memdi.raft.LeaderChange;
import dev.memdi.raft.core.log.Peer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The nodes of the cluster and the leaders of its shards, as this node knows them without asking
 * others. The entries may be stale, so they are only hints. Thread-safe.
 */
public final class LeaderDirectory {
  private final Map<Integer, NodeId> leaders = new ConcurrentHashMap<>();
  private final Primary primary = new Primary();
  private final Set<NodeId> disconnected = ConcurrentHashMap.newKeySet();
  private volatile Map<Integer, Seats> assignments = Map.of();
  private volatile ClusterView view = ClusterView.EMPTY;
  private int firstShard;

  public void viewChanged(ClusterView changed) {
    view = changed;
    disconnected.removeIf(node -> changed.node(node).isEmpty());
    primary.viewChanged(changed);
  }

  /** The catalog's replica assignments, by shard. */
  public void assignmentsChanged(Map<Integer, Seats> changed) {
    assignments = changed;
  }

  /** The connection to a node has closed, so its process has probably ended. */
  public void connectionLost(NodeId node) {
    disconnected.add(node);
  }

  /** A connection also breaks while its node lives. */
  public void connectionOpened(NodeId node) {
    disconnected.remove(node);
  }

  /** Called when this node's replica of a shard learns of a change. */
  public synchronized void leaderChanged(LeaderChange change) {
    leaders.compute(change.shard(), (_, _) -> change.leader().map(Peer::id).orElse(null));
    if (change.shard() == firstShard) {
      firstShardIs(firstShard);
    }
  }

  /**
   * Names the first serving shard of the default keyspace, whose leader stands in for the primary.
   */
  public synchronized void firstShardIs(int shard) {
    firstShard = shard;
    leader(shard).ifPresent(id -> primary.firstShardIsLedBy(id.name()));
  }

  /** The shards of that keyspace were dropped. */
  public void forget(Keyspace keyspace) {
    leaders.keySet().removeIf(keyspace::holds);
  }

  /**
   * The leader of a shard as this node's replica knows it; empty without a replica here. The
   * incarnation may be an earlier one of that node, so compare names.
   */
  public Optional<NodeId> leader(int shard) {
    return Optional.ofNullable(leaders.get(shard));
  }

  /**
   * The node to which node {@code self} should send the clients of a shard. Without a replica, it
   * is the one that should lead, which knows the real leader. The assignment outlasts that node's
   * failure, so any sign of one excludes it.
   */
  public Optional<NodeId> probableLeader(int shard, String self) {
    Optional<NodeId> known = leader(shard);
    if (known.isPresent()) {
      return known;
    }
    ClusterView now = view;
    return Optional.ofNullable(assignments.get(shard))
        .filter(seats -> !seats.nodes().contains(self))
        .flatMap(seats -> now.named(seats.lead()))
        .map(ClusterView.Node::id)
        .filter(this::seemsAlive);
  }

  /** Whether there is no sign that a node has failed or is leaving. */
  public boolean seemsAlive(NodeId node) {
    return view.answers(node) && !disconnected.contains(node);
  }

  /** Whether the catalog assigns a replica of a shard to the node with that name. */
  public boolean isAssigned(int shard, String name) {
    Seats seats = assignments.get(shard);
    return seats != null && seats.nodes().contains(name);
  }

  /** The node that clients should use. */
  public Primary primary() {
    return primary;
  }

  public ClusterView view() {
    return view;
  }
}
