package dev.memdi.raft;

import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.raft.core.log.Log;

/**
 * Pays for what a replica holds beside its table. The account only delays writes and shortens
 * caches, so it never decides what a committed entry does.
 */
final class ReplicaMemory {
  /** Counting in steps keeps small writes away from the counters that all threads share. */
  private static final long STEP = 64 << 10;

  private final Reservation cached;
  private final Reservation pending;
  private final Reservation exported;
  private final MemoryAccount account;
  private long tableAtExport;
  private long appliedSinceExport;

  ReplicaMemory(MemoryAccount account) {
    this.cached = account.reserve(Use.LOGS);
    this.pending = account.reserve(Use.REPLICATION);
    this.exported = account.reserve(Use.SNAPSHOTS);
    this.account = account;
  }

  /**
   * @param uncommitted the bytes of the log that are not committed
   * @param waiting those that wait for the log, the disk or the store
   */
  void count(Log log, long uncommitted, long waiting, long historyBytes) {
    long entry = Math.max(1, log.bytes() / Math.max(1, log.entryCount()));
    double inHeap = (double) MemoryAccount.sizeOf(entry) / entry;
    cached.set(steps(inHeap * (log.bytes() - uncommitted) + historyBytes));
    pending.set(steps(inHeap * (uncommitted + waiting)));
  }

  private static long steps(double bytes) {
    return (long) bytes / STEP * STEP;
  }

  /** Whether its log and its history must yield. */
  boolean cachesTooMuch() {
    return cached.bytes() > 0 && !cached.child().fits(0);
  }

  /**
   * Whether further writes must wait until the earlier ones are applied. A replica without any
   * always takes one, so each shard makes progress.
   */
  boolean delays(long bytes) {
    boolean delays = pending.bytes() > 0 && !pending.child().fits(MemoryAccount.sizeOf(bytes));
    if (delays) {
      pending.child().waited();
    }
    return delays;
  }

  void applied(long bytes) {
    appliedSinceExport += bytes;
  }

  /** The first of the open exports sees a table of that size. */
  void exportBegins(long tableBytes) {
    tableAtExport = tableBytes;
    appliedSinceExport = 0;
  }

  /**
   * Counts the old values that exports keep alive: what was written, unless the table has grown by
   * it. Writes to few keys make that too high, so only the real heap ends an export.
   *
   * @return false if the exports must end
   */
  boolean countExports(long tableBytes) {
    long replaced = appliedSinceExport - (tableBytes - tableAtExport);
    exported.set(steps((double) Math.clamp(replaced, 0, tableAtExport)));
    boolean fit =
        exported.bytes() == 0
            || !account.guard().isNearlyFull()
            || !account.lacksMemoryForSnapshots();
    if (!fit) {
      exported.child().refused();
    }
    return fit;
  }

  void exportsEnded() {
    exported.close();
  }

  void close() {
    exported.close();
    cached.close();
    pending.close();
  }
}
