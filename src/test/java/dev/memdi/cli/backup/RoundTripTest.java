package dev.memdi.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.archive.ArchiveCommand;
import dev.memdi.cli.migration.ExportCommand;
import dev.memdi.cli.migration.ImportCommand;
import dev.memdi.cli.salvage.SalvageCommand;
import dev.memdi.command.KeyspaceState;
import dev.memdi.command.RandomState;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.node.engine.NodeEngines;
import dev.memdi.node.storage.StoppedNodes;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What can be written can be restored: a {@link RandomState} goes through a backup, an archive, a
 * salvage and an export, into a node with another number of shards, and comes back equal.
 */
@Timeout(600)
@Tag("cluster")
@Tag("long")
class RoundTripTest {
  private static final int MAX_KEY = 64 << 10;
  private static final List<String> LEADERLESS = List.of("carts", "lists");
  private static final String SETTINGS =
      """
      memdi.limits.key = 64KiB
      memdi.keyspaces = [
        { name = default, durability = %1$s, engine = %2$s }
        { name = carts, durability = %1$s, mode = leaderless }
        { name = lists, durability = %1$s, mode = leaderless, merge = siblings }
      ]
      """;

  private static RespNode target;
  private static String to;

  @TempDir private Path directory;
  private final Map<String, KeyspaceState> states = new LinkedHashMap<>();

  @BeforeAll
  static void start() throws Exception {
    target = RespNode.start(1, SETTINGS.formatted("memory", "memory") + "memdi.cluster.shards = 5");
    to = HttpOf.url(target.cluster().node(0));
  }

  @AfterAll
  static void stop() {
    target.close();
  }

  static LongStream seeds() {
    return LongStream.range(0, Integer.getInteger("test.seeds", 2))
        .map(i -> TestProfile.firstSeed() + i);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void stateComesBackEqual(long seed) throws Exception {
    String settings =
        SETTINGS.formatted("async", seed % 2 == 0 ? "rocksdb" : "memory")
            + "memdi.cluster.shards = 3\n"
            + "memdi.node.data = \"%s\"".formatted(file("data"));
    try (RespNode source = RespNode.start(1, settings)) {
      String from = HttpOf.url(source.cluster().node(0));
      for (String keyspace : LEADERLESS) { // an archive has only a copy of these
        fill(source, keyspace, seed + LEADERLESS.indexOf(keyspace));
      }
      fillWhileArchiving(source, from, seed);
      succeed(new BackupCommand(), "--at", from, file("backup"));
      for (String keyspace : states.keySet()) {
        succeed(
            new ExportCommand(),
            "--at",
            from,
            "--keyspace",
            keyspace,
            "--skip-unsupported",
            file(keyspace + ".rdb"));
      }
    }
    long salvagedAt = System.currentTimeMillis();
    succeed(
        new SalvageCommand(StoppedNodes.opener(NodeEngines::open)),
        dataDirectory(),
        file("salvaged"));

    assertRestores("backup", file("backup"));
    assertRestores("archive", file("archive"), "--time", "latest", "--keep-deadlines");
    assertRestores("salvage", file("salvaged"), "--keep-deadlines");
    BackupReader.Summary salvaged = BackupReader.read(Path.of(file("salvaged")), (_, _, _) -> {});
    assertThat(salvaged.header().names()).containsExactlyInAnyOrderElementsOf(states.keySet());
    assertThat(salvaged.shards())
        .as("the times from which the TTLs of leaderless keys count")
        .filteredOn(it -> LEADERLESS.contains(salvaged.header().keyspaceOf(it.shard().number())))
        .isNotEmpty()
        .allMatch(it -> it.shard().madeAtMillis() >= salvagedAt);
    states.forEach((keyspace, state) -> { // an import needs leaders
      succeed(new ImportCommand(), "--at", to, "--replace", file(keyspace + ".rdb"));
      state
          .without(CollectionType.BLOOM)
          .assertSameAs(read(target, "default"), "export of " + keyspace);
    });
  }

  /** The archive's base is empty, so its restore replays all commands. */
  private void fillWhileArchiving(RespNode source, String from, long seed) throws Exception {
    Thread archiver =
        Thread.ofPlatform()
            .start(() ->
                Ended.run(new ArchiveCommand(), "--at", from, "--every", "1s", file("archive")));
    try {
      Await.value(
          "the first point and the copies",
          () -> Ended.run(new ArchiveCommand(), "--list", file("archive")).out(),
          list ->
              list.matches("(?s)(?=.*default: \\d+ point)(?=.*carts: a copy).*lists: a copy.*"));
      fill(source, "default", seed);
      Await.until("a point has the last write", () -> Await.unless(hasLastWrite(), "not yet"));
    } finally {
      archiver.interrupt();
      archiver.join();
    }
  }

  private boolean hasLastWrite() throws IOException {
    Path point = directory.resolve("point");
    Files.deleteIfExists(point);
    succeed(
        new RestoreCommand(),
        file("archive"),
        "--time=latest",
        "--keyspace=default",
        "--to-file=" + point);
    boolean[] found = {false};
    BackupReader.read(
        point,
        (_, _, page) ->
            found[0] |= page.entries().stream().anyMatch(it -> it.key().equals(Key.utf8("last"))));
    return found[0];
  }

  private void fill(RespNode source, String keyspace, long seed) throws IOException {
    try (RawRespClient client = client(source, keyspace)) {
      var _ = RandomState.write(client, seed, 200, MAX_KEY);
      client.call("SELECT", "0");
      assertThat(client.call("SET", "last", "write")).isEqualTo("+OK");
      states.put(keyspace, KeyspaceState.read(client));
    }
  }

  private void assertRestores(String what, String... arguments) {
    for (String keyspace : states.keySet()) {
      try (RawRespClient client = client(target, keyspace)) {
        assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
        client.call("FUNCTION", "FLUSH");
      }
    }
    succeed(
        new RestoreCommand(),
        Stream.concat(Stream.of("--at", to), Stream.of(arguments)).toArray(String[]::new));
    states.forEach(
        (keyspace, state) -> state.assertSameAs(read(target, keyspace), what + " of " + keyspace));
  }

  private static KeyspaceState read(RespNode node, String keyspace) {
    try (RawRespClient client = client(node, keyspace)) {
      return KeyspaceState.read(client);
    }
  }

  private static RawRespClient client(RespNode node, String keyspace) {
    RawRespClient client = node.raw(0);
    assertThat(client.call("CLIENT", "KEYSPACE", keyspace)).isEqualTo("+OK");
    return client;
  }

  private String dataDirectory() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
      Path properties = files.filter(it -> it.endsWith("memdi.properties")).findAny().orElseThrow();
      return properties.resolveSibling("").toString();
    }
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private static void succeed(Object command, String... arguments) {
    Ended ended = Ended.run(command, arguments);
    assertThat(ended.code()).as(ended.err()).isZero();
  }
}
