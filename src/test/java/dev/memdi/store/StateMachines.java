package dev.memdi.store;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.Table;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Lets tests apply entries to state machines, and compare their states. */
public final class StateMachines {
  /** Ignores all outcomes. */
  public static final StateMachine.OutcomeListener NOBODY =
      new StateMachine.OutcomeListener() {
        @Override
        public void answered(int burst, long sequence, Outcome outcome) {}

        @Override
        public void expired(long untilMillis) {}
      };

  private static final int CHUNK_BYTES = 4 << 10;
  private static final long ODD = 0x9E3779B97F4A7C15L; // 2^64 / golden ratio: spreads bits well

  private StateMachines() {}

  /** Applies an entry of one burst, which takes the indices up to {@code lastIndex}. */
  public static void apply(
      StateMachine state, long stamp, Burst burst, long lastIndex, Consumer<Outcome> outcomes) {
    state.apply(
        state.appliedIndex() + 1,
        stamp,
        List.of(burst),
        new StateMachine.OutcomeListener() {
          @Override
          public void answered(int position, long sequence, Outcome outcome) {
            outcomes.accept(outcome);
          }

          @Override
          public void expired(long untilMillis) {}
        });
    if (lastIndex > state.appliedIndex()) {
      state.skipTo(lastIndex);
    }
  }

  public static boolean isLocked(StateMachine state, Operation operation) {
    return state.isLocked(operation);
  }

  public static StateMachine emptyAt(long appliedIndex) {
    StateMachine state = new StateMachine(1, 0, StoreRules.SOUND, new MemoryTable());
    state.skipTo(appliedIndex);
    return state;
  }

  /** A table with a view of the present state. */
  public static PublishedTable published(StateMachine state) {
    PublishedTable table = new PublishedTable();
    var _ = table.look();
    table.changed(state, StoreBounds.DEFAULT);
    return table;
  }

  /** Does what a store does after it has applied empty entries up to that index. */
  public static void publishApplied(PublishedTable table, long index) {
    table.changed(emptyAt(index), StoreBounds.DEFAULT);
  }

  /** A published table that runs its tasks at once. */
  public static PublishedTable withTasks(StateMachine state, Table table) {
    PublishedTable published = new PublishedTable();
    published.runTableTasksBy(task -> task.accept(table, state.appliedIndex()));
    return published;
  }

  /** The present rows. The caller releases them. */
  public static Table.View rows(StateMachine state) {
    return state.capture(CHUNK_BYTES).table();
  }

  /** A fingerprint of the whole state: equal for equal states, whatever led to them. */
  public static long digest(StateMachine state) {
    ShardSnapshot snapshot = state.capture(CHUNK_BYTES);
    long digest = digest(snapshot);
    snapshot.release();
    return digest;
  }

  /** The fingerprint of the snapshot's state, whatever the size of its chunks. */
  public static long digest(ShardSnapshot snapshot) {
    var same =
        new ShardSnapshot(
            0,
            snapshot.index(),
            snapshot.stampMillis(),
            CHUNK_BYTES,
            snapshot.sessions(),
            snapshot.delta().isEmpty() ? snapshot.table() : inMemory(snapshot).table(),
            snapshot.usesCommands(),
            Optional.empty());
    long digest = ODD;
    for (int i = 0; i < same.chunkCount(); i++) {
      Bytes chunk = same.chunk(i);
      int checksum = ByteBuffer.wrap(chunk.array()).getInt(chunk.length() - Integer.BYTES);
      digest = (digest ^ checksum ^ ((long) chunk.length() << 32)) * ODD;
      digest ^= digest >>> 29;
    }
    return digest;
  }

  /** The same state in the heap, by way of the chunks that a follower would get. */
  public static ShardSnapshot inMemory(ShardSnapshot snapshot) {
    SnapshotAssembler assembler = new SnapshotAssembler(snapshot.shard(), Optional.empty());
    while (!assembler.isComplete()) {
      assembler.add(snapshot.chunk(assembler.next()));
    }
    return assembler.snapshot();
  }
}
