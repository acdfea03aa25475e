package dev.memdi.raft.core;

/**
 * The settings that decisions depend on.
 *
 * @param leaseNanos how long a follower refuses its vote after it answered its leader. So a leader
 *     may trust a majority's answer for this long, less the drift
 * @param drift the maximum by which one node's monotonic clock runs faster than another's, as a
 *     fraction
 * @param leaseReads whether a valid lease allows reads without a round of heartbeats
 * @param quorumNanos a leader steps down if it has not heard from a majority for this long
 * @param transferNanos the timeout of a leadership transfer
 * @param batchBytes the maximum number of bytes of entries in one append message, unless a single
 *     entry is larger
 * @param windowBytes the maximum number of bytes that are sent to a follower ahead of its answers
 * @param snapshotWindow the maximum number of chunks of a snapshot that are sent to a follower
 *     ahead of its answers
 * @param caughtUpIndices a learner that lacks no more indices than this may be promoted
 * @param acceptLoss whether the shard continues from the longest remaining log when a majority has
 *     suspect logs, rather than wait
 * @param inMemory whether there is no log on disk, so that an entry is stored once it is appended
 */
public record Parameters(
    long leaseNanos,
    double drift,
    boolean leaseReads,
    long quorumNanos,
    long transferNanos,
    long batchBytes,
    long windowBytes,
    int snapshotWindow,
    long caughtUpIndices,
    boolean acceptLoss,
    boolean inMemory) {
  /** 4 MB/s: on slower connections, entries count as lost while they still arrive */
  private static final long NANOS_PER_BYTE = 250; // 4 MB/s

  /** Larger entries travel in fragments, and {@link Input.InTransit} reports on them. */
  private static final long MAX_BYTES = 32 << 20;

  /** By default, a follower gets 30 s for each 512 MiB. */
  private static final int CHUNKS_PER_STORING = 4096;

  /** How long a follower may take to store a snapshot before the leader gives up. */
  public long storingNanos() {
    return quorumNanos * 30;
  }

  /** That time for a snapshot of that many chunks. */
  long storingNanos(int chunks) {
    return storingNanos() * Math.ceilDiv(chunks, CHUNKS_PER_STORING);
  }

  /** How long a member that the cluster reaches may be silent before it counts as dead. */
  long deadNanos() {
    return quorumNanos * 30;
  }

  /**
   * How long the leader waits for an answer to that many bytes of entries before it asks for them.
   * Large messages use a separate stream, so heartbeats may overtake them.
   */
  public long overdueNanos(long bytes) {
    return leaseNanos / 4 + Math.min(bytes, MAX_BYTES) * NANOS_PER_BYTE;
  }
}
