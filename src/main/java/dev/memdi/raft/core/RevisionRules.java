package dev.memdi.raft.core;

import dev.memdi.api.Revision;

/**
 * Keeps a shard from using a revision twice. A revision is a log index, and Raft uses an index
 * again when its entry is lost. So each term skips the indices that lost entries may have had.
 * Production uses the rules as they are; a test breaks them.
 */
public interface RevisionRules {
  /** More than a shard writes in a millisecond, on average. */
  long PER_MILLI = 1000;

  /** Far more writes than an async log may have in memory only. */
  long MAX_UNFLUSHED = 1 << 24;

  /** A leader that was cut off steps down long before. */
  long MAX_SILENCE_MILLIS = 60_000;

  /**
   * The last index that a term's first entry takes. The floor is the time in microseconds, which is
   * above all indices of earlier terms and earlier lives of the shard. If the wall clock is behind
   * the log, the term still skips what its predecessor may have appended alone.
   *
   * @param silentMillis the shard time since the last entry; 0 if there is none
   * @param lossy whether committed entries may be lost
   */
  default long termSkipsTo(long floor, long lastIndex, long silentMillis, boolean lossy) {
    long lost =
        Math.min(silentMillis, MAX_SILENCE_MILLIS) * PER_MILLI + (lossy ? MAX_UNFLUSHED : 0);
    return Math.min(Math.max(floor, lastIndex + lost), Revision.HIGHEST_FLOOR.index());
  }
}
