package dev.memdi.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.Watch;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A leaderless keyspace in RocksDB, on a real node. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class LeaderlessOnRocksTest {
  private static final Key HASH = Key.utf8("hash");
  private static final Key COUNTER = Key.utf8("counter");
  private static final Key MORTAL = Key.utf8("mortal");
  private static final Bytes VALUE = Bytes.utf8("v".repeat(1_000));

  @TempDir private Path folder;
  private final Map<Bytes, Bytes> fields = new HashMap<>();

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private static void run(MemdiTestKit cluster, Object command, String... arguments)
      throws Exception {
    Stream<String> at = Stream.of("--at", HttpOf.url(cluster.node(0)));
    Ended ended =
        Ended.run(command, Stream.concat(at, Stream.of(arguments)).toArray(String[]::new));
    assertThat(ended.code()).as(ended.err()).isZero();
  }

  private static KeyValues carts(MemdiTestKit cluster) {
    return cluster.node(0).keyspace("carts").within(Duration.ofSeconds(25));
  }

  private List<String> stores() {
    String[] names = new File(folder.toFile(), "data/engine-rocksdb").list();
    return Stream.of(names).filter(name -> !name.startsWith(".")).toList();
  }

  private void fill(KeyValues carts) throws Exception {
    Map<Key, Bytes> values = new HashMap<>();
    for (int i = 0; i < 500; i++) {
      values.put(Key.utf8("key " + i), VALUE);
      fields.put(Bytes.utf8("field " + i), VALUE);
    }
    get(carts.setAll(values));
    get(carts.hashes().setAll(HASH, fields));
    get(carts.hashes().setAll(Key.utf8("deleted"), fields));
    get(carts.increment(COUNTER, 5));
    get(carts.set(MORTAL, VALUE, Duration.ofHours(1)));
    get(carts.setIf(Condition.ABSENT, Key.utf8("lock"), VALUE));
    get(carts.delete(Key.utf8("deleted")));
  }

  private void assertFilled(KeyValues carts) throws Exception {
    assertThat(get(carts.count(Bytes.EMPTY))).isEqualTo(504);
    assertThat(get(carts.count(Bytes.utf8("key ")))).isEqualTo(500);
    assertThat(get(carts.get(Key.utf8("key 7"))).orElseThrow().value()).isEqualTo(VALUE);
    assertThat(get(carts.hashes().getAll(HASH))).isEqualTo(fields);
    assertThat(get(carts.hashes().size(Key.utf8("deleted")))).isZero();
    assertThat(get(carts.with(Ack.ALL).increment(COUNTER, 0))).isEqualTo(5);
    assertThat(get(carts.ttl(MORTAL))).isPresent();
  }

  private void assertWatchWorks(KeyValues carts) throws Exception {
    BlockingQueue<Changes.Event> heard = new LinkedBlockingQueue<>();
    Watch watch = get(carts.watch(HASH.bytes(), heard::add, _ -> {}));
    try {
      get(carts.delete(HASH));
      assertThat(heard.poll(30, TimeUnit.SECONDS).causes()).containsExactly(Cause.DELETE);
      get(carts.set(HASH, VALUE));
      assertThat(heard.poll(30, TimeUnit.SECONDS).value()).contains(VALUE);
      get(carts.delete(HASH));
      get(carts.hashes().setAll(HASH, fields));
    } finally {
      watch.close();
    }
  }

  @Test
  void dataSurviveARestartAndABackupAndADropDeletesTheStores() throws Exception {
    String settings =
        """
        memdi.node.data = "%s"
        memdi.cluster { shards = 1, durability = sync }
        memdi.raft.snapshot.log-bytes = 16KiB
        """
            .formatted(folder.resolve("data"));
    try (MemdiTestKit cluster = MemdiTestKit.start(1, _ -> ConfigFactory.parseString(settings))) {
      run(cluster, new KeyspaceCommand.Create(), "carts", "--mode=leaderless", "--engine=rocksdb");
      fill(carts(cluster));
      Await.success("each partition has a store", () -> assertThat(stores()).hasSize(16));

      cluster.stop(0);
      cluster.restart(0);
      assertFilled(carts(cluster));
      assertWatchWorks(carts(cluster));

      String file = folder.resolve("backup").toString();
      run(cluster, new BackupCommand(), file);
      run(cluster, new KeyspaceCommand.Drop(), "carts", "--yes");
      Await.success("the stores are deleted", () -> assertThat(stores()).hasSize(0));
      run(cluster, new RestoreCommand(), "--create-keyspaces", file);
      assertFilled(carts(cluster));
    }
  }
}
