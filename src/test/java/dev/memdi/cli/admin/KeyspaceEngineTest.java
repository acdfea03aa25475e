package dev.memdi.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator chooses and changes the storage engines of a node's keyspaces. */
@Timeout(180)
@Tag("cluster")
@Tag("long")
class KeyspaceEngineTest {
  private static final Key KEY = Key.utf8("k");

  @TempDir private Path folder;
  private String engine = "memory";
  private MemdiTestKit cluster;
  private String url = "";

  @BeforeEach
  void start() throws Exception {
    cluster =
        MemdiTestKit.start(
            1,
            _ ->
                ConfigFactory.parseString(
                    """
                    memdi.node.data = "%s"
                    memdi.cluster { shards = 1, durability = async, engine = %s }
                    """
                        .formatted(folder.resolve("data"), engine)));
    url = HttpOf.url(cluster.node(0));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void restart() throws Exception {
    cluster.stop(0);
    cluster.restart(0);
    url = HttpOf.url(cluster.node(0));
  }

  private Ended run(Object command, String... arguments) {
    return Ended.run(
        command,
        Stream.concat(Stream.of("--at", url), Stream.of(arguments)).toArray(String[]::new));
  }

  private String outputOf(Object command, String... arguments) {
    Ended ended = run(command, arguments);
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended.out();
  }

  private String list() {
    return outputOf(new KeyspaceCommand.ListAll());
  }

  private void set(String keyspace) throws Exception {
    var done = cluster.node(0).keyspace(keyspace).set(KEY, Bytes.utf8(keyspace));
    done.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private boolean hasKey(String keyspace) throws Exception {
    var found = cluster.node(0).keyspace(keyspace).get(KEY).toCompletableFuture();
    return found.get(30, TimeUnit.SECONDS).isPresent();
  }

  /** The replicas that have a store in RocksDB. */
  private List<String> stores() {
    String[] names = new File(folder.toFile(), "data/engine-rocksdb").list();
    return Stream.of(names == null ? new String[0] : names)
        .filter(name -> !name.startsWith("."))
        .map(name -> name.substring(0, name.indexOf('.')))
        .toList();
  }

  private String properties() throws Exception {
    return Files.readString(folder.resolve("data/memdi.properties"));
  }

  @Test
  void existingKeyspacesChangeToAnEngineAtARestart() throws Exception {
    outputOf(new KeyspaceCommand.Create(), "orders");
    set("default");
    set("orders");
    assertThat(outputOf(new KeyspaceCommand.ChangeEngine(), "orders", "rocksdb"))
        .contains("at its next start");
    assertThat(list()).containsPattern("orders .* async +memory ");
    assertThat(properties()).contains("format=3");

    engine = "rocksdb";
    restart();
    assertThat(list()).containsPattern("default .* rocksdb ").containsPattern("orders .* rocksdb ");
    cluster.stop(0); // takes a snapshot
    assertThat(stores()).containsExactlyInAnyOrder("shard-default-0", "created-1024-1024");
    assertThat(properties()).contains("format=4");

    engine = "memory";
    assertThatThrownBy(() -> cluster.restart(0)).hasMessageContaining("Set engine = rocksdb again");

    // as after a rebuilt catalog, whose cache was older than the change
    String before = properties();
    String without = before.replace("engine\\=rocksdb\\\\n", "");
    assertThat(without).isNotEqualTo(before);
    Files.writeString(folder.resolve("data/memdi.properties"), without);
    engine = "rocksdb";
    cluster.restart(0);
    assertThat(hasKey("default")).isTrue();
    assertThat(hasKey("orders")).isTrue();
  }

  @Test
  void aStoreOutlivesANewNameAndAMissingJournal() throws Exception {
    outputOf(new KeyspaceCommand.Create(), "carts", "--engine", "rocksdb");
    set("carts");
    cluster.stop(0);
    Path data = folder.resolve("data");
    Path away = Files.createDirectory(folder.resolve("away"));
    move("{journal,snapshot}-*", data, away);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> cluster.restart(0)).hasMessageContaining("the journal is empty");
    }
    move("*", away, data);

    // the node starts it under the name in its list, until the catalog says otherwise
    String renamed = properties().replace("1024/carts", "1024/carts-1024");
    assertThat(renamed).contains("carts-1024");
    Files.writeString(data.resolve("memdi.properties"), renamed);
    cluster.restart(0);
    Await.success("the key is back", () -> assertThat(hasKey("carts")).isTrue());
    url = HttpOf.url(cluster.node(0));
    outputOf(new KeyspaceCommand.Drop(), "carts", "--yes");
    Await.success("the drop ends", () -> assertThat(properties()).doesNotContain("engine."));
  }

  private static void move(String glob, Path from, Path to) throws Exception {
    try (var files = Files.newDirectoryStream(from, glob)) {
      for (Path file : files) {
        Files.move(file, to.resolve(file.getFileName()));
      }
    }
  }

  @Test
  void aBackupKeepsTheEngineUnlessTheRestoreNamesAnother() throws Exception {
    String file = folder.resolve("backup").toString();
    assertThat(run(new KeyspaceCommand.Create(), "archive", "--engine", "a.Missing").err())
        .contains("add its jar to the class path");
    outputOf(new KeyspaceCommand.Create(), "archive", "--engine", "rocksdb");
    set("archive");
    outputOf(new BackupCommand(), file);
    assertThat(stores()).containsExactly("created-1024-1024");

    outputOf(new KeyspaceCommand.Drop(), "archive", "--yes");
    outputOf(new RestoreCommand(), "--create-keyspaces", file);
    assertThat(list()).containsPattern("archive .* sync +rocksdb ");
    assertThat(hasKey("archive")).isTrue();

    outputOf(new KeyspaceCommand.Drop(), "archive", "--yes");
    outputOf(new RestoreCommand(), "--create-keyspaces", "--engine", "memory", file);
    assertThat(list()).containsPattern("archive .* sync +memory ");
    assertThat(hasKey("archive")).isTrue();
    Await.success(
        "nothing is left of the dropped keyspaces",
        () -> {
          assertThat(stores()).isEmpty();
          return assertThat(properties()).doesNotContain("engine.");
        });

    outputOf(new KeyspaceCommand.Create(), "carts", "--mode=leaderless", "--engine=rocksdb");
    assertThat(list()).containsPattern("carts +leaderless .* sync +rocksdb ");
  }
}
