package dev.memdi.durable.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.FileDisk;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.durable.journal.Pace;
import dev.memdi.raft.storage.LogWriter;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StateMachines;
import dev.memdi.store.StoreRules;
import dev.memdi.table.MemoryTable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts what a pass over a snapshot allocates, as a multiple of the table's values. */
class SnapshotGarbageTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int KEYS = 8000;
  private static final int VALUE_BYTES = 1000;
  private static final int CHUNK_BYTES = 128 << 10;

  private final ShardSnapshot snapshot = filled();

  private interface Pass {
    void run() throws IOException;
  }

  private static ShardSnapshot filled() {
    var state = new StateMachine(0, 1 << 20, StoreRules.SOUND, new MemoryTable());
    var random = new SplittableRandom(1);
    for (int index = 1; index <= KEYS; index++) {
      byte[] value = new byte[VALUE_BYTES];
      for (int i = 0; i < value.length; i += 2) {
        value[i] = (byte) random.nextInt();
      }
      var burst = new BurstEncoder(7);
      burst.add(index, Operation.Set.of(Key.utf8("key" + index), Bytes.wrap(value)));
      state.apply(index, 0, List.of(burst.build(index)), StateMachines.NOBODY);
    }
    return state.capture(CHUNK_BYTES);
  }

  private static double garbageOf(Pass pass) throws IOException {
    pass.run(); // loads the classes
    long before = THREADS.getCurrentThreadAllocatedBytes();
    pass.run();
    return (THREADS.getCurrentThreadAllocatedBytes() - before) / ((double) KEYS * VALUE_BYTES);
  }

  @Test
  void saveAndVerificationReuseTheirArrays(@TempDir Path folder) throws IOException {
    var head = new SnapshotRun.Sample(1, snapshot.chunkCount(), 0).snapshot();
    var settings = new SnapshotSettings(folder, 1, 4 << 20, 0, false);
    try (Disk disk = FileDisk.open(folder)) {
      Pass save =
          () -> {
            Optional<Chunked.Chunks> chunks = Optional.of(LogWriter.Chunks.of(snapshot, false));
            SnapshotRun.finish(
                new SnapshotSave(
                    disk, head, chunks, settings, new SnapshotRun.Heard(), Pace.full()));
          };
      assertThat(garbageOf(save)).isLessThan(0.25);
    }
  }

  @Test
  void chunksForAFollowerAreAllocatedOnce() throws IOException {
    Pass transfer =
        () -> {
          for (int i = 0; i < snapshot.chunkCount(); i++) {
            snapshot.chunk(i);
          }
        };
    assertThat(garbageOf(transfer)).isLessThan(1.25);
  }

  @Test
  void backupAllocatesOnlyItsEntriesAndTheirRecords() throws IOException {
    Pass backup =
        () -> {
          var encoder = new CopyStream.Encoder();
          ShardSnapshot.Page page;
          long next = 0;
          do {
            page = snapshot.page(next, CHUNK_BYTES, 0);
            encoder.encode(new CopyStream.Page(page.entries(), false));
            next = page.next();
          } while (!page.last());
        };
    assertThat(garbageOf(backup)).isLessThan(2.5);
  }
}
