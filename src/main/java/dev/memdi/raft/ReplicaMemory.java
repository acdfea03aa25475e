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

  /** A sixteenth of the smallest limit that a loan leaves to a command. */
  private static final long MIN_RESERVATION = 512 << 10;

  /** For the bursts that a leader delays. */
  final Reservation delayed;

  private final Reservation cached;
  private final Reservation pending;
  private final Reservation head; // of the snapshot that is being saved
  private final OldValues exported;
  private final OldValues viewed; // by a snapshot that is saved or sent
  private final MemoryAccount account;
  private final LogFootprint footprint = new LogFootprint(MemoryAccount::sizeOf);
  private long applied;
  private boolean isSaving;

  /**
   * The old values that a view of the table keeps alive: what was written since, unless the table
   * has grown by it. Writes to few keys make that too high.
   */
  private final class OldValues {
    private final Reservation paid;
    private long tableAtView = -1;
    private long appliedAtView;

    OldValues(Reservation paid) {
      this.paid = paid;
    }

    /** The first call after a close marks the time of the view. */
    void count(long tableBytes) {
      if (tableAtView < 0) {
        tableAtView = tableBytes;
        appliedAtView = applied;
      }
      long replaced = applied - appliedAtView - (tableBytes - tableAtView);
      paid.set(steps((double) Math.clamp(replaced, 0, tableAtView)));
    }

    void close() {
      tableAtView = -1;
      paid.close();
    }
  }

  ReplicaMemory(MemoryAccount account) {
    this.delayed = account.reserve(Use.REQUESTS);
    this.cached = account.reserve(Use.LOGS);
    this.pending = account.reserve(Use.REPLICATION);
    this.head = account.reserve(Use.SNAPSHOTS);
    this.exported = new OldValues(account.reserve(Use.SNAPSHOTS));
    this.viewed = new OldValues(account.reserve(Use.SNAPSHOTS));
    this.account = account;
  }

  /**
   * @param unfinished the bytes of the log that are not committed, or large and still in transit
   * @param waiting those that wait for the log, the disk or the store
   */
  void count(Log log, long unfinished, long waiting, long keptByStore) {
    double inHeap = footprint.perByte(log);
    cached.set(steps(inHeap * (log.bytes() - unfinished) + keptByStore));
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
    if (awaitsSave()) {
      return true;
    }
    long free = account.rules().data() - account.dataBytes();
    boolean fits =
        pending.child().fits(COPIES * MemoryAccount.sizeOf(bytes))
            && (free <= 0 || pending.child().used() < free);
    boolean yields = isHuge(bytes) && pending.child().used() > bytes / 2;
    return !fits && (yields || pending.bytes() > 0 || !pending.child().takeTurn(pending));
  }

  /** Whether a leader may delay a further burst. If not, its edge keeps it and retries. */
  boolean canDelay(long bytes) {
    long size = MemoryAccount.sizeOf(bytes);
    return delayed.bytes() + size <= account.rules().total() / 128 || delayed.child().fits(size);
  }

  /** Whether an allowance lets a write use all its memory. During a loan, that is less. */
  boolean isReservation(long allowance) {
    return isHuge(allowance) || (allowance >= MIN_RESERVATION && account.isLending());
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
    applied += bytes;
  }

  void countViews(boolean saves, boolean sends, long tableBytes) {
    isSaving = saves;
    if (saves || sends) {
      viewed.count(tableBytes);
    } else {
      viewed.close();
    }
  }

  void countSnapshotHead(long copiedBytes) {
    head.set(steps((double) copiedBytes));
  }

  /** Whether writes must wait for the end of a snapshot on disk, which frees its old values. */
  boolean awaitsSave() {
    return isSaving && viewed.paid.bytes() > 0 && account.awaitsSnapshots();
  }

  /** Returns false if the exports must end. The estimate may be too high, so the heap decides. */
  boolean countExports(long tableBytes) {
    exported.count(tableBytes);
    boolean fit =
        exported.paid.bytes() == 0
            || !account.guard().isNearlyFull()
            || !account.lacksMemoryForSnapshots();
    if (!fit) {
      exported.paid.child().refused();
    }
    return fit;
  }

  void exportsEnded() {
    exported.close();
  }

  void close() {
    exported.close();
    viewed.close();
    head.close();
    delayed.close();
    cached.close();
    pending.close();
  }
}
