package dev.memdi.replay;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.command.Popped;
import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.rocksdb.RocksEngine;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.SnapshotAssembler;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StoreRules;
import dev.memdi.store.transaction.ParticipantState;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.Table;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.table.layered.ReplicaStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The state of one shard, rebuilt from a snapshot and the log entries after it. It needs no node
 * and no actor. Not thread-safe. After an exception, it can only be closed.
 */
public final class ShardReplay implements AutoCloseable {

  private static final int PAGE_BYTES = 1 << 20;
  private static final long FLUSH_BYTES = 16 << 20;
  private static final long ENGINE_MEMORY = 64 << 20;

  /** The incarnations of nodes are random, so none has this one. */
  private static final long OWN_SESSION = 0x7265706C6179L;

  private static final StateMachine.OutcomeListener NO_CLIENTS =
      new StateMachine.OutcomeListener() {
        @Override
        public void answered(int burst, long sequence, Outcome outcome) {}

        @Override
        public void expired(long untilMillis) {}
      };

  /** Receives the keys of a shard. */
  public interface PageSink {
    void accept(CopyStream.Page page) throws IOException;
  }

  private final int shard;
  private final Optional<ReplicaStores> stores;
  private final Runnable onClose;
  private final StateMachine state;
  private SnapshotAssembler assembler;

  private ShardReplay(int shard, Optional<ReplicaStores> stores, Runnable onClose) {
    this.shard = shard;
    this.stores = stores;
    this.onClose = onClose;
    Table table = stores.<Table>map(LayeredTable::new).orElseGet(MemoryTable::new);
    this.state = new StateMachine(shard, /* historyBytes= */ 0, StoreRules.SOUND, table);
    this.assembler = new SnapshotAssembler(shard, stores);
  }

  /**
   * Keeps the rows in the heap.
   *
   * @param shard the number in the cluster, as the shard's chunks have it
   */
  public static ShardReplay inHeap(int shard) {
    return new ShardReplay(shard, Optional.empty(), () -> {});
  }

  /**
   * Keeps the rows in a scratch RocksDB store below that directory, so a shard may exceed the heap.
   * Closing deletes the store. Its failures are {@link dev.memdi.engine.EngineException}s.
   */
  public static ShardReplay inScratch(int shard, Path directory) throws IOException {
    ScratchDirectory scratch = ScratchDirectory.below(directory);
    Engine engine;
    try {
      engine = new RocksEngine(new EngineOptions(scratch.path(), ENGINE_MEMORY));
    } catch (RuntimeException e) {
      scratch.close();
      throw e;
    }
    ReplicaStores stores =
        new ReplicaStores(
            "rocksdb", engine, "replay", new AtomicLong()::incrementAndGet, FlushRules.SOUND);
    return new ShardReplay(
        shard,
        Optional.of(stores),
        () -> {
          try (scratch) {
            engine.close();
          }
        });
  }

  /** Keeps the rows in these stores, which it changes. A snapshot may name one of them. */
  public static ShardReplay inStores(int shard, ReplicaStores stores) {
    return new ShardReplay(shard, Optional.of(stores), () -> {});
  }

  /** Adds the next chunk of a snapshot. The last one installs it, unless the state is newer. */
  public void addChunk(Bytes chunk) {
    assembler.add(chunk);
    if (assembler.isComplete()) {
      if (!state.install(assembler.snapshot())) {
        assembler.discard();
      }
      assembler = new SnapshotAssembler(shard, stores);
    }
  }

  /**
   * Applies an entry, unless the state has it already.
   *
   * @throws IllegalStateException if entries or chunks before it are missing
   */
  public void apply(Entry entry) {
    checkNoChunkIsMissing();
    if (entry.last() <= state.appliedIndex()) {
      return;
    }
    state.apply(
        entry.first(),
        entry.stamp(),
        entry.payload() instanceof Payload.Commands commands ? commands.bursts() : List.of(),
        NO_CLIENTS);
    if (entry.last() > state.appliedIndex()) {
      state.skipTo(entry.last());
    }
    if (stores.isPresent() && state.footprint() > FLUSH_BYTES) {
      flush();
    }
  }

  /**
   * Applies a write that no log has, at the next index, even if the shard is frozen.
   *
   * @return whether it has removed a part of a flush, so that it must be repeated
   */
  public boolean applyNext(Operation.Write write) {
    state.forgetFreeze();
    long index = state.appliedIndex() + 1;
    long progress = state.lockProgress();
    BurstEncoder burst = new BurstEncoder(OWN_SESSION);
    burst.add(index, write);
    apply(new Entry(0, index, stampMillis(), new Payload.Commands(List.of(burst.build(index)))));
    return state.lockProgress() != progress;
  }

  /** The shard's part in two-phase commit. */
  public ParticipantState transactions() {
    return state.transactions();
  }

  /** The pops that no node has confirmed, in the order of the log. */
  public List<Popped> unconfirmedPops() {
    return state.unconfirmedPops();
  }

  /** The last index that the state includes; 0 if it is empty. */
  public long appliedIndex() {
    return state.appliedIndex();
  }

  /** The shard time of the last entry that the state includes. */
  public long stampMillis() {
    return state.stamp();
  }

  /**
   * Passes on all keys, in pages that are not empty. More entries may be applied afterwards.
   *
   * @param shardTime TTLs count from it, or from the last stamp if that is later
   */
  public void export(long shardTime, PageSink sink) throws IOException {
    checkNoChunkIsMissing();
    ShardSnapshot snapshot = state.capture(PAGE_BYTES);
    try {
      ShardSnapshot.Page page;
      long position = 0;
      do {
        page = snapshot.page(position, PAGE_BYTES, Math.max(shardTime, stampMillis()));
        if (!page.entries().isEmpty()) {
          sink.accept(new CopyStream.Page(page.entries(), page.collections()));
        }
        position = page.next();
      } while (!page.last());
    } finally {
      snapshot.release();
    }
  }

  @Override
  public void close() {
    onClose.run();
  }

  private void flush() {
    ShardSnapshot snapshot = state.capture(PAGE_BYTES);
    snapshot.release();
    Delta delta = snapshot.delta().orElseThrow();
    delta.flush();
    state.flushed(delta);
  }

  private void checkNoChunkIsMissing() {
    if (assembler.next() > 0) {
      throw new IllegalStateException(
          "the snapshot of shard %d lacks chunk %d".formatted(shard, assembler.next()));
    }
  }
}
