package dev.memdi.routing;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.raft.LeaderChange;
import dev.memdi.raft.core.log.Peer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The nodes of the cluster and the leaders of its shards, as this node knows them without asking
 * others. The entries may be stale, so they are only hints. Thread-safe.
 */
public final class LeaderDirectory {
  private final AtomicReferenceArray<Optional<NodeId>> leaders;

  /** The leaders of shards that were created at run time. */
  private final Map<Integer, NodeId> others = new ConcurrentHashMap<>();

  private final Primary primary = new Primary();
  private volatile ClusterView view = ClusterView.EMPTY;

  /** Starts without leaders. The first {@code shards} shards are configured and never dropped. */
  public LeaderDirectory(int shards) {
    this.leaders = new AtomicReferenceArray<>(shards);
    for (int shard = 0; shard < shards; shard++) {
      leaders.set(shard, Optional.empty());
    }
  }

  public void viewChanged(ClusterView changed) {
    view = changed;
    primary.viewChanged(changed);
  }

  /** Called when this node's replica of a shard learns of a change. */
  public void leaderChanged(LeaderChange change) {
    Optional<NodeId> leader = change.leader().map(Peer::id);
    if (change.shard() == 0) {
      leader.ifPresent(id -> primary.firstShardIsLedBy(id.name()));
    }
    if (change.shard() < leaders.length()) {
      leaders.set(change.shard(), leader);
    } else if (leader.isPresent()) {
      others.put(change.shard(), leader.get());
    } else {
      others.remove(change.shard());
    }
  }

  /**
   * The leader of a shard as this node's replica knows it; empty without a replica here. The
   * incarnation may be an earlier one of that node, so compare names.
   */
  public Optional<NodeId> leader(int shard) {
    return shard < leaders.length() ? leaders.get(shard) : Optional.ofNullable(others.get(shard));
  }

  /** The node that clients should use. */
  public Primary primary() {
    return primary;
  }

  public ClusterView view() {
    return view;
  }
}
