package dev.memdi.raft.storage;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Durability;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.config.RaftSettings;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.durable.journal.RetainedSegments;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.Message.SaveClaim;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.TurnRules;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.environment.CacheBudget;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.environment.ReplicaListener;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.SnapshotEncoder;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.table.layered.Delta;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorRef;

/** Writes a replica's changes to its log, in order, one batch at a time. */
public final class LogWriter {
  /** Up to this size, the entries of an old log are written again, instead of a snapshot. */
  private static final long MAX_REWRITTEN = 4 << 20;

  /** The replay of a longer log would take more time than a snapshot at a stop. */
  private static final long MAX_REPLAYED = 4 << 20;

  /** The snapshots of a node with more data would not end within its stop. */
  private static final long MAX_SAVED_AT_STOP = 512 << 20;

  /** See {@link #copiesLargeEntries}. */
  private static final long LARGE_TAIL = 4 << 20;

  private static final int MAX_TAILS = 8;
  private static final long SMALL_TAIL = 256 << 10;
  private static final int TAIL_COPIES = 3;

  /** A log of that size gets its snapshot whatever the memory, so that the journal is bounded. */
  private static final long MAX_POSTPONED = 512 << 20;

  /** A snapshot as the log stores it. */
  public record Chunks(SnapshotEncoder encoder, Optional<Delta> delta, boolean isAwaited)
      implements Chunked.Chunks {
    public static Chunks of(ShardSnapshot snapshot, boolean isAwaited) {
      return new Chunks(snapshot.forDisk().encoder(), snapshot.delta(), isAwaited);
    }

    @Override
    public int count() {
      return encoder.count();
    }

    @Override
    public Bytes chunk(int number) {
      return encoder.chunk(number);
    }

    @Override
    public ByteBuffer take(int number, ByteWriter reused) {
      encoder.encode(number, reused);
      encoder.dropBefore(number + 1);
      return ByteBuffer.wrap(reused.array(), 0, reused.size());
    }

    @Override
    public void release() {}
  }

  private final ActorRef<DurableLog.Command<LogEvent>> log;
  private final ActorRef<DurableLog.Reply> replyTo;
  private final DurableChange.Created created;
  private final WriteAhead writeAhead;
  private final Clock clock;
  private final Optional<WriteAhead.Lag> lag;
  private final RetainedSegments retainedSegments;
  private final SnapshotOnDisk onDisk;
  private final WrittenLog written;
  private final ReplicaListener listener;
  private final int shard;
  private final Optional<Flusher> flusher;
  private final DataMemory memory;
  private final CacheBudget caches;
  private RaftCore core;
  private long headCopiesBytes;
  private boolean exposed;
  private boolean capturing;
  private boolean stopping;
  private boolean savesAtStop;
  private boolean owesLastSnapshot;
  private boolean isAsked; // for a snapshot, however short the log is

  /**
   * @param retainedSegments the journal segments that this log still needs
   * @param initialState what the log contains
   * @param flusher empty if the table is in memory
   */
  public LogWriter(
      ActorRef<DurableLog.Command<LogEvent>> log,
      ActorRef<DurableLog.Reply> replyTo,
      RetainedSegments retainedSegments,
      ReplicaEnvironment environment,
      int shard,
      InitialState initialState,
      long runId,
      Optional<Flusher> flusher) {
    this.flusher = flusher;
    this.memory = environment.memory();
    this.caches = environment.caches();
    this.log = log;
    this.replyTo = replyTo;
    this.listener = environment.listener();
    this.shard = shard;
    this.created = initialState.created();
    var flush = environment.raft().flush();
    this.lag =
        environment.keyspace().durability() == Durability.ASYNC
            ? Optional.of(new WriteAhead.Lag(flush.bytes(), flush.after().toNanos()))
            : Optional.empty();
    this.retainedSegments = retainedSegments;
    this.core = initialState.core();
    this.exposed = initialState.exposed();
    this.clock = environment.clock();
    Log held = core.log();
    this.onDisk = new SnapshotOnDisk(held.baseIndex());
    this.written =
        new WrittenLog(log::tell, retainedSegments, held, core.parameters().windowBytes());
    this.writeAhead = new WriteAhead(held.bytes(), held.entryCount(), runId << 40, lag);
    if (lag.isPresent() && !exposed) {
      note(new DurableChange.Exposed());
    }
  }

  /**
   * Writes the changes of a step.
   *
   * @param installed the snapshot that the step installed, if any
   * @return true if the step's effects need not wait for the disk, so that the caller executes them
   *     at once
   */
  public boolean write(StepResult step, Optional<ShardSnapshot> installed) {
    boolean regained = !core.logComplete() && step.next().logComplete();
    core = step.next();
    boolean atOnce =
        writeAhead.add(
            step, installed.map(snapshot -> snapshot(step.next(), snapshot, true)), clock.nanos());
    if (regained && lag.isEmpty()) {
      note(new DurableChange.Settled()); // entries are on disk before they are acknowledged
    }
    return atOnce;
  }

  /**
   * Marks the log as complete at a clean stop. Nothing more is acknowledged, so once all changes
   * are on disk, no acknowledged entry is missing. Does nothing if this replica lacks entries from
   * before.
   *
   * @param storeIsBusy whether a last snapshot would have to wait for a long command
   */
  public void settle(boolean storeIsBusy) {
    stopping = true;
    boolean paysOff =
        memory.used() <= MAX_SAVED_AT_STOP
            && writeAhead.isSnapshotDue(MAX_REPLAYED, Long.MAX_VALUE);
    savesAtStop = !storeIsBusy && (flusher.isPresent() || paysOff);
    owesLastSnapshot = savesAtStop;
    capturing &= !storeIsBusy;
    if (exposed && core.logComplete()) {
      note(new DurableChange.Settled());
    }
  }

  /**
   * Whether a stopping replica needs its last snapshot now, so that its next start replays nothing.
   * If so, the log then waits for it.
   */
  public boolean wantsLastSnapshot() {
    boolean wants = owesLastSnapshot && !isSaving();
    if (wants) {
      owesLastSnapshot = false;
      capturing = true;
    }
    return wants;
  }

  /**
   * Whether the log in memory must not be compacted now. A store with an engine may lag, and its
   * snapshot would then always come too late for the entries that follow it.
   */
  public boolean pinsEntries() {
    return flusher.isPresent() && capturing;
  }

  /** Whether a snapshot is in progress that a storage engine or the stop waits for. */
  private boolean isSaving() {
    return (flusher.isPresent() || savesAtStop) && (capturing || onDisk.isSaving());
  }

  private void note(DurableChange change) {
    exposed = change instanceof DurableChange.Exposed;
    if (core.rules().mustPersist(change)) {
      writeAhead.add(change, core.log());
    }
  }

  public WrittenLog written() {
    return written;
  }

  /** This log's share of the journal, with the events of other logs that it keeps from deletion. */
  public long retainedBytes() {
    return retainedSegments.bytes(caches.share().extraLogs());
  }

  /** No snapshot would free the entries that a member needs. */
  private long freeableBytes() {
    return written.isKeeping() ? 0 : retainedBytes();
  }

  /** Whether the log has confirmed every write. */
  public boolean isIdle() {
    return writeAhead.isIdle() && !owesLastSnapshot && !isSaving();
  }

  /** The size of the changes that wait to be written, in bytes. */
  public long waitingBytes() {
    return writeAhead.waitingBytes();
  }

  /** Like {@link #waitingBytes}, with the batch in flight. */
  public long unwrittenBytes() {
    return writeAhead.unwrittenBytes();
  }

  /** Whether the log has not confirmed a write for a lease. */
  public boolean isStalled() {
    return writeAhead.isOpenFor(core.parameters().leaseNanos(), clock.nanos());
  }

  /** Whether a snapshot is being written, which keeps the values of its view alive. */
  public boolean holdsView() {
    return onDisk.isSaving();
  }

  /** The heap for the entries that the latest snapshot repeats, while it is being saved. */
  public long headCopiesBytes() {
    return headCopiesBytes;
  }

  /**
   * Whether the log needs a snapshot of the applied state. If so, the log then waits for it. That
   * is the case if the log is large, or if it {@linkplain #rewritesOld is old} and can't be written
   * again.
   *
   * @param applied the index that the snapshot would have
   */
  public boolean wantsSnapshot(RaftSettings.Snapshot limits, long applied) {
    boolean wants =
        !capturing
            && isDue(limits)
            && !copiesLargeEntries(core.log(), applied)
            && (flusher.isEmpty() || !(isSaving() || flusher.get().isBusy(clock.nanos())));
    if (wants) {
      capturing = true;
      isAsked = false;
      retainedSegments.settled();
    }
    return wants;
  }

  /** Whether the snapshot and the storage engine have reached an index. If not, one is due. */
  public boolean saveUpTo(long index) {
    isAsked = onDisk.index().orElse(0) < index && !capturing && !onDisk.isSaving();
    return onDisk.index().orElse(0) >= index
        && flusher.filter(it -> it.isBusy(clock.nanos())).isEmpty();
  }

  private boolean isDue(RaftSettings.Snapshot limits) {
    long max = flusher.isPresent() ? Flusher.limit(limits) : limits.logBytes();
    boolean anySize = isAsked || isOld() || (flusher.isPresent() && flusher.get().isDue(limits));
    return writeAhead.isSnapshotDue(anySize ? -1 : max, limits.logEntries());
  }

  /** What this log has to claim, if its replica takes turns. */
  public SaveClaim.State claim(RaftSettings.Snapshot limits) {
    if (capturing || onDisk.isSaving()) {
      return SaveClaim.State.SAVING;
    }
    return isDue(limits) ? SaveClaim.State.WAITING : SaveClaim.State.IDLE;
  }

  /** Whether the snapshot can't wait for its turn any longer, since the journal is bounded. */
  public boolean isOverdue(RaftSettings.Snapshot limits) {
    TurnRules rules = core.rules();
    CacheBudget.Share share = caches.share();
    return freeableBytes() > rules.overdueAt(share.log().logBytes())
        || writeAhead.isSnapshotDue(
            rules.overdueAt(limits.logBytes()), rules.overdueAt(limits.logEntries()));
  }

  /**
   * A snapshot's head repeats the entries after its index, and saving it copies them three times.
   * So the snapshot waits until large entries are applied, unless the log has grown far beyond
   * them. It also waits while the node lacks memory for the copies. A flush of a storage engine and
   * the snapshot at a stop can't wait.
   */
  private boolean copiesLargeEntries(Log entries, long index) {
    long tail = entries.bytesAfter(Math.clamp(index, entries.baseIndex(), entries.lastIndex()));
    return flusher.isEmpty()
        && !stopping
        && ((tail > LARGE_TAIL && !writeAhead.isSnapshotDue(MAX_TAILS * tail, Long.MAX_VALUE))
            || (tail > SMALL_TAIL
                && copiesOf(tail) > caches.account().affordable() / 2
                && !writeAhead.isSnapshotDue(MAX_POSTPONED, Long.MAX_VALUE)));
  }

  private static long copiesOf(long tail) {
    return TAIL_COPIES * MemoryAccount.sizeOf(tail);
  }

  /**
   * Whether this log keeps more of the journal than all logs of the node may have together. A
   * rewrite that is not done yet will free that.
   */
  private boolean isOld() {
    CacheBudget.Share share = caches.share();
    long limit = (flusher.isPresent() ? share.engineLog() : share.log()).logBytes();
    return freeableBytes() > limit && !writeAhead.isRewriting();
  }

  /**
   * Writes the entries since the latest snapshot again, if they are few, but so old that they keep
   * segments of other logs from being deleted. A snapshot of a large table would cost far more.
   *
   * @return whether there is something to write
   */
  public boolean rewritesOld(RaftSettings.Snapshot limits) {
    if (!isOld() || capturing || writeAhead.isSnapshotDue(limits.logBytes(), limits.logEntries())) {
      return false;
    }
    OptionalLong index = onDisk.index();
    if (index.isEmpty()) {
      return false;
    }
    DurableState state =
        core.rules().kept(DurableState.of(created, core, index.getAsLong(), exposed));
    // Larger rewrites could fill the journal by themselves, and so cause each other for ever.
    long maxBytes = Math.min(MAX_REWRITTEN, limits.logBytes() / 4);
    // if the log in memory was compacted further, it lacks some of these entries
    if (state.log().baseIndex() != index.getAsLong() || state.log().bytes() > maxBytes) {
      return false;
    }
    writeAhead.rewrite(state.changesSinceCompaction(), core);
    retainedSegments.settled();
    return true;
  }

  /**
   * Stores the snapshot in place of the log before it, if the log waits for one and was not
   * compacted beyond it.
   */
  public void captured(ShardSnapshot snapshot, RaftCore core) {
    if (!capturing) {
      return;
    }
    capturing = false;
    if (snapshot.index() >= core.log().baseIndex()
        && snapshot.index() > 0
        && !copiesLargeEntries(core.log(), snapshot.index())) {
      writeAhead.add(snapshot(core, snapshot, stopping), core);
    }
  }

  private Chunked snapshot(RaftCore core, ShardSnapshot snapshot, boolean isAwaited) {
    DurableState head =
        core.rules().kept(DurableState.of(created, core, snapshot.index(), exposed));
    onDisk.begun(head.log().baseIndex());
    listener.saving(shard, true);
    headCopiesBytes = copiesOf(head.log().bytes());
    return new Chunked(head, Chunks.of(snapshot, isAwaited));
  }

  /**
   * Returns the batch whose effects may be executed after this reply of the log.
   *
   * @throws SnapshotNotSavedException if the log could not store a snapshot that effects wait for
   */
  public Optional<WriteAhead.Batch> durable(DurableLog.Reply reply) {
    return switch (reply) {
      case DurableLog.Done done -> writeAhead.done(done.ticket());
      case DurableLog.SnapshotSaved kept -> {
        retainedSegments.settled(); // requests since then were about the old log
        onDisk.ended(true);
        listener.saving(shard, onDisk.isSaving());
        flusher.ifPresent(it -> it.saved(kept.ticket(), !stopping));
        yield writeAhead.snapshotSaved(kept.ticket());
      }
      case DurableLog.SnapshotFailed not -> {
        onDisk.ended(false);
        listener.saving(shard, onDisk.isSaving());
        written.keepAfter(Long.MAX_VALUE); // the disk may be full
        flusher.ifPresent(it -> it.notSaved(not.ticket(), clock.nanos()));
        if (!writeAhead.snapshotFailed(not.ticket())) {
          throw new SnapshotNotSavedException(not.cause());
        }
        yield Optional.empty();
      }
    };
  }

  /**
   * Sends the next batch to the log, if there is one and none is in flight.
   *
   * @return that batch, if it changes nothing and so is durable already
   */
  public Optional<WriteAhead.Batch> writeNext() {
    Optional<WriteAhead.Batch> next = writeAhead.next(clock.nanos());
    if (next.isPresent() && next.get().changes().isEmpty()) {
      return writeAhead.done(next.get().ticket());
    }
    if (next.isPresent()) {
      if (next.get().snapshot().map(Chunked::chunks).orElse(null) instanceof Chunks saved) {
        flusher.ifPresent(it -> it.saving(next.get().ticket(), saved.delta().orElseThrow()));
      }
      written.writes(next.get());
      log.tell(command(next.get()));
    }
    return Optional.empty();
  }

  private DurableLog.Command<LogEvent> command(WriteAhead.Batch batch) {
    List<LogEvent> events = new ArrayList<>(batch.changes().size());
    for (DurableChange change : batch.changes()) {
      events.add(event(change));
    }
    if (batch.rewrite()) {
      return new DurableLog.Rewrite<>(events, batch.ticket(), replyTo);
    }
    return batch
        .snapshot()
        .<DurableLog.Command<LogEvent>>map(
            snapshot -> new DurableLog.SaveSnapshot<>(events, snapshot, batch.ticket(), replyTo))
        .orElseGet(() -> new DurableLog.Append<>(events, batch.ticket(), replyTo));
  }

  private LogEvent event(DurableChange change) {
    return lag.isPresent() && !writeAhead.mustForce(change, core.rules())
        ? new LogEvent.MayWait(change)
        : new LogEvent.Forced(change);
  }
}
