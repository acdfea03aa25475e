package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdInputStream;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Result;
import dev.memdi.cli.backup.RestoreCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import picocli.CommandLine;

/** Nodes in this JVM that open the samples of earlier releases. */
final class SampleCluster implements AutoCloseable {
  static final Path SAMPLES = Path.of("src/test/resources/dev/memdi/earlier");

  private static final int TAR_BLOCK = 512;

  private static final Config DEFAULTS =
      ConfigFactory.parseString(
              """
              memdi {
                node.http { host = "127.0.0.1", port = 0 }
                cluster { host = "127.0.0.1", port = 0, shards = 3, durability = sync }
                requests.timeout = 1m
              }
              """)
          .withFallback(ConfigFactory.parseResources("dev/memdi/testkit/testkit.conf"));

  private final Path folder;
  private final List<Memdi> nodes = new ArrayList<>();

  SampleCluster(Path folder) {
    this.folder = folder;
  }

  /** Starts the nodes {@code n0}, {@code n1} and so on, and returns when they are ready. */
  void start(int count, Config settings) {
    launch(count, count, settings);
    nodes.forEach(node -> await(node.whenReady()));
  }

  /** Starts the first {@code count} of the expected nodes, and returns at once. */
  void launch(int count, int expect, Config settings) {
    for (int i = 0; i < count; i++) {
      List<String> seeds = nodes.stream().map(Memdi::address).toList();
      Config own =
          ConfigFactory.parseMap(
              Map.of(
                  "memdi.node.name",
                  "n" + i,
                  "memdi.node.data",
                  folder.resolve("n" + i).toString(),
                  "memdi.cluster.expect",
                  expect,
                  "memdi.cluster.seeds",
                  seeds));
      Config config = Memdi.configure(own.withFallback(settings).withFallback(DEFAULTS));
      nodes.add(Memdi.get(ActorSystem.create(Behaviors.<Void>empty(), "memdi", config)));
    }
  }

  Memdi node(int number) {
    return nodes.get(number);
  }

  /** Returns the keyspace as the second node has it. */
  Keyspace keyspace(String name) {
    return node(1).routers().named(name).orElseThrow().keyspace();
  }

  Path file(String name) {
    return folder.resolve(name);
  }

  /** Lets the first node serve HTTP, and returns its URL. */
  String serveHttp() {
    return "http://127.0.0.1:" + node(0).serveHttp().orElseThrow().getPort();
  }

  /** Runs {@code memdi restore}. */
  void restore(String backup, String... options) {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.addAll(
        List.of("--create-keyspaces", "--to", serveHttp(), SAMPLES.resolve(backup).toString()));
    StringWriter output = new StringWriter();
    int exitCode =
        new CommandLine(new RestoreCommand())
            .setOut(new PrintWriter(output, true))
            .setErr(new PrintWriter(output, true))
            .execute(arguments.toArray(String[]::new));
    assertThat(exitCode).as("%s", output).isZero();
  }

  @Override
  public void close() {
    nodes.forEach(node -> node.system().terminate());
    nodes.forEach(node -> await(node.system().getWhenTerminated()));
  }

  /** Checks that the store has these strings. */
  static void assertHolds(KeyValues store, Map<Bytes, Bytes> expected) {
    List<Key> keys = expected.keySet().stream().map(Key::new).toList();
    List<Optional<Result.Found>> found = await(store.getMany(keys));
    for (int i = 0; i < keys.size(); i++) {
      assertThat(found.get(i).map(Result.Found::value))
          .as("%s", keys.get(i))
          .hasValue(expected.get(keys.get(i).bytes()));
    }
  }

  static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().copy().orTimeout(60, TimeUnit.SECONDS).join();
  }

  /** Unpacks an archive, which has only files and folders with short names. */
  void unpack(String sample) throws IOException {
    try (InputStream in = new ZstdInputStream(Files.newInputStream(SAMPLES.resolve(sample)))) {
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

  /** Returns all byte values from {@code first} to 255. */
  static byte[] bytesFrom(int first) {
    byte[] bytes = new byte[256 - first];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (first + i);
    }
    return bytes;
  }

  private static String text(byte[] head, int from, int max) {
    String field = new String(head, from, max, StandardCharsets.US_ASCII);
    int end = field.indexOf('\0');
    return (end < 0 ? field : field.substring(0, end)).trim();
  }
}
