package dev.memdi.leaderless.log;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.disk.RecoveryProgress;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.wire.StatesCodec;
import dev.memdi.table.layered.DeltaDecoder;
import java.util.Optional;

/**
 * Reads a log into an empty partition: its snapshot in either format, then its events.
 *
 * <p>With a storage engine, a snapshot of pages is merged into a new store, with a flush for each
 * full delta. No snapshot names that store yet, so a crash only repeats the work.
 */
public final class PartitionLoader {
  private final DurableLog.Recovered<StoredPartition> found;
  private final PartitionState state;
  private final Optional<PartitionFlusher> flusher;
  private final DeltaDecoder delta;
  private final int changes;
  private boolean hasDelta;
  private boolean isOpen; // the store of the delta
  private int read; // of the chunks

  public PartitionLoader(
      DurableLog.Recovered<StoredPartition> found,
      PartitionState state,
      Optional<PartitionFlusher> flusher) {
    this.found = found;
    this.changes = found.state().left();
    this.state = state;
    this.flusher = flusher;
    this.delta = new DeltaDecoder(flusher.map(PartitionFlusher::stores));
  }

  /** Reads one chunk or event. Returns false if there is none left. */
  public boolean readNext() {
    boolean hasChunk = read < found.chunks().map(Chunked.Chunks::count).orElse(0);
    Bytes chunk = hasChunk ? found.chunks().orElseThrow().chunk(read) : Bytes.EMPTY;
    if (read++ == 0) {
      flusher.ifPresent(PartitionFlusher::recovering);
      hasDelta = chunk.equals(DeltaChunks.FORMAT);
      if (hasDelta) {
        return true;
      }
      flusher.ifPresent(PartitionFlusher::deleteStores);
    }
    if (hasChunk && hasDelta) {
      readDelta(new ByteReader(chunk));
    } else if (hasChunk) {
      state.merge(PartitionChunks.read(chunk));
    } else {
      Optional<StoredChange> next = found.state().next();
      if (next.isEmpty()) {
        flusher.ifPresent(PartitionFlusher::recovered);
        return false;
      }
      apply(next.get());
    }
    flusher.filter(_ -> !hasDelta).ifPresent(PartitionFlusher::spill);
    return true;
  }

  public void report(RecoveryProgress progress) {
    int chunks = found.chunks().map(Chunked.Chunks::count).orElse(0);
    if (read < chunks) {
      progress.at(RecoveryProgress.Phase.LOADING, read, chunks);
    } else {
      progress.at(RecoveryProgress.Phase.REPLAYING, read - chunks, changes);
    }
  }

  private void readDelta(ByteReader in) {
    if (in.takeUpTo(DeltaChunks.METADATA, "the kind of a chunk") == DeltaChunks.DELTA) {
      delta.add(in);
      return;
    }
    if (!isOpen) {
      flusher.orElseThrow().restore(delta.open());
      isOpen = true;
    }
    state.restore(StatesCodec.readPage(in));
    in.expectEnd();
  }

  private void apply(StoredChange change) {
    switch (change) {
      case StoredChange.Keys keys -> state.merge(keys.put());
      case StoredChange.Synced synced -> state.merge(synced.page());
      case StoredChange.Begun _, StoredChange.Complete _ -> {}
    }
  }
}
