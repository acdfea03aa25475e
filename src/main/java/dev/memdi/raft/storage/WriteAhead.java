package dev.memdi.raft.storage;

import dev.memdi.api.Burst;
import dev.memdi.api.codec.BurstContent;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Decides the order in which a replica's changes become durable, and which effects wait for them.
 * One batch is in flight to the log at a time; later changes form the next one. An effect waits for
 * all changes of its step and of every earlier step. Where the disk may lag behind, it waits only
 * for those that must be fsynced, and these are few.
 */
public final class WriteAhead {
  /** The maximum number of bytes of changes in one batch, unless a single step has more. */
  private static final long BATCH_BYTES = 4 << 20;

  /** Answers to heartbeats pile up while a disk hangs. Like any message, they may be lost. */
  private static final int MAX_ANSWERS = 1024;

  /**
   * Changes that become durable together.
   *
   * @param snapshot the state after the changes, if it replaces everything before
   * @param awaited whether the effects wait for the snapshot too
   * @param rewrite whether the changes replace all earlier ones since the latest snapshot
   * @param forced whether one of the changes must be fsynced before the replica continues
   * @param lastIndex the last index of the log after the changes
   * @param lastTerm the term of the entry there
   * @param term the replica's own term after the changes
   */
  public record Batch(
      long ticket,
      List<DurableChange> changes,
      Optional<Chunked> snapshot,
      boolean awaited,
      boolean rewrite,
      boolean forced,
      long lastIndex,
      long lastTerm,
      long term,
      List<Effect> effects) {
    public Batch {
      changes = List.copyOf(changes);
      effects = List.copyOf(effects);
    }
  }

  /**
   * How far a log on disk may lag behind what its replica acknowledges. When it is further behind,
   * acknowledgements wait for the disk until it has caught up.
   *
   * @param bytes of changes that the log has not confirmed
   * @param nanos since the log was given what it has not confirmed
   */
  record Lag(long bytes, long nanos) {}

  private static final class Open {
    final List<DurableChange> changes = new ArrayList<>();
    final List<Effect> effects = new ArrayList<>();
    Optional<Chunked> snapshot = Optional.empty();
    boolean awaited;
    boolean rewrite;
    boolean forced;
    boolean full;
    long bytes;
    long lastIndex;
    long lastTerm;
    long term;
  }

  private final Deque<Open> waiting = new ArrayDeque<>();
  private Optional<Batch> inFlight = Optional.empty();
  private long lastTicket;
  private long bytesSinceSnapshot;
  private long entriesSinceSnapshot;
  private boolean isSnapshotting;
  private final Optional<Lag> lag;
  private long inFlightBytes;
  private long inFlightSince;

  /**
   * Starts with the size of the log since its latest snapshot, and uses tickets above {@code
   * lastTicket}.
   *
   * @param lag how far the disk may lag behind the acknowledgements, if at all
   */
  WriteAhead(long bytes, long entries, long lastTicket, Optional<Lag> lag) {
    this.lag = lag;
    this.lastTicket = lastTicket;
    bytesSinceSnapshot = bytes;
    entriesSinceSnapshot = entries;
  }

  /**
   * Adds the changes and the waiting effects of a step.
   *
   * @param installed the state after the step, if the step installed a snapshot
   * @return true if the step's effects need not wait for the disk: the caller then executes them at
   *     once
   */
  boolean add(StepResult step, Optional<Chunked> installed, long now) {
    SafetyRules rules = step.next().rules();
    boolean atOnce =
        lag.isPresent()
            && installed.isEmpty()
            && step.persist().stream().noneMatch(change -> mustForce(change, rules))
            && isNothingForcedWaiting()
            && !lagsTooFar(lag.get(), now);
    if (step.persist().isEmpty() && (atOnce || step.afterPersist().isEmpty())) {
      return atOnce;
    }
    Open open = open();
    for (DurableChange change : step.persist()) {
      if (!(change instanceof DurableChange.SnapshotInstalled)) { // the snapshot records it
        open.changes.add(change);
        open.forced |= mustForce(change, rules);
        long bytes = bytesOf(change);
        open.bytes += bytes;
        bytesSinceSnapshot += bytes;
        entriesSinceSnapshot +=
            change instanceof DurableChange.EntriesAppended appended
                ? appended.entries().size()
                : 0;
      }
    }
    open.full = open.bytes >= BATCH_BYTES;
    if (!atOnce && (!step.persist().isEmpty() || open.effects.size() < MAX_ANSWERS)) {
      open.effects.addAll(step.afterPersist());
    }
    seal(open, step.next());
    installed.ifPresent(snapshot -> add(snapshot, true, open, step.next()));
    return atOnce;
  }

  /**
   * Whether a change must be fsynced, also where the disk may lag. Beyond Raft's rule, that holds
   * for a retirement: nodes can't return from the successor, so no accepted loss may undo it.
   */
  boolean mustForce(DurableChange change, SafetyRules rules) {
    if (lag.isPresent() && change instanceof DurableChange.EntriesAppended appended) {
      for (Entry entry : appended.entries()) {
        if (entry.payload() instanceof Payload.Commands commands && hasRetirement(commands)) {
          return true;
        }
      }
    }
    return rules.mustForce(change);
  }

  private static boolean hasRetirement(Payload.Commands commands) {
    for (Burst burst : commands.bursts()) {
      if (BurstContent.hasMessage(burst, TransactionCodec::isRetirement)) {
        return true;
      }
    }
    return false;
  }

  /** Adds a change about the log itself, which belongs to no step. */
  void add(DurableChange change, Log log) {
    Open open = open();
    open.changes.add(change);
    open.forced = true;
    open.lastIndex = log.lastIndex();
    open.lastTerm = log.lastTerm();
  }

  private boolean isNothingForcedWaiting() {
    return inFlight.filter(Batch::forced).isEmpty()
        && waiting.stream().noneMatch(open -> open.forced);
  }

  private boolean lagsTooFar(Lag max, long now) {
    return unwrittenBytes() > max.bytes() || isOpenFor(max.nanos(), now);
  }

  boolean isOpenFor(long nanos, long now) {
    return inFlight.isPresent() && now - inFlightSince > nanos;
  }

  /** Whether all changes are confirmed. Snapshots that no effect waits for don't count. */
  boolean isIdle() {
    return inFlight.isEmpty() && waiting.isEmpty();
  }

  /** Adds a snapshot of the state after all changes so far. Later changes do not wait for it. */
  void add(Chunked snapshot, RaftCore core) {
    Open open = open();
    seal(open, core);
    add(snapshot, false, open, core);
    isSnapshotting = true;
  }

  /**
   * Adds changes that replace all earlier ones since the latest snapshot. They get a batch of their
   * own: what precedes them will be deleted.
   */
  void rewrite(List<DurableChange> changes, RaftCore core) {
    if (!waiting.isEmpty()) {
      waiting.getLast().full = true;
    }
    Open open = open();
    open.changes.addAll(changes);
    open.bytes = changes.stream().mapToLong(WriteAhead::bytesOf).sum();
    open.rewrite = true;
    open.forced = true;
    open.full = true;
    seal(open, core);
  }

  /** Whether a rewrite waits or is in flight. */
  boolean isRewriting() {
    return inFlight.filter(Batch::rewrite).isPresent()
        || waiting.stream().anyMatch(open -> open.rewrite);
  }

  private void add(Chunked snapshot, boolean awaited, Open open, RaftCore core) {
    // a change without effect, so that the snapshot has its own place among the changes
    open.changes.add(new DurableChange.TermAdvanced(core.term(), core.vote()));
    open.snapshot = Optional.of(snapshot);
    open.awaited = awaited;
    open.forced = true;
    open.full = true;
    bytesSinceSnapshot = 0;
    entriesSinceSnapshot = 0;
  }

  /** The size of the changes that were not sent to the log yet, in bytes. */
  long waitingBytes() {
    if (waiting.isEmpty()) {
      return 0; // as after most steps
    }
    long bytes = 0;
    for (Open open : waiting) {
      bytes += open.bytes;
    }
    return bytes;
  }

  private Open open() {
    if (waiting.isEmpty() || waiting.getLast().full) {
      waiting.add(new Open());
    }
    return waiting.getLast();
  }

  private static void seal(Open open, RaftCore core) {
    open.lastIndex = core.log().lastIndex();
    open.lastTerm = core.log().lastTerm();
    open.term = core.term();
  }

  /**
   * Whether a snapshot is due: the changes since the latest one exceed a limit, and none is in
   * progress.
   */
  boolean isSnapshotDue(long bytes, long entries) {
    return !isSnapshotting && (bytesSinceSnapshot > bytes || entriesSinceSnapshot > entries);
  }

  /** Returns the next batch to write, if no other is in flight. It then counts as in flight. */
  Optional<Batch> next(long now) {
    if (inFlight.isPresent() || waiting.isEmpty()) {
      return Optional.empty();
    }
    Open open = waiting.removeFirst();
    inFlightBytes = open.bytes;
    inFlightSince = now;
    inFlight =
        Optional.of(
            new Batch(
                ++lastTicket,
                open.changes,
                open.snapshot,
                open.awaited,
                open.rewrite,
                open.forced,
                open.lastIndex,
                open.lastTerm,
                open.term,
                open.effects));
    return inFlight;
  }

  /** The batch with that ticket, if its effects may be executed because its changes are durable. */
  Optional<Batch> done(long ticket) {
    return take(ticket, false);
  }

  /** The batch with that ticket, if its effects may be executed because its snapshot is stored. */
  Optional<Batch> snapshotSaved(long ticket) {
    Optional<Batch> awaiting = take(ticket, true);
    isSnapshotting &= awaiting.isPresent();
    return awaiting;
  }

  /**
   * Records that the snapshot of that batch could not be stored.
   *
   * @return whether the replica can continue without it
   */
  boolean snapshotFailed(long ticket) {
    isSnapshotting = false;
    return inFlight.filter(batch -> batch.ticket() == ticket).isEmpty();
  }

  private Optional<Batch> take(long ticket, boolean awaited) {
    Optional<Batch> done =
        inFlight.filter(batch -> batch.ticket() == ticket && batch.awaited() == awaited);
    if (done.isPresent()) {
      inFlight = Optional.empty();
      inFlightBytes = 0;
    }
    return done;
  }

  private static long bytesOf(DurableChange change) {
    return change instanceof DurableChange.EntriesAppended it ? Entry.totalBytes(it.entries()) : 64;
  }

  long unwrittenBytes() {
    return waitingBytes() + inFlightBytes;
  }
}
