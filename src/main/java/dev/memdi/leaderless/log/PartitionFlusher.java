package dev.memdi.leaderless.log;

import dev.memdi.durable.journal.Chunked;
import dev.memdi.engine.EngineException;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.data.EngineRows;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.DeltaEncoder;
import dev.memdi.table.layered.ReplicaStores;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Moves the delta of a partition into its store: a snapshot saves it, a worker flushes it, and the
 * table drops its cells. The index of a delta is the number of its snapshot.
 */
public final class PartitionFlusher {
  private static final int PIECE_BYTES = 128 << 10;

  /** The limit of the delta and of open context, in sizes at which a snapshot is due. */
  private static final int MAX_DELTAS = 3;

  private final PartitionStorage.InEngine engine;
  private final Executor worker;
  private final Consumer<PartitionLogMessage> partition;
  private Optional<Delta> saving = Optional.empty();
  private long index;
  private boolean owed;
  private boolean flushing;

  /**
   * @param worker may wait for the disk
   */
  public PartitionFlusher(
      PartitionStorage.InEngine engine, Executor worker, Consumer<PartitionLogMessage> partition) {
    this.engine = engine;
    this.worker = worker;
    this.partition = partition;
  }

  ReplicaStores stores() {
    return engine.stores();
  }

  private EngineRows rows() {
    return engine.table().engineRows();
  }

  /** The log names no store, and an fsync has made that final. */
  void deleteStores() {
    stores().abandon(true);
    stores().deleteUnused();
  }

  /** Bounds the heap during a recovery. Only for a store that no snapshot names yet. */
  void spill() {
    if (rows().deltaBytes() > engine.deltaBytes().getAsLong()) {
      Delta delta = engine.table().capture(++index);
      delta.flush();
      rows().flushed(delta);
    }
  }

  /** It is not flushed: the name of its snapshot may not be durable yet. */
  void restore(Delta delta) {
    engine.table().restore(delta);
    index = delta.index();
  }

  void recovering() {
    engine.table().setReplaying(true);
  }

  /** A snapshot follows at once. It completes a change of the engine, and frees unused stores. */
  void recovered() {
    engine.table().setReplaying(false);
    owed = !rows().isBlank();
  }

  boolean isBusy() {
    return flushing;
  }

  /** While the disk is full, each change is flushed, so that deletions free up space. */
  boolean isDue(long logBytes) {
    long limit = engine.isDiskFull().getAsBoolean() ? 0 : engine.deltaBytes().getAsLong();
    return owed || (!rows().isBlank() && Math.max(logBytes, rows().deltaBytes()) > limit);
  }

  boolean isFarBehind() {
    return rows().deltaBytes() > MAX_DELTAS * engine.deltaBytes().getAsLong();
  }

  /** During a full sync, each key that is written before its page arrives has open context. */
  boolean lacksCapacityFor(Put put, PartitionState state) {
    return state.openContextBytes() > MAX_DELTAS * engine.deltaBytes().getAsLong()
        && !state.versionVector().union(put.brings()).containsAll(put.versionVector());
  }

  void reportHeap(PartitionState state) {
    engine.table().setHeap(rows().deltaBytes() + state.metadataBytes());
  }

  /** Begins a snapshot. That of a blank table names no store, so it needs none. */
  Chunked.Chunks snapshot(PartitionState state) {
    saving = rows().isBlank() ? Optional.empty() : Optional.of(engine.table().capture(++index));
    if (saving.isEmpty()) {
      return new PartitionChunks(state);
    }
    if (!stores().rules().flushesAfterSave()) {
      flush(saving.get());
    }
    return new DeltaChunks(new DeltaEncoder(saving.get(), PIECE_BYTES), state.metadata());
  }

  /** The latest snapshot is on disk. */
  void saved() {
    owed = false;
    if (saving.isEmpty()) {
      stores().saved();
    } else if (stores().rules().flushesAfterSave()) {
      flush(saving.get());
    }
    saving = Optional.empty();
  }

  private void flush(Delta delta) {
    flushing = true;
    worker.execute(() -> {
      try {
        delta.flush();
        partition.accept(new PartitionLogMessage.Flushed(delta));
      } catch (RuntimeException e) {
        partition.accept(
            new PartitionLogMessage.EngineFailed(
                EngineException.in(e).orElseGet(() -> EngineException.failure(e.toString(), e))));
      }
    });
  }

  void flushed(Delta delta) {
    flushing = false;
    rows().flushed(delta);
  }
}
