package dev.memdi.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.api.Revision;
import dev.memdi.catalog.command.OneShardRouter;
import dev.memdi.catalog.entry.CatalogCodec;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.CatalogFile;
import dev.memdi.catalog.entry.ClusterCatalog;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that keeps its cached catalog in a file. */
class CatalogFileWriterTest {
  private static final NodeId NODE = new NodeId("a", 0xfeedL);

  private final ActorTestKit kit = ActorTestKit.create();
  private final TestProbe<Object> probe = kit.createTestProbe();
  private final InMemoryFile file = new InMemoryFile();

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  private static final class InMemoryFile implements CatalogFile {
    private volatile Bytes content = Bytes.EMPTY;

    @Override
    public Bytes read() {
      return content;
    }

    @Override
    public void write(Bytes changed) {
      content = changed;
    }
  }

  /** Starts a node with what is in the file. Returns the catalogs that its readers are given. */
  private List<ClusterCatalog> start(OneShardRouter router) {
    List<ClusterCatalog> seen = new CopyOnWriteArrayList<>();
    ActorRef<CatalogFileWriter.Command> writer =
        kit.spawn(CatalogFileWriter.create(file, router, NODE));
    kit.spawn(
        CatalogFollower.create(
            router,
            CatalogFileWriter.read(file),
            catalog -> {
              seen.add(catalog);
              writer.tell(new CatalogFileWriter.CatalogChanged(catalog));
            }));
    return seen;
  }

  private static void set(OneShardRouter router, String key) {
    Operation write = Operation.Set.of(Key.utf8(key), Bytes.utf8("value=1\n"));
    router.submit(
        new Request(write, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5)), _ -> {});
  }

  private void awaitInFile(String... keys) {
    probe.awaitAssert(
        Duration.ofSeconds(10),
        () -> {
          assertThat(keys(CatalogFileWriter.read(file).orElseThrow())).containsExactly(keys);
          return null;
        });
  }

  private void awaitLast(List<ClusterCatalog> seen, String... keys) {
    probe.awaitAssert(
        Duration.ofSeconds(10),
        () -> {
          assertThat(seen).isNotEmpty();
          assertThat(keys(seen.getLast())).containsExactly(keys);
          return null;
        });
  }

  private static List<String> keys(ClusterCatalog catalog) {
    return catalog.entries().keySet().stream().map(key -> key.bytes().utf8()).toList();
  }

  @Test
  @Tag("long")
  void aNodeContinuesFromItsCacheAndHearsWhatItMissed() {
    OneShardRouter router = new OneShardRouter();
    set(router, "node/a");
    start(router);
    awaitInFile("cluster", "node/a");
    ClusterCatalog kept = CatalogFileWriter.read(file).orElseThrow();

    set(router, "node/b");
    List<ClusterCatalog> seen = start(router);

    awaitLast(seen, "cluster", "node/a", "node/b");
    assertThat(seen.getFirst()).isEqualTo(kept);
  }

  /** As when a catalog in memory was lost: its revisions start again. */
  @Test
  @Tag("long")
  void aCacheOfAnEarlierLifeOfTheCatalogIsNotUsed() {
    OneShardRouter earlier = new OneShardRouter();
    set(earlier, "node/gone");
    start(earlier);
    awaitInFile("cluster", "node/gone");
    OneShardRouter router = new OneShardRouter();
    set(router, "node/a");
    set(router, "node/b");
    set(router, "cluster");

    List<ClusterCatalog> seen = start(router);

    awaitLast(seen, "cluster", "node/a", "node/b");
    assertThat(seen).noneMatch(catalog -> keys(catalog).contains("node/gone"));
  }

  @Test
  void aDamagedFileIsPassedOver() {
    TreeMap<Key, ClusterCatalog.Stored> entries = new TreeMap<>();
    entries.put(
        Key.utf8("setting/x"),
        new ClusterCatalog.Stored(CatalogEntry.EMPTY.with("value", "a\nb"), new Revision(7)));
    ClusterCatalog catalog = new ClusterCatalog(9, entries);
    byte[] whole = CatalogCodec.encode(catalog).array();
    file.write(Bytes.wrap(whole));
    assertThat(CatalogFileWriter.read(file)).contains(catalog);

    for (int i = 0; i < whole.length; i++) {
      byte[] damaged = whole.clone();
      damaged[i] ^= 1;
      file.write(Bytes.wrap(damaged));
      assertThat(CatalogFileWriter.read(file)).as("byte " + i).isEqualTo(Optional.empty());
      file.write(Bytes.wrap(Arrays.copyOf(whole, i)));
      assertThat(CatalogFileWriter.read(file)).as("length " + i).isEqualTo(Optional.empty());
    }
  }
}
