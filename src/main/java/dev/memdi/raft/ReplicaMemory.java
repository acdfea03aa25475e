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

  /** A smaller burst never waits for memory. */
  private static final int SMALL_BURST = 4 << 10;

  /** An entry is also in the journal's buffer, and then in the table. */
  private static final int COPIES = 3;

  /** For the bursts that a leader delays. */
  final Reservation delayed;

  private final Reservation cached;
  private final Reservation pending;
  private final Reservation exported;
  private final MemoryAccount account;
  private long tableAtExport;
  private long appliedSinceExport;

  ReplicaMemory(MemoryAccount account) {
    this.delayed = account.reserve(Use.REQUESTS);
    this.cached = account.reserve(Use.LOGS);
    this.pending = account.reserve(Use.REPLICATION);
    this.exported = account.reserve(Use.SNAPSHOTS);
    this.account = account;
  }

  /**
   * @param unfinished the bytes of the log that are not committed, or large and still in transit
   * @param waiting those that wait for the log, the disk or the store
   */
  void count(Log log, long unfinished, long waiting, long historyBytes) {
    long entry = Math.max(1, log.bytes() / Math.max(1, log.entryCount()));
    double inHeap = (double) MemoryAccount.sizeOf(entry) / entry;
    cached.set(steps(inHeap * (log.bytes() - unfinished) + historyBytes));
    pending.set(steps(inHeap * (unfinished + waiting)));
    if (pending.bytes() == 0) {
      pending.close(); // ends its turn
    }
  }

  private static long steps(double bytes) {
    return (long) bytes / STEP * STEP;
  }

  /** Whether its log and its history must yield. */
  boolean cachesTooMuch() {
    return cached.bytes() > 0 && !cached.child().fits(0);
  }

  /**
   * Whether a leader must delay a burst until the node's earlier writes are applied. Near the limit
   * for data, these could otherwise pass it together. One shard at a time proceeds in any case.
   * With a huge burst, it first waits for those of other leaders, whose entries this node can't
   * refuse.
   */
  boolean delays(long bytes) {
    if (bytes <= SMALL_BURST) {
      return false;
    }
    long free = account.rules().data() - account.dataBytes();
    boolean fits =
        pending.child().fits(COPIES * MemoryAccount.sizeOf(bytes))
            && (free <= 0 || pending.child().used() < free);
    boolean yields = isHuge(bytes) && pending.child().used() > bytes / 2;
    return !fits && (yields || pending.bytes() > 0 || !pending.takeTurn());
  }

  boolean isHuge(long bytes) {
    return bytes > account.rules().total() / 64;
  }

  void waited() {
    pending.child().waited();
  }

  boolean isOverLimit() {
    return !pending.child().fits(0);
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
    delayed.close();
    cached.close();
    pending.close();
  }
}
