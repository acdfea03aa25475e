package dev.memdi.leaderless.log;

import dev.memdi.api.Durability;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.durable.journal.RetainedSegments;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.core.UnsavedChanges;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Writes the changes of a partition to its log, one batch at a time. Changes that arrive meanwhile
 * form the next batch, so many writes share an fsync.
 */
public final class PartitionLog {
  /**
   * @param versionVector that of the partition after these changes
   * @param forced whether they are on disk when the log confirms them
   */
  private record Batch(
      long ticket, List<StoredChange> changes, DotSet versionVector, boolean forced) {}

  /**
   * A snapshot that is written beside the log.
   *
   * @param replaces the size of the changes before it
   */
  private record Saving(long ticket, DotSet versionVector, long replaces, long erasure) {}

  /**
   * The maximum number of pages of a full sync that wait for the log of a partition in an engine.
   */
  private static final int MAX_UNSAVED = 64;

  private final PartitionStorage storage;
  private final PartitionState state;
  private final UnsavedChanges unsaved;
  private final RetainedSegments retained;
  private final ActorRef<DurableLog.Reply> replyTo;
  private final ActorRef<Object> opener;
  private final Optional<PartitionFlusher> flusher;
  private final LogMemory memory;
  private final List<StoredChange> unwritten = new ArrayList<>(); // of a batch that has failed
  private Optional<ActorRef<DurableLog.Command<PartitionEvent>>> log = Optional.empty();
  private Optional<Batch> writing = Optional.empty();
  private Optional<Saving> saving = Optional.empty();
  private DotSet onDisk;
  private long ticket;
  private long bytes; // since the last snapshot
  private StoredChange.Complete complete = StoredChange.Complete.NOT; // as recorded in the log
  private boolean mayLack; // the log has lost something: it needs a snapshot
  private boolean maySave = true;
  private boolean hasSnapshot;
  private boolean ending;
  private boolean salvaging;
  private long erasure; // the last that has asked for a snapshot
  private long savedFor;

  /**
   * @param opener reopens the log if it fails
   * @param flusher empty if the table is in the heap
   */
  public PartitionLog(
      PartitionStorage storage,
      PartitionState state,
      RetainedSegments retained,
      ActorRef<DurableLog.Reply> replyTo,
      ActorRef<Object> opener,
      Optional<PartitionFlusher> flusher,
      LogMemory memory) {
    this.memory = memory;
    this.flusher = flusher;
    this.storage = storage;
    this.state = state;
    this.unsaved = new UnsavedChanges(state);
    this.retained = retained;
    this.replyTo = replyTo;
    this.opener = opener;
    this.onDisk = state.versionVector();
  }

  public PartitionStorage storage() {
    return storage;
  }

  Durability durability() {
    return storage.isSync() ? Durability.SYNC : Durability.ASYNC;
  }

  /** The replica has caught up, and nothing was lost: a quarantined log is no longer needed. */
  void caughtUp() {
    opener.tell(new LogOpener.UpToDate());
  }

  /**
   * Continues this log for a replica that was reset. Its next event voids all earlier ones, even
   * before they are deleted. So a crash leaves all old data, or none.
   *
   * @param empty the state of the partition
   */
  PartitionLog reset(PartitionState empty) {
    PartitionLog next =
        new PartitionLog(storage, empty, retained, replyTo, opener, flusher, memory);
    next.log = log;
    next.ticket = ticket;
    next.complete = complete;
    next.mayLack = true; // the snapshot replaces all that the log still has
    next.unwritten.add(new StoredChange.Begun());
    return next;
  }

  /** Whether the log can be written, and nothing is in flight. */
  boolean isIdle() {
    return log.isPresent() && writing.isEmpty() && saving.isEmpty() && !isFlushing();
  }

  /** Whether a snapshot has followed the first call for that erasure. If not, one is due. */
  boolean saveFor(long id) {
    erasure = id;
    return savedFor == id && !isFlushing();
  }

  /** No flush follows a snapshot at the end, so that need not wait for the one before. */
  private boolean isFlushing() {
    return !ending && flusher.isPresent() && flusher.get().isBusy();
  }

  /** Whether the heap has too much that waits for the disk or a storage engine. */
  boolean isCongested() {
    return flusher.isPresent()
        ? flusher.get().isFarBehind() || unsaved.size() + unwritten.size() > MAX_UNSAVED
        : memory.isShort();
  }

  /** Tells the node's account what the table's latest changes hold. */
  public void countMemory() {
    memory.count(log.isPresent());
  }

  /** The partition has ended. */
  public void releaseMemory() {
    memory.close();
  }

  boolean lacksCapacityFor(Put put) {
    return flusher.isPresent() && flusher.get().lacksCapacityFor(put, state);
  }

  /** Whether a snapshot has failed that a storage engine waits for. */
  boolean awaitsRetry() {
    return flusher.isPresent() && !maySave;
  }

  /** Starts to write to a log whose contents the state already has. */
  public void begin(PartitionLogMessage.Opened opened) {
    log = Optional.of(opened.log());
    complete = opened.complete();
    bytes = opened.found().state().bytes();
    hasSnapshot = opened.found().chunks().isPresent();
  }

  /** Returns whether more or less is on disk than before. */
  boolean on(PartitionLogMessage about) {
    DotSet before = onDisk;
    switch (about) {
      case PartitionLogMessage.Opened opened -> openedAgain(opened);
      case PartitionLogMessage.Lost lost -> lost();
      case PartitionLogMessage.Replied replied -> replied(replied.reply());
      case PartitionLogMessage.Continue review -> {
        maySave = true;
        flusher.filter(_ -> !ending).ifPresent(present -> present.stores().deleteUnused());
      }
      case PartitionLogMessage.Flushed flushed ->
          flusher.filter(_ -> !ending).ifPresent(present -> present.flushed(flushed.delta()));
      case PartitionLogMessage.Shutdown _, PartitionLogMessage.EngineFailed _ -> {}
    }
    return !onDisk.equals(before);
  }

  /** The log has failed, and was opened again. The partition has all that it had. */
  private void openedAgain(PartitionLogMessage.Opened opened) {
    opened.found().chunks().ifPresent(Chunked.Chunks::release);
    begin(opened);
    unwritten.removeIf(StoredChange.Complete.class::isInstance); // it may no longer be true
    maySave = true;
    if (opened.replacesDamaged()) {
      onDisk = DotSet.NONE;
      mayLack = true;
    }
    mayLack |= !storage.isSync(); // confirmed changes that were not fsynced
  }

  private void lost() {
    log = Optional.empty();
    writing.ifPresent(batch -> unwritten.addAll(batch.changes()));
    writing = Optional.empty();
    endSaving();
  }

  private void endSaving() {
    saving = Optional.empty();
    memory.snapshotEnded();
  }

  /** The changes for the next batch. */
  UnsavedChanges unsaved() {
    return unsaved;
  }

  /** All writes that a loss of power leaves. */
  DotSet onDisk() {
    return onDisk;
  }

  /** Whether the partition knows something that may not be on disk. */
  boolean isBehind() {
    return !unsaved.isEmpty() || !onDisk.equals(state.versionVector());
  }

  /**
   * Writes the unsaved changes, unless the log is busy.
   *
   * @param known whether the partition has all that others count on
   * @param force whether a client or a replica waits for the fsync
   */
  void write(StoredChange.Complete known, boolean force) {
    flusher.ifPresent(present -> present.reportHeap(state));
    if (log.isEmpty() || writing.isPresent()) {
      return;
    }
    boolean forced = force || storage.isSync();
    List<StoredChange> changes = new ArrayList<>(unwritten);
    unwritten.clear();
    changes.addAll(unsaved.take());
    boolean isOld = retained.bytes() > storage.logBytes().getAsLong();
    boolean isDue = mayLack || isOld || bytes > storage.logBytes().getAsLong() || isSaveDue();
    boolean saves = isDue && maySave && saving.isEmpty() && !isFlushing();
    StoredChange.Complete toRecord = toRecord(known);
    if (!toRecord.equals(complete)
        || (changes.isEmpty() && (saves || (forced && !onDisk.equals(state.versionVector()))))) {
      complete = toRecord;
      changes.add(toRecord); // also fsyncs the earlier changes
    }
    memory.batchBegun();
    if (changes.isEmpty()) {
      memory.batchWritten();
      countMemory();
    } else {
      write(new Batch(++ticket, changes, state.versionVector(), forced), saves);
    }
  }

  private boolean isSaveDue() {
    return !ending && (savedFor != erasure || (flusher.isPresent() && flusher.get().isDue(bytes)));
  }

  /** With {@code async}, the log may lack something until the node stops in order. */
  private StoredChange.Complete toRecord(StoredChange.Complete known) {
    return !mayLack && (ending || storage.isSync()) ? known : known.not();
  }

  private void write(Batch batch, boolean saves) {
    List<PartitionEvent> events = new ArrayList<>();
    long size = 0;
    for (StoredChange change : batch.changes()) {
      events.add(
          batch.forced() ? new PartitionEvent.Forced(change) : new PartitionEvent.MayWait(change));
      size += change.bytes();
    }
    if (!saves) {
      bytes += size;
      send(new DurableLog.Append<>(events, batch.ticket(), replyTo), batch);
      return;
    }
    retained.settled();
    if (bytes + size == 0 && !mayLack && !isSaveDue()) { // the log is not large, but old
      if (!hasSnapshot) {
        events.addFirst(new PartitionEvent.Forced(new StoredChange.Begun()));
      }
      send(new DurableLog.Rewrite<>(events, batch.ticket(), replyTo), batch);
      return;
    }
    Chunked.Chunks chunks =
        flusher.isPresent() ? flusher.get().snapshot(state) : new PartitionChunks(state);
    saving = Optional.of(new Saving(batch.ticket(), batch.versionVector(), bytes + size, erasure));
    memory.snapshotBegun(batch.changes().stream().mapToLong(StoredChange::bytes).max().orElse(0));
    bytes = 0;
    PartitionEvent head = new PartitionEvent.Forced(complete);
    Chunked snapshot = new Chunked(head, chunks);
    send(new DurableLog.SaveSnapshot<>(events, snapshot, batch.ticket(), replyTo), batch);
  }

  private void send(DurableLog.Command<PartitionEvent> command, Batch batch) {
    writing = Optional.of(batch);
    log.orElseThrow().tell(command);
  }

  private void replied(DurableLog.Reply reply) {
    long answered = reply.ticket();
    Optional<Batch> written = writing.filter(batch -> batch.ticket() == answered);
    Optional<Saving> saved = saving.filter(each -> each.ticket() == answered);
    switch (reply) {
      case DurableLog.Done _ when written.isPresent() -> {
        writing = Optional.empty();
        memory.batchWritten();
        if (written.get().forced() && !mayLack) {
          onDisk = written.get().versionVector();
        }
      }
      case DurableLog.SnapshotSaved _ when saved.isPresent() -> {
        endSaving();
        hasSnapshot = true;
        savedFor = saved.get().erasure();
        flusher.filter(_ -> !ending).ifPresent(PartitionFlusher::saved);
        if (mayLack) {
          mayLack = false;
          onDisk = saved.get().versionVector();
        }
      }
      case DurableLog.SnapshotFailed _ when saved.isPresent() -> {
        endSaving();
        bytes += saved.get().replaces();
        maySave = false;
      }
      default -> {} // from a log that has failed
    }
  }

  /** Writes all that is left. Returns whether there is nothing more to wait for. */
  boolean shutDown(StoredChange.Complete known) {
    ending = true;
    write(known, true);
    return log.isEmpty() || (writing.isEmpty() && !isBehind());
  }

  /**
   * Saves the state after a failure of the engine: with {@code async}, the log may lack
   * acknowledged writes. Only a snapshot can do that without reads of the store. Returns whether it
   * is on disk.
   */
  public boolean salvage(PartitionLogMessage about) {
    ending = true;
    on(about);
    if (salvaging && !mayLack) {
      return true;
    }
    if (log.isPresent() && writing.isEmpty() && saving.isEmpty() && maySave) {
      salvaging = true;
      mayLack = true;
      complete = complete.not();
      write(new Batch(++ticket, List.of(complete), state.versionVector(), true), true);
    }
    return false;
  }
}
