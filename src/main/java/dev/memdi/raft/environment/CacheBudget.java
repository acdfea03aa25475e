package dev.memdi.raft.environment;

import dev.memdi.config.Limits;
import dev.memdi.config.RaftSettings;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import java.util.HashMap;
import java.util.Map;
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
   * @param extraLogs how many more logs on disk the large tables of this node count as
   */
  public record Share(
      RaftSettings.Snapshot log,
      RaftSettings.Snapshot engineLog,
      long historyBytes,
      long readerBytes,
      int extraLogs) {
    /** The share while the node is short of memory. A log keeps at least {@code minLogBytes}. */
    public Share yielding(long minLogBytes) {
      long inMemory =
          Math.min(log.memoryLogBytes(), Math.max(minLogBytes, log.memoryLogBytes() / 2));
      var shorter =
          new RaftSettings.Snapshot(log.logBytes(), inMemory, log.logEntries(), log.chunkBytes());
      return new Share(shorter, engineLog, historyBytes / 4, readerBytes / 2, extraLogs);
    }
  }

  /** Smaller deltas would cost more in snapshots than they save. */
  private static final long MIN_DELTA = 256 << 10;

  /** The default size of histories and of logs in memory. A smaller one was set to save memory. */
  private static final long USUAL_BYTES = 16 << 20;

  private static final int NO_SHARD = -1;

  private final MemoryAccount account;
  private final Limits limits;
  private final RaftSettings raft;
  private final long historyBytes;
  private final Map<Integer, Integer> shards = new HashMap<>(); // with the scales of their logs
  private final Set<Integer> retaining = ConcurrentHashMap.newKeySet();
  private final AtomicInteger turn = new AtomicInteger(NO_SHARD);
  private volatile Share share;

  /**
   * @param raft the settings of a log that has all memory to itself
   * @param historyBytes the size of a history that has all memory to itself
   */
  public CacheBudget(Limits limits, RaftSettings raft, long historyBytes, MemoryAccount account) {
    this.account = account;
    this.limits = limits;
    this.raft = raft;
    this.historyBytes = historyBytes;
    this.share = share(1, 1);
  }

  public MemoryAccount account() {
    return account;
  }

  /** The size of a history that has all memory to itself. */
  public long historyBytes() {
    return historyBytes;
  }

  /** The share of a replica with a small table. It is a new object after each change. */
  public Share share() {
    return share;
  }

  /** The node holds data of that shard from now on. */
  public synchronized void started(int shard) {
    scaled(shard, 1);
  }

  /** The shard's log on disk counts as that many logs from now on. */
  synchronized void scaled(int shard, int scale) {
    shards.put(shard, scale);
    share = share(1, 1);
  }

  /** The node no longer has data of that shard in memory. */
  public synchronized void stopped(int shard) {
    shards.remove(shard);
    retains(shard, false);
    endTurn(shard);
    share = share(1, 1);
  }

  /** Records whether the leader of that shard keeps more than its share for members that lag. */
  public synchronized void retains(int shard, boolean does) {
    var _ = does ? retaining.add(shard) : retaining.remove(shard);
    account.pinLogs(!retaining.isEmpty());
  }

  /** What each such leader may keep. */
  public long retainedBytes() {
    int leaders = Math.max(1, retaining.size());
    return limits.beside(account.child(Use.LOGS).limit() / leaders, leaders, 4);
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

  /** The share of a replica: see {@link ReplicaBudget} for both factors. */
  synchronized Share share(int scale, int weight) {
    int replicas = Math.max(1, shards.size());
    int logs = Math.max(1, shards.values().stream().mapToInt(Integer::intValue).sum());
    RaftSettings.Snapshot log = raft.within(limits, replicas).snapshot();
    long onDisk = raft.within(limits, logs).snapshot().logBytes();
    long inMemory = raft.snapshot().memoryLogBytes();
    long scaledInMemory = times(inMemory, Math.max(1, scale / 2)); // heap costs more than disk
    long delta = Math.max(MIN_DELTA, limits.beside(onDisk, logs, 4));
    return new Share(
        new RaftSettings.Snapshot(
            times(onDisk, scale),
            Math.max(log.memoryLogBytes(), limits.beside(scaledInMemory, replicas, 8)),
            times(log.logEntries(), scale),
            log.chunkBytes()),
        new RaftSettings.Snapshot(
            Math.min(delta, onDisk), log.memoryLogBytes(), log.logEntries(), log.chunkBytes()),
        limits.beside(weighted(historyBytes, weight), replicas, 8),
        limits.beside(times(weighted(inMemory, weight), 4), replicas, 8),
        logs - replicas);
  }

  private static long weighted(long configured, int weight) {
    return configured < USUAL_BYTES ? configured : times(configured, weight);
  }

  private static long times(long limit, int factor) {
    return Math.min(limit, Long.MAX_VALUE / factor) * factor;
  }
}
