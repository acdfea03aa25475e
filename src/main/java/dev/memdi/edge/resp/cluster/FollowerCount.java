package dev.memdi.edge.resp.cluster;

import dev.memdi.api.Ack;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Status;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the followers that have all writes from before the first update. A follower of a busy
 * shard always lags, so it is compared with the leader's log of that moment.
 */
public final class FollowerCount {
  /** The term comes first, since a deposed leader knows nothing of its successor's writes. */
  private static final Comparator<Status.Replica> BEST_INFORMED =
      Comparator.comparingLong(Status.Replica::term)
          .thenComparing(replica -> replica.role() == Status.Role.LEADER);

  /**
   * A leader's log since its first report.
   *
   * @param added at least this many entries follow {@code first}. The indices can't show it, since
   *     an entry may skip some
   */
  private record LeaderLog(long term, long first, long last, long added) {}

  private final Keyspace keyspace;
  private final Ack ack;
  private final boolean onDisk;
  private final Map<Integer, LeaderLog> logs = new HashMap<>();
  private final Map<Integer, Long> counts = new HashMap<>();

  /**
   * @param ack what the writes have waited for
   * @param onDisk whether only acknowledged entries count: a committed one may still wait for its
   *     fsync
   */
  public FollowerCount(Keyspace keyspace, Ack ack, boolean onDisk) {
    this.keyspace = keyspace;
    this.ack = ack;
    this.onDisk = onDisk;
  }

  /** This count, or a new one if a resharding has copied the writes into other shards. */
  public FollowerCount in(Keyspace current) {
    return current.first() == keyspace.first() ? this : new FollowerCount(current, ack, onDisk);
  }

  /** Returns the count of the shard that has the fewest. */
  long update(List<Status.Node> nodes) {
    Map<Integer, Map<String, Status.Replica>> shards = new HashMap<>();
    for (Status.Node node : nodes) {
      for (Status.Replica replica : node.replicas()) {
        shards
            .computeIfAbsent(replica.shard(), _ -> new HashMap<>())
            .put(node.id().name(), replica);
      }
    }
    long min = Long.MAX_VALUE;
    for (int shard = keyspace.first(); shard < keyspace.end(); shard++) {
      Map<String, Status.Replica> byNode = shards.getOrDefault(shard, Map.of());
      long now =
          byNode.values().stream().max(BEST_INFORMED).map(best -> count(best, byNode)).orElse(0L);
      min = Math.min(min, counts.merge(shard, now, Math::max));
    }
    return min;
  }

  private long count(Status.Replica best, Map<String, Status.Replica> byNode) {
    long voters = best.peers().stream().filter(Status.Peer::voter).count();
    long byAck = ack == Ack.LEADER ? 0 : voters / 2;
    if (best.role() != Status.Role.LEADER) {
      return byAck;
    }
    long last = best.lastIndex();
    LeaderLog log = logs.get(best.shard());
    if (log == null || log.term() != best.term()) {
      log = new LeaderLog(best.term(), last, last, 0);
    } else if (last > log.last()) {
      log = new LeaderLog(log.term(), log.first(), last, log.added() + 1);
    }
    logs.put(best.shard(), log);
    long holders = 0;
    for (Status.Peer peer : best.peers()) {
      Status.Replica own = byNode.get(peer.node().name());
      if (own != null
          && own.role() != Status.Role.LEADER
          && (peer.lag().orElse(Long.MAX_VALUE) <= log.added()
              || (!onDisk && own.term() == log.term() && own.commitIndex() >= log.first()))) {
        holders++;
      }
    }
    return Math.max(byAck, holders);
  }
}
