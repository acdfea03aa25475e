package dev.memdi.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
                assertThat(files.findAny().isPresent()).isEqualTo(usesDisk);
              }
              state.export(
                  point.state().shardTimes().get(shard), page -> entries.addAll(page.entries()));
            });
    return entries;
  }
}
