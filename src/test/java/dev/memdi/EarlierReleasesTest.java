package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdInputStream;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.cli.backup.BackupReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What earlier releases stored is opened, and all of it is there. */
@Tag("cluster")
@Tag("long")
class EarlierReleasesTest {
  private static final Path SAMPLES = Path.of("src/test/resources/dev/memdi/earlier");
  private static final int TAR_BLOCK = 512;

  /** As the clusters of the samples had it. */
  private static final Config SETTINGS =
      ConfigFactory.parseString(
              """
              memdi {
                node.http.enabled = off
                cluster { host = "127.0.0.1", port = 0, shards = 3, durability = sync }
                keyspaces = [
                  { name = default }
                  { name = later, shards = 1, durability = async, on-majority-loss = continue }
                  { name = cache, shards = 1, durability = memory }
                ]
              }
              """)
          .withFallback(ConfigFactory.parseResources("dev/memdi/testkit/testkit.conf"));

  @TempDir private Path folder;
  private final List<Memdi> nodes = new ArrayList<>();

  private static Map<Bytes, Bytes> keysOfDefault() {
    Map<Bytes, Bytes> keys = new LinkedHashMap<>();
    for (int i = 0; i < 1500; i++) {
      keys.put(
          Bytes.utf8("k%04d".formatted(i)), Bytes.utf8("value " + i + " " + "x".repeat(i % 700)));
    }
    keys.put(Bytes.utf8("schlüssel/ä b%2F?"), Bytes.utf8("Grüße, 世界"));
    keys.put(Bytes.wrap(bytesFrom(1)), Bytes.wrap(bytesFrom(0)));
    keys.put(Bytes.utf8("empty"), Bytes.EMPTY);
    keys.put(Bytes.utf8("counter"), Bytes.utf8("4200"));
    keys.put(Bytes.utf8("expires"), Bytes.utf8("in ten years"));
    return keys;
  }

  private static Map<Bytes, Bytes> keysOfLater() {
    Map<Bytes, Bytes> keys = new LinkedHashMap<>();
    for (int i = 0; i < 200; i++) {
      keys.put(Bytes.utf8("l%03d".formatted(i)), Bytes.utf8("later " + i));
    }
    return keys;
  }

  private static byte[] bytesFrom(int first) {
    byte[] bytes = new byte[256 - first];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (first + i);
    }
    return bytes;
  }

  @AfterEach
  void end() {
    for (Memdi node : nodes) {
      node.system().terminate();
      await(node.system().getWhenTerminated());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"stopped", "killed"})
  void dataDirectoriesAreOpened(String sample) throws IOException {
    unpack(SAMPLES.resolve(sample + ".tar.zst"));
    for (int i = 0; i < 3; i++) {
      start("n" + i);
    }
    nodes.forEach(node -> await(node.whenReady()));

    assertHolds(nodes.get(0).keyValues(), keysOfDefault());
    assertHolds(nodes.get(1).keyspace("later"), keysOfLater());
  }

  @Test
  void backupsAreRead() throws IOException {
    Map<Bytes, Bytes> found = new LinkedHashMap<>();

    BackupReader.read(
        SAMPLES.resolve("backup"),
        (keyspace, shard, page) -> {
          if (!keyspace.equals("cache")) {
            page.entries().forEach(entry -> found.put(entry.key().bytes(), entry.value()));
          }
        });

    Map<Bytes, Bytes> expected = keysOfDefault();
    expected.putAll(keysOfLater());
    assertThat(found).containsExactlyInAnyOrderEntriesOf(expected);
  }

  private void start(String name) {
    List<String> seeds = nodes.stream().map(Memdi::address).toList();
    Config own =
        ConfigFactory.empty()
            .withValue("memdi.node.name", ConfigValueFactory.fromAnyRef(name))
            .withValue(
                "memdi.node.data", ConfigValueFactory.fromAnyRef(folder.resolve(name).toString()))
            .withValue("memdi.cluster.seeds", ConfigValueFactory.fromIterable(seeds));
    Config config = Memdi.configure(own.withFallback(SETTINGS));
    nodes.add(Memdi.get(ActorSystem.create(Behaviors.<Void>empty(), "memdi", config)));
  }

  private static void assertHolds(KeyValues store, Map<Bytes, Bytes> expected) {
    List<Key> keys = expected.keySet().stream().map(Key::new).toList();
    List<Optional<Result.Found>> found = await(store.getMany(keys));
    for (int i = 0; i < keys.size(); i++) {
      assertThat(found.get(i).map(Result.Found::value))
          .as("%s", keys.get(i))
          .hasValue(expected.get(keys.get(i).bytes()));
    }
    assertThat(await(store.count(Bytes.EMPTY)))
        .as("nothing deleted is back")
        .isEqualTo(keys.size());
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().copy().orTimeout(60, TimeUnit.SECONDS).join();
  }

  /** Files and folders with short names are all that there is. */
  private void unpack(Path tar) throws IOException {
    try (InputStream in = new ZstdInputStream(Files.newInputStream(tar))) {
      byte[] head = in.readNBytes(TAR_BLOCK);
      while (head.length == TAR_BLOCK && head[0] != 0) {
        Path target = folder.resolve(text(head, 0, 100));
        int length = Integer.parseInt(text(head, 124, 11), 8);
        byte[] content = in.readNBytes((length + TAR_BLOCK - 1) / TAR_BLOCK * TAR_BLOCK);
        switch (head[156]) {
          case '5' -> Files.createDirectories(target);
          case '0' -> Files.write(target, Arrays.copyOf(content, length));
          default -> {} // more about the next one
        }
        head = in.readNBytes(TAR_BLOCK);
      }
    }
  }

  private static String text(byte[] head, int from, int most) {
    String field = new String(head, from, most, StandardCharsets.US_ASCII);
    int end = field.indexOf('\0');
    return (end < 0 ? field : field.substring(0, end)).trim();
  }
}
