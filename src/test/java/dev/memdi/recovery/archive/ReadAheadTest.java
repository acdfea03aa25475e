package dev.memdi.recovery.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.recovery.archive.store.ReadAhead;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class ReadAheadTest {
  private final Map<String, Thread> readers = new ConcurrentHashMap<>();
  private final MapStore store =
      new MapStore() {
        @Override
        public int parallelReads() {
          return 3;
        }

        @Override
        public InputStream read(String name) throws IOException {
          readers.put(name, Thread.currentThread());
          return super.read(name);
        }
      };

  @Test
  void fetchesAheadWithinItsLimitsAndKeepsTheOrder() throws IOException {
    List<Integer> sizes = List.of(1, 2, 3, 4, 8, 11, 1);
    List<Integer> begunAfterEach = List.of(3, 4, 4, 4, 5, 6, 7);
    for (int i = 0; i < sizes.size(); i++) {
      store.create("" + i, Bytes.wrap(new byte[sizes.get(i)]));
    }
    try (ReadAhead ahead = new ReadAhead(store, store.list(""), 10)) {
      for (int i = 0; i < sizes.size(); i++) {
        assertThat(ahead.next().readAllBytes()).hasSize(sizes.get(i));
        int begun = begunAfterEach.get(i);
        assertThat(Await.value("reads begin", readers::size, it -> it >= begun)).isEqualTo(begun);
      }
    }
    assertThat(readers.get("5")).as("above the limit").isSameAs(Thread.currentThread());
  }

  @Test
  void replayReadsSegmentsAheadAndNamesOneThatHasVanished() throws IOException {
    var keyspace = new ScriptedKeyspace(store, "default");
    keyspace.base();
    for (int i = 0; i < 6; i++) {
      keyspace.set("key", "" + i);
      keyspace.point();
    }
    KeyspaceArchive archive = keyspace.archive();
    var last = archive.lastPointUntil(Long.MAX_VALUE).orElseThrow();
    var workspace = new PointReplay.Workspace(Path.of("unused"), 1 << 30, _ -> {});
    String fourth = ObjectNames.segment("default", 4);

    var _ = PointReplay.restore(archive, last, workspace, (_, _, _) -> {});
    assertThat(readers.get(fourth)).isNotNull().isNotSameAs(Thread.currentThread());

    store.delete(fourth);
    assertThatThrownBy(() -> PointReplay.restore(archive, last, workspace, (_, _, _) -> {}))
        .isInstanceOf(DamagedObjectException.class)
        .hasMessageContainingAll(fourth, "missing");
  }
}
