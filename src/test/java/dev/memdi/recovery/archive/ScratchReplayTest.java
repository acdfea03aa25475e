package dev.memdi.recovery.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.SmallHeap;
import dev.memdi.api.Result;
import dev.memdi.recovery.archive.store.DirectoryStore;
import dev.memdi.recovery.backup.BackupReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ScratchReplayTest {
  @TempDir Path scratch;

  /** The entries are larger than a delta, so the replay flushes. */
  @Test
  void aShardThatMayExceedTheHeapIsRebuiltOnDisk() throws IOException {
    var keyspace = new ScriptedKeyspace(new MapStore(), "default");
    keyspace.set("of the base", "1");
    keyspace.set("key 7", "old");
    keyspace.base();
    for (int write = 0; write < 800; write++) {
      keyspace.set("key " + write % 600, write + "x".repeat(100_000));
    }
    keyspace.point();

    List<Result.Entry> inHeap = replay(keyspace.archive(), Long.MAX_VALUE, false);
    assertThat(inHeap).hasSize(601);
    assertThat(replay(keyspace.archive(), 0, true).equals(inHeap)).as("the same keys").isTrue();
    assertThat(scratch).isEmptyDirectory();
  }

  @Test
  void oneShortEntryMayMakeMoreDataThanTheHeapHolds() throws Exception {
    Path target = scratch.resolve("archive");
    var keyspace = new ScriptedKeyspace(new DirectoryStore(target), "default");
    keyspace.base();
    keyspace.pipeline(
        IntStream.range(0, 2_000)
            .mapToObj(i -> List.of("RPUSH", "list", "x".repeat(1_000)))
            .toList());
    keyspace.pipeline(
        IntStream.range(0, 70).mapToObj(i -> List.of("COPY", "list", "c" + i)).toList());
    keyspace.point();
    Path file = scratch.resolve("backup");

    SmallHeap.run("restore", target.toString(), "--time", "latest", "--to-file", file.toString());

    assertThat(BackupReader.read(file, (_, _, _) -> {}).keys()).isEqualTo(71);
  }

  /** Commands that are not idempotent show one that is lost or duplicated at the move. */
  @Test
  void keysAreTheSameWhereverTheReplayMovesToDisk() throws IOException {
    var keyspace = new ScriptedKeyspace(new MapStore(), "default");
    Random random = new Random(1);
    for (int entry = 0; entry < 12; entry++) {
      List<List<String>> commands = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        String list = "list" + random.nextInt(3);
        commands.add(List.of("RPUSH", list, i + "x".repeat(entry < 2 ? 10 : 500_000)));
        commands.add(List.of("INCR", "count"));
        commands.add(List.of("COPY", list, "copy", "REPLACE"));
      }
      keyspace.pipeline(commands);
      if (entry == 1) {
        keyspace.base();
      }
    }
    keyspace.point();

    List<Result.Entry> inHeap = replay(keyspace.archive(), Long.MAX_VALUE, false);
    for (long heapBytes : List.of(5_000L, 1L << 20, 90L << 20)) {
      assertThat(replay(keyspace.archive(), heapBytes, true).equals(inHeap))
          .as("the same keys with a heap of %d bytes", heapBytes)
          .isTrue();
    }
  }

  private List<Result.Entry> replay(KeyspaceArchive archive, long heapBytes, boolean usesDisk)
      throws IOException {
    List<Result.Entry> entries = new ArrayList<>();
    var _ =
        PointReplay.restore(
            archive,
            archive.lastPointUntil(Long.MAX_VALUE).orElseThrow(),
            new PointReplay.Workspace(scratch, heapBytes, _ -> {}),
            (shard, point, state) -> {
              try (Stream<Path> files = Files.list(scratch)) {
                boolean isEmpty = state.appliedIndex() == 1;
                assertThat(files.findAny().isPresent()).isEqualTo(usesDisk && !isEmpty);
              }
              state.export(
                  point.state().shardTimes().get(shard), page -> entries.addAll(page.entries()));
            });
    return entries;
  }
}
