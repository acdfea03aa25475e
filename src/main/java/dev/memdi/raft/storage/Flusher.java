package dev.memdi.raft.storage;

import dev.memdi.config.RaftSettings;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.Store;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.FlushRules;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Moves the delta of a replica with a storage engine into its store.
 *
 * <pre>
 *   the delta is large ─► a snapshot saves it ─► a worker flushes it ─► the Store drops its cells
 * </pre>
 */
public final class Flusher {
  /** A snapshot is due at this size of the log or of the delta, unless the log's limit is lower. */
  private static final long MAX_BYTES = 16 << 20;

  private static final long RETRY_NANOS = 1_000_000_000;

  private final PublishedTable table;
  private final ActorRef<Store.Command> store;
  private final Executor worker;
  private final Executor replicator;
  private final FlushRules rules;
  private final BooleanSupplier diskIsFull;
  private final Map<Long, Delta> saving = new HashMap<>(); // by ticket
  private int flushing;
  private long flushedIndex;
  private boolean owed;
  private boolean failed;
  private long failedAt;

  /**
   * @param worker may wait for the disk
   * @param replicator runs tasks on the thread that calls this object
   * @param recovered whether the replica has loaded a snapshot. The next one then follows at once,
   *     which completes a change of the engine, and lets unused stores be deleted
   */
  public Flusher(
      PublishedTable table,
      ActorRef<Store.Command> store,
      Executor worker,
      Executor replicator,
      FlushRules rules,
      BooleanSupplier diskIsFull,
      boolean recovered) {
    this.table = table;
    this.store = store;
    this.worker = worker;
    this.replicator = replicator;
    this.rules = rules;
    this.diskIsFull = diskIsFull;
    this.owed = recovered;
  }

  /** The size of the log or of the delta at which a snapshot is due. */
  public static long limit(RaftSettings.Snapshot limits) {
    return Math.min(MAX_BYTES, limits.logBytes());
  }

  /** Whether no snapshot should begin now: its delta would repeat one that is in progress. */
  boolean isBusy(long now) {
    return flushing > 0 || (failed && now - failedAt < RETRY_NANOS);
  }

  /**
   * Whether a snapshot is due, whatever the size of the log. On a full disk any delta is due, since
   * a deletion frees space only after its flush.
   */
  boolean isDue(RaftSettings.Snapshot limits) {
    return owed || table.footprint() > (diskIsFull.getAsBoolean() ? 0 : limit(limits));
  }

  /** The log has got a snapshot to save. */
  void saving(long ticket, Delta delta) {
    saving.put(ticket, delta);
    if (!rules.flushesAfterSave()) {
      flush(delta);
    }
  }

  /**
   * @param flushes false if the replica stops, so that its next start does it
   */
  void saved(long ticket, boolean flushes) {
    Delta delta = saving.remove(ticket);
    if (delta != null && flushes && rules.flushesAfterSave()) {
      flush(delta);
    }
  }

  void notSaved(long ticket, long now) {
    saving.remove(ticket);
    failed = true;
    failedAt = now;
  }

  private void flush(Delta delta) {
    if (delta.index() < flushedIndex) {
      return; // the leader's snapshot was saved first, and has replaced the store
    }
    flushedIndex = delta.index();
    owed = false;
    flushing++;
    worker.execute(() -> {
      delta.flush();
      store.tell(new Store.Flushed(delta, () -> replicator.execute(() -> flushing--)));
    });
  }
}
