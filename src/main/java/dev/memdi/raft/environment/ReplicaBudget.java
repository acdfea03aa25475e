package dev.memdi.raft.environment;

import dev.memdi.api.Keyspaces;

/**
 * One replica's part of the {@link CacheBudget}. The settings suit one of eight small shards, so
 * two factors adapt them:
 *
 * <ul>
 *   <li>The <em>scale</em> grows with the table, and multiplies the limits of the logs. So
 *       snapshots cost a constant share of the writes.
 *   <li>The <em>weight</em> is the number of eighths of its keyspace that the shard holds. It gets
 *       that part of the writes, so it keeps as many more of them for watches and archivers.
 * </ul>
 */
public final class ReplicaBudget {
  private static final long TABLE_BYTES_PER_SCALE = 128 << 20;
  private static final int USUAL_SHARDS = 8;

  /** A follower queues at most 16 chunks, which are four windows. */
  private static final int MAX_SNAPSHOT_WINDOWS = 4;

  /** A snapshot with fewer chunks arrives quickly enough with one window. */
  private static final int MANY_CHUNKS = 256;

  /** More windows of larger chunks would take too much heap. */
  private static final long SMALL_CHUNK_BYTES = 1 << 20;

  private final CacheBudget caches;
  private final int shard;
  private final int weight;
  private final boolean onDisk;
  private int scale = 1;
  private CacheBudget.Share basis; // the node's, when the share was computed
  private CacheBudget.Share share;

  /** Registers a replica whose keyspace has that many {@code shards}. */
  public ReplicaBudget(CacheBudget caches, int shard, int shards, boolean onDisk) {
    this.caches = caches;
    this.shard = shard;
    this.onDisk = onDisk;
    this.weight = shard < Keyspaces.SYSTEM_SHARD ? Math.max(1, USUAL_SHARDS / shards) : 1;
    caches.started(shard);
    this.basis = caches.share();
    this.share = caches.share(scale, weight);
  }

  /** The limits while the table takes that much heap. */
  @SuppressWarnings("ReferenceEquality") // each step of a replica asks, so the check must be cheap
  public CacheBudget.Share share(long tableBytes) {
    int next = Math.clamp(tableBytes / TABLE_BYTES_PER_SCALE, 1, Integer.MAX_VALUE);
    if (next != scale && onDisk) {
      caches.scaled(shard, next);
    }
    if (next != scale || basis != caches.share()) {
      scale = next;
      basis = caches.share();
      share = caches.share(scale, weight);
    }
    return share;
  }

  /** How many windows of a snapshot's chunks may be in flight to one follower. */
  public int snapshotWindows(int chunks, long maxChunkBytes) {
    return chunks >= MANY_CHUNKS && maxChunkBytes <= SMALL_CHUNK_BYTES
        ? Math.min(weight, MAX_SNAPSHOT_WINDOWS)
        : 1;
  }
}
