package dev.memdi.raft.environment;

import dev.memdi.api.Clock;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.RaftSettings;
import dev.memdi.durable.DurableLog;
import dev.memdi.raft.core.Parameters;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.SaveTurns;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.store.capacity.KeyspaceUse;
import dev.memdi.table.layered.ReplicaStores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;

/**
 * The node's services for its replicas: identity, time, randomness, settings and the safety rules.
 *
 * @param keyspace the keyspace of the shard
 * @param agreedVoters the initial voters of the shard, if they are agreed on already
 * @param orderlyStart whether one node bootstraps a new shard and one campaigns at once, while the
 *     others hold back. Without it all compete, which tests use
 * @param memory the memory that the data of all shards of the node takes
 * @param use what the keyspace holds, compared with its quota
 * @param caches the memory that their logs and histories may take
 * @param pace bounds what the node sends for moves
 * @param turns the claims that all replicas of the node have made or heard
 * @param groups lets the node's leaders of the keyspace propose together
 * @param revisions empty if the log of the shard never skips indices
 * @param log stores the logs of replicas, if they outlive the process
 * @param stores those of this replica, if the keyspace has a storage engine; it then has a log too
 */
public record ReplicaEnvironment(
    Peer self,
    Clock clock,
    RandomGenerator random,
    MessageSender sender,
    RaftSettings raft,
    LiveSettings settings,
    Keyspace keyspace,
    Optional<ShardBootstrap.InitialVoters> agreedVoters,
    BootstrapGate gate,
    boolean orderlyStart,
    SafetyRules rules,
    ReplicaListener listener,
    DataMemory memory,
    KeyspaceUse use,
    CacheBudget caches,
    MovePace pace,
    AtomicReference<SaveTurns> turns,
    GroupCommit groups,
    Optional<RevisionClock> revisions,
    Optional<DurableLog.Plugins> log,
    Optional<ReplicaStores> stores,
    ExecListener coordinator,
    UnreadyIndexes unreadyIndexes) {
  /** Chunks of a snapshot that are sent to one follower ahead of its answers. */
  private static final int SNAPSHOT_WINDOW = 4;

  public ClusterSettings cluster() {
    return settings.get().cluster();
  }

  public Parameters parameters() {
    return new Parameters(
        raft.lease().toNanos(),
        raft.clockDrift(),
        raft.leaseReads(),
        raft.suspectAfter().min().toNanos(),
        raft.suspectAfter().max().toNanos(),
        raft.batchBytes(),
        raft.windowBytes(),
        SNAPSHOT_WINDOW,
        raft.caughtUpEntries(),
        settings.keyspace(keyspace).onMajorityLoss() == OnMajorityLoss.CONTINUE,
        log.isEmpty());
  }

  /**
   * The names that the log of a shard's replica may have; a new log gets the first. A rebuilt
   * catalog may have appended a number to the keyspace's name, while the log has kept its own.
   */
  public List<String> logNames(int shard) {
    return logNames(self.id(), keyspace, shard);
  }

  /** Like {@link #logNames(int)}, for any node. */
  public static List<String> logNames(NodeId node, Keyspace keyspace, int shard) {
    List<String> names = new ArrayList<>(List.of(logName(node, keyspace, shard)));
    String name = keyspace.name();
    while (keyspace.isCreated() && name.matches(".+-\\d{4,}")) {
      name = name.substring(0, name.lastIndexOf('-'));
      names.add(logName(node, name, shard));
    }
    return names;
  }

  /** The name of the log of a shard's replica on any node, unless the keyspace was renamed. */
  public static String logName(NodeId node, Keyspace keyspace, int shard) {
    return logName(node, keyspace.name(), shard);
  }

  private static String logName(NodeId node, String keyspace, int shard) {
    return "memdi/%s/%s/%d".formatted(node.name(), keyspace, shard);
  }

  /** A uniformly distributed random time from {@code min} to {@code max}. */
  public Duration between(Duration min, Duration max) {
    long span = Math.max(1, max.minus(min).toNanos());
    return min.plusNanos(random.nextLong(span));
  }
}
