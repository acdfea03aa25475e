package dev.memdi.raft.environment;

import dev.memdi.config.Limits;
import dev.memdi.config.RaftSettings;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Divides the memory that a node has for logs and histories among the replicas that it holds. So
 * what all of them keep is bounded, whatever their number. Thread-safe.
 */
public final class CacheBudget {
  /**
   * The memory that each replica may use.
   *
   * @param log sizes of its log on disk and in memory
   * @param engineLog those with a storage engine, where the size on disk also bounds the delta
   * @param historyBytes size of its history for watches
   * @param readerBytes size to which a leader's log in memory may grow for an archiver that lags
   */
  public record Share(
      RaftSettings.Snapshot log,
      RaftSettings.Snapshot engineLog,
      long historyBytes,
      long readerBytes) {}

  /** Smaller deltas would cost more in snapshots than they save. */
  private static final long MIN_DELTA = 256 << 10;

  private static final int NO_SHARD = -1;

  private final Limits limits;
  private final RaftSettings raft;
  private final long historyBytes;
  private final Set<Integer> shards = new HashSet<>();
  private final Set<Integer> retaining = ConcurrentHashMap.newKeySet();
  private final AtomicInteger turn = new AtomicInteger(NO_SHARD);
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
    retaining.remove(shard);
    endTurn(shard);
    share = share(Math.max(1, shards.size()));
  }

  /** Records whether the leader of that shard keeps more than its share for members that lag. */
  public void retains(int shard, boolean does) {
    var _ = does ? retaining.add(shard) : retaining.remove(shard);
  }

  /** What each such leader may keep. */
  public long retainedBytes() {
    return limits.beside(Long.MAX_VALUE, Math.max(1, retaining.size()), 4);
  }

  /** Whether that shard is now the one whose snapshot goes first. */
  public boolean takeTurn(int shard) {
    return turn.compareAndSet(NO_SHARD, shard) || turn.get() == shard;
  }

  public boolean isTurnOfAnother(int shard) {
    int holder = turn.get();
    return holder != NO_SHARD && holder != shard;
  }

  public void endTurn(int shard) {
    if (turn.get() == shard) {
      turn.set(NO_SHARD);
    }
  }

  private Share share(int replicas) {
    RaftSettings.Snapshot log = raft.within(limits, replicas).snapshot();
    long delta = Math.max(MIN_DELTA, limits.beside(log.logBytes(), replicas, 4));
    return new Share(
        log,
        new RaftSettings.Snapshot(
            Math.min(delta, log.logBytes()),
            log.memoryLogBytes(),
            log.logEntries(),
            log.chunkBytes()),
        limits.beside(historyBytes, replicas, 8),
        limits.beside(4 * raft.snapshot().memoryLogBytes(), replicas, 8));
  }
}
