package dev.memdi.leaderless.log;

import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;

/**
 * Pays for what the log of a partition in the heap holds beside its table: writes on their way to
 * the disk, and the old values that a snapshot keeps alive.
 */
public final class LogMemory {
  /** Counting in steps keeps small writes away from the counters that all threads share. */
  private static final long STEP = 64 << 10;

  /** A write is in its batch, and in a record that may take two regions of the collector. */
  private static final int COPIES = 3;

  private final MemoryAccount account;
  private final KeyTable table;
  private final Reservation pending;
  private final Reservation replaced;
  private boolean isShort;
  private long addedAtBatch;
  private long addedInLog;
  private long pageBytes; // of a snapshot that is written
  private long removedAtSnapshot;
  private long tableAtSnapshot; // 0 without a snapshot

  public LogMemory(MemoryAccount account, KeyTable table) {
    this.account = account;
    this.table = table;
    this.pending = account.reserve(Use.REPLICATION);
    this.replaced = account.reserve(Use.SNAPSHOTS);
    this.addedInLog = table.addedBytes();
  }

  /** A batch has taken all changes. */
  void batchBegun() {
    addedAtBatch = table.addedBytes();
  }

  void batchWritten() {
    addedInLog = addedAtBatch;
  }

  /** A page has at least one whole value, so the latest changes show how large it may be. */
  void snapshotBegun(long largestChange) {
    pageBytes = largestChange;
    removedAtSnapshot = table.removedBytes();
    tableAtSnapshot = table.addedBytes() - removedAtSnapshot;
  }

  void snapshotEnded() {
    pageBytes = 0;
    tableAtSnapshot = 0;
  }

  /** Updates the account. While the log has failed, no write waits for it. */
  void count(boolean isOpen) {
    addedInLog = isOpen ? addedInLog : table.addedBytes();
    boolean wasShort = isShort;
    pending.set(COPIES * (table.addedBytes() - addedInLog + pageBytes) / STEP * STEP);
    replaced.set(Math.min(table.removedBytes() - removedAtSnapshot, tableAtSnapshot) / STEP * STEP);
    isShort =
        (pending.bytes() > 0 && !pending.child().fits(0))
            || (replaced.bytes() > 0 && account.awaitsSnapshots());
    if (isShort && !wasShort) {
      pending.child().waited();
    }
  }

  /**
   * Whether further writes must wait until this log has freed its part of a full child. It changes
   * only with a count, so no write overtakes one that was held back in the same step.
   */
  boolean isShort() {
    return isShort;
  }

  void close() {
    pending.close();
    replaced.close();
  }
}
