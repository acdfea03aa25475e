package dev.memdi.node.engine;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.EngineStore;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node whose engine, named by its class, stalls every flush or never closes. */
@Timeout(120)
@Tag("cluster")
@Tag("long")
class StalledEngineTest {
  private static final int SHARDS = 64;
  private static final CompletableFuture<Void> END = new CompletableFuture<>();
  private static final AtomicInteger STORES = new AtomicInteger();
  private static final AtomicInteger ENGINES = new AtomicInteger();

  private abstract static class EmptyEngine implements Engine {
    @Override
    public EngineStore open(String name) {
      return new EmptyStore();
    }

    @Override
    public List<String> names() {
      return List.of();
    }

    @Override
    public void delete(String name) {}
  }

  public static final class Stalling extends EmptyEngine {
    public Stalling(EngineOptions options) {
      ENGINES.incrementAndGet();
    }

    @Override
    public EngineStore open(String name) {
      STORES.incrementAndGet();
      return super.open(name);
    }

    @Override
    public void close() {
      ENGINES.decrementAndGet();
    }
  }

  private static final class EmptyStore implements EngineStore, EngineStore.View {
    @Override
    public void write(List<Change> ascending) {
      END.join();
      throw EngineException.failure("the test has ended", null);
    }

    @Override
    public byte[] get(byte[] key) {
      return null;
    }

    @Override
    public void scanBackward(byte[] from, byte[] to, Visitor visitor) {}

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {}

    @Override
    public void sync() {}

    @Override
    public View view() {
      return this;
    }

    @Override
    public long diskBytes() {
      return 0;
    }

    @Override
    public void close() {}
  }

  private static MemdiTestKit start(Path data, int shards, Class<? extends Engine> engine) {
    String settings =
        """
        memdi.node.data = "%s"
        memdi.cluster { shards = %d, durability = async, engine = "%s" }
        memdi.raft.snapshot.log-entries = 4
        memdi.requests.timeout = 60s
        """
            .formatted(data, shards, engine.getName());
    return MemdiTestKit.start(1, ConfigFactory.parseString(settings));
  }

  @Test
  void readsContinueWhileTheFlushesOfAllShardsStall(@TempDir Path data) throws Exception {
    try (MemdiTestKit node = start(data, SHARDS, Stalling.class)) {
      try {
        AtomicInteger keys = new AtomicInteger();
        Await.that(
            "each shard has a snapshot to flush",
            () -> {
              CompletableFuture<?>[] writes = new CompletableFuture<?>[2 * SHARDS];
              for (int i = 0; i < writes.length; i++) {
                Key key = Key.utf8("k" + keys.incrementAndGet());
                writes[i] = node.keyValues(0).set(key, Bytes.EMPTY).toCompletableFuture();
              }
              CompletableFuture.allOf(writes).join();
              return STORES.get() >= SHARDS;
            });

        for (int i = 0; i < 2 * SHARDS; i++) { // a missing key needs the engine
          var read = node.keyValues(0).get(Key.utf8("missing" + i)).toCompletableFuture();
          assertThat(read.get(30, SECONDS)).isEmpty();
        }
        assertThat(ENGINES).hasValue(1);
      } finally {
        END.complete(null);
      }
    }
    assertThat(ENGINES).as("the engine closes with its node").hasValue(0);
  }

  public static final class NeverClosing extends EmptyEngine {
    static final CompletableFuture<Void> RELEASED = new CompletableFuture<>();

    public NeverClosing(EngineOptions options) {}

    @Override
    public void close() {
      RELEASED.join();
    }
  }

  @Test
  void nodeStopsAlthoughItsEngineNeverCloses(@TempDir Path data) {
    MemdiTestKit node = start(data, 1, NeverClosing.class);
    try {
      assertThat(CompletableFuture.runAsync(node::close)).succeedsWithin(60, SECONDS);
    } finally {
      NeverClosing.RELEASED.complete(null);
    }
  }
}
