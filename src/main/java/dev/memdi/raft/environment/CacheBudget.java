package dev.memdi.raft.environment;

import dev.memdi.config.Limits;
import dev.memdi.config.RaftSettings;
import java.util.HashSet;
import java.util.Set;

/**
 * Divides the memory that a node has for logs and histories among the replicas that it holds. So
 * what all of them keep is bounded, whatever their number. Thread-safe.
 */
public final class CacheBudget {
  /**
   * The memory that each replica may use.
   *
   * @param log sizes of its log on disk and in memory
   * @param historyBytes size of its history for watches
   */
  public record Share(RaftSettings.Snapshot log, long historyBytes) {}

  private final Limits limits;
  private final RaftSettings raft;
  private final long historyBytes;
  private final Set<Integer> shards = new HashSet<>();
  private volatile Share share;

  /**
   * @param raft the settings of a log that has all memory to itself
   * @param historyBytes the size of a history that has all memory to itself
   */
  public CacheBudget(Limits limits, RaftSettings raft, long historyBytes) {
    this.limits = limits;
    this.raft = raft;
    this.historyBytes = historyBytes;
    this.share = share(1);
  }

  /** The size of a history that has all memory to itself. */
  public long historyBytes() {
    return historyBytes;
  }

  public Share share() {
    return share;
  }

  /** The node holds data of that shard from now on. */
  public synchronized void started(int shard) {
    shards.add(shard);
    share = share(shards.size());
  }

  /** The node no longer has data of that shard in memory. */
  public synchronized void stopped(int shard) {
    shards.remove(shard);
    share = share(Math.max(1, shards.size()));
  }

  private Share share(int replicas) {
    return new Share(
        raft.within(limits, replicas).snapshot(), limits.beside(historyBytes, replicas, 8));
  }
}
