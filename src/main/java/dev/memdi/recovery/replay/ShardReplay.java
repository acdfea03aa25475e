package dev.memdi.recovery.replay;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.api.jdk.IoConsumer;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.command.Popped;
import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.rocksdb.RocksEngine;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.SnapshotAssembler;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StoreRules;
import dev.memdi.store.history.HistoryRecord;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.ParticipantState;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.Table;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.table.layered.ReplicaStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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

  /** The table may take a quarter of the heap: its state before an entry is kept beside it. */
  private static final int HEAP_PER_TABLE_BYTE = 4;

  /** A table takes up to five times the size of its chunks, which are kept beside it. */
  private static final int HEAP_PER_CHUNK_BYTE = 10;

  /**
   * Where a shard moves when it outgrows the heap.
   *
   * @param directory gets a scratch RocksDB store, which closing the replay deletes
   * @param heapBytes the size of the whole heap
   */
  public record Spill(Path directory, long heapBytes) {
    public static final Spill NEVER = new Spill(Path.of(""), Long.MAX_VALUE);
  }

  /** Ends an entry between two of its commands. */
  private static final class HeapFull extends RuntimeException {
    private static final long serialVersionUID = 1L;

    HeapFull() {
      super(null, null, false, false);
    }
  }

  /** One entry may have many commands that each copy a large value, so each is checked. */
  private final StateMachine.OutcomeListener afterCommand =
      new StateMachine.OutcomeListener() {
        @Override
        public void answered(int burst, long sequence, Outcome outcome) {
          limitHeap();
        }

        @Override
        public void expired(long untilMillis) {
          limitHeap();
        }

        @Override
        public void committed(CommitMessage.Commit commit) {
          lastCommits.add(commit);
        }
      };

  private final List<CommitMessage.Commit> lastCommits = new ArrayList<>(); // of the last entry

  private final int shard;
  private final Spill spill;
  private final List<Bytes> chunks = new ArrayList<>(); // of a snapshot that is read into the heap
  private long chunkBytes;
  private boolean keepsHistory;
  private Optional<ReplicaStores> stores;
  private Table table;
  private StateMachine state;
  private SnapshotAssembler assembler;
  private @Nullable ScratchDirectory scratch;
  private @Nullable Engine engine; // in the scratch directory

  private ShardReplay(int shard, Optional<ReplicaStores> stores, Spill spill) {
    this.shard = shard;
    this.spill = spill;
    this.stores = stores;
    this.table = emptyTable(stores);
    this.state = new StateMachine(shard, /* historyBytes= */ 0, StoreRules.SOUND, table);
    this.assembler = new SnapshotAssembler(shard, stores);
  }

  private static Table emptyTable(Optional<ReplicaStores> stores) {
    return stores.<Table>map(LayeredTable::new).orElseGet(MemoryTable::new);
  }

  /**
   * Keeps the rows in the heap while they fit, and then in a scratch store. Its failures are {@link
   * EngineException}s.
   *
   * @param shard the number in the cluster, as the shard's chunks have it
   */
  public static ShardReplay inHeap(int shard, Spill spill) {
    return new ShardReplay(shard, Optional.empty(), spill);
  }

  /** Keeps the rows in these stores, which it changes. A snapshot may name one of them. */
  public static ShardReplay inStores(int shard, ReplicaStores stores) {
    return new ShardReplay(shard, Optional.of(stores), Spill.NEVER);
  }

  /** Adds the next chunk of a snapshot. The last one installs it, unless the state is newer. */
  public void addChunk(Bytes chunk) {
    if (stores.isEmpty() && chunkBytes + chunk.length() > spill.heapBytes / HEAP_PER_CHUNK_BYTE) {
      moveToScratch(state.capture(PAGE_BYTES));
    }
    assembler.add(chunk);
    if (assembler.isComplete()) {
      if (!state.install(assembler.snapshot())) {
        assembler.discard();
      }
      assembler = new SnapshotAssembler(shard, stores);
      chunks.clear();
      chunkBytes = 0;
    } else if (stores.isEmpty()) {
      chunks.add(chunk);
      chunkBytes += chunk.length();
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
    if (stores.isEmpty()) {
      ShardSnapshot before = state.capture(PAGE_BYTES); // shares the rows, and needs no release
      try {
        execute(entry);
        return;
      } catch (HeapFull _) {
        moveToScratch(before);
      }
    }
    execute(entry);
  }

  /** Applies an entry, and passes on its changes of keys. Returns the batches that it commits. */
  public List<CommitMessage.Commit> apply(Entry entry, Consumer<HistoryRecord> changes) {
    keepsHistory = true;
    state.limitHistory(Long.MAX_VALUE);
    lastCommits.clear();
    apply(entry);
    state.visitChanges(entry.first(), changes);
    state.limitHistory(0);
    keepsHistory = false;
    return List.copyOf(lastCommits);
  }

  private void execute(Entry entry) {
    lastCommits.clear();
    state.apply(
        entry.first(),
        entry.stamp(),
        entry.payload() instanceof Payload.Commands commands ? commands.bursts() : List.of(),
        afterCommand);
    if (entry.last() > state.appliedIndex()) {
      state.skipTo(entry.last());
    }
  }

  private void limitHeap() {
    if (stores.isPresent() && state.footprint() > FLUSH_BYTES) {
      flush();
    } else if (stores.isEmpty() && state.footprint() > spill.heapBytes / HEAP_PER_TABLE_BYTE) {
      throw new HeapFull();
    }
  }

  /** Continues in a scratch store, from that state in the heap and the chunks after it. */
  private void moveToScratch(ShardSnapshot from) {
    try {
      scratch = ScratchDirectory.below(spill.directory);
    } catch (IOException e) {
      throw EngineException.failure("can't create a scratch store: " + e, e);
    }
    engine = new RocksEngine(new EngineOptions(scratch.path(), ENGINE_MEMORY));
    stores =
        Optional.of(
            new ReplicaStores(
                "rocksdb", engine, "replay", new AtomicLong()::incrementAndGet, FlushRules.SOUND));
    table = emptyTable(stores);
    state = new StateMachine(shard, keepsHistory ? Long.MAX_VALUE : 0, StoreRules.SOUND, table);
    assembler = new SnapshotAssembler(shard, stores);
    List<Bytes> pending = List.copyOf(chunks);
    chunks.clear();
    for (int number = 0; from.index() > 0 && number < from.chunkCount(); number++) {
      addChunk(from.chunk(number));
    }
    pending.forEach(this::addChunk);
  }

  /**
   * Applies a write that no log has, at the next index, even if the shard is frozen, loading or
   * retired.
   *
   * @return whether it has removed a part of a flush, so that it must be repeated
   */
  public boolean applyNext(Operation.Write write) {
    state.forgetFreeze();
    long index = state.appliedIndex() + 1;
    StateMachine before = state;
    long progress = state.lockProgress();
    BurstEncoder burst = new BurstEncoder(OWN_SESSION);
    burst.add(index, write);
    apply(new Entry(0, index, stampMillis(), new Payload.Commands(List.of(burst.build(index)))));
    return state.lockProgress() != (state.equals(before) ? progress : 0); // a move counts from 0
  }

  /** The rows, for reads. A move to a scratch store replaces the table. */
  public Table table() {
    return table;
  }

  public boolean isFrozen() {
    return state.freeze().frozen();
  }

  /** The shard's part in two-phase commit. */
  public ParticipantState transactions() {
    return state.transactions();
  }

  public ShardLifecycle lifecycle() {
    return state.lifecycle();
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
  public void export(long shardTime, IoConsumer<CopyStream.Page> sink) throws IOException {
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
    try (var _ = scratch) {
      if (engine != null) {
        engine.close();
      }
    }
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
