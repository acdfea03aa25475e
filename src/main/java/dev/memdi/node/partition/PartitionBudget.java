package dev.memdi.node.partition;

import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.config.Settings;
import dev.memdi.raft.storage.Flusher;
import java.util.function.Supplier;

/**
 * Divides the memory that a node has beside its data among its leaderless keyspaces. Half is for
 * those in the configuration, and half for created ones. Each half is divided equally, so the
 * shares of created keyspaces change when one is created or dropped.
 */
final class PartitionBudget {
  /** Up to this many created keyspaces, a new one does not shrink the shares of the others. */
  private static final int RESERVED = 4;

  /** Smaller deltas would cost more in snapshots than they save. */
  private static final long MIN_DELTA = 128 << 10;

  /**
   * The memory that each partition of a keyspace may use.
   *
   * @param recentBytes for the writes that a node may miss before it needs a full sync
   * @param historyBytes for watches
   * @param logBytes the log on disk, which a restart reads into memory
   * @param deltaBytes the size of the delta at which it is flushed to a storage engine
   */
  record Share(long recentBytes, long historyBytes, long logBytes, long deltaBytes) {}

  private final Settings settings;
  private final Share ofConfigured;
  private int created;
  private volatile Share ofCreated;

  PartitionBudget(Settings settings) {
    this.settings = settings;
    this.ofConfigured = half(Math.max(1, settings.cluster().leaderless().size()));
    this.ofCreated = half(RESERVED);
  }

  /** Returns the share that the keyspace has at the moment. Any thread may ask for it. */
  Supplier<Share> start(LeaderlessKeyspace keyspace) {
    if (!keyspace.isCreated()) {
      return () -> ofConfigured;
    }
    change(1);
    return () -> ofCreated;
  }

  /** A created keyspace was dropped, and its partitions have ended. */
  void ended() {
    change(-1);
  }

  private void change(int by) {
    created += by;
    ofCreated = half(Math.max(RESERVED, created));
  }

  /** The share of one of these keyspaces, which have half of all. */
  private Share half(int keyspaces) {
    int partitions = 2 * keyspaces * LeaderlessKeyspace.PARTITIONS;
    long delta = Flusher.limit(settings.raft().snapshot());
    return new Share(
        settings.limits().beside(settings.raft().snapshot().memoryLogBytes(), partitions, 8),
        settings.limits().beside(settings.store().historyBytes(), partitions, 8),
        settings.raft().within(settings.limits(), partitions).snapshot().logBytes(),
        Math.clamp(MIN_DELTA, settings.limits().beside(delta, partitions, 4), delta));
  }
}
