package dev.memdi;

import static dev.memdi.SampleCluster.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.admin.ReshardCommand;
import dev.memdi.cli.salvage.SalvageCommand;
import dev.memdi.durable.ReadOnlyLogs;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.DiskFile;
import dev.memdi.durable.disk.FileDisk;
import dev.memdi.durable.disk.ReadOnlyDisk;
import dev.memdi.engine.EngineException;
import dev.memdi.node.engine.NodeEngines;
import dev.memdi.node.storage.StoppedNodes;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.recovery.salvage.Survivors;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code memdi salvage} with real files, mostly those of earlier releases. */
@Tag("cluster")
@Tag("long")
class SalvageTest {
  private static final String BACKUP = "rescued.backup";
  private static final String WITH_ROCKSDB = "0.2.0/killed.tar.zst";
  private static final int ITS_KEYS = 247;

  @TempDir private Path folder;
  @TempDir private Path elsewhere;
  private Survivors.Opener opener = StoppedNodes.opener(NodeEngines::open);
  private String output = "";

  @Test
  void oneDiskOfTheFirstReleaseHasAllKeys() throws IOException {
    unpack("killed.tar.zst");

    assertSalvages("n1", "n1/.");

    assertThat(keys("default")).isEqualTo(StringSamples.keysOfDefault());
    assertThat(keys("later")).isEqualTo(StringSamples.keysOfLater());
    assertThat(output)
        .contains("given twice", "cache was only in memory", "default may lack acknowledged writes")
        .doesNotContain("every write");
  }

  @Test
  void leaderlessAndCreatedKeyspacesAreRestored() throws IOException {
    unpack("0.1.0/killed.tar.zst");

    assertSalvages("n0", "n2");

    assertThat(output)
        .contains("If no directory is an older copy", "every write that a quorum has acknowledged");
    try (SampleCluster cluster = new SampleCluster(elsewhere)) {
      cluster.start(3, CollectionSamples.SETTINGS);
      cluster.restore(folder.resolve(BACKUP).toString());
      CollectionSamples.assertKeyspacesAreIn(cluster);
    }
  }

  @Test
  void allTypesAreRestoredFromRocksDbWhoseFilesStayUnchanged() throws Exception {
    unpack(WITH_ROCKSDB);
    Map<Path, String> before = files();

    assertSalvages("n1");

    Map<Path, String> after = files();
    assertThat(after.remove(folder.resolve(BACKUP))).isNotNull();
    assertThat(after).isEqualTo(before);
    try (SampleCluster cluster = new SampleCluster(elsewhere)) {
      cluster.start(1, RedisTypeSamples.SETTINGS);
      cluster.restore(folder.resolve(BACKUP).toString());
      RedisTypeSamples.assertKeyspacesAreIn(cluster.node(0), "0.2.0");
    }
  }

  @Test
  void damagedSnapshotNeedsAnotherDiskOrAnAcceptedLoss() throws IOException {
    unpack(WITH_ROCKSDB);
    damage("n0", "snapshot-memdi%2fn0%2fcache");

    assertRefuses("shard 1026 of cache has no intact replica", "n0");
    assertSalvages("n0", "n1");
    assertThat(output).contains(ITS_KEYS + " keys", "cache has an intact replica, but not all");
    assertSalvages("--overwrite", "--accept-loss", "n0");
    assertThat(output).contains("accepted loss: shard 1026 of cache");
    assertThat(keys("archive")).isNotEmpty();
  }

  @Test
  void damagedStoreIsReplacedByThatOfAnotherDisk() throws IOException {
    unpack(WITH_ROCKSDB);
    damage("n0", ".sst");

    assertRefuses("its store is damaged", "n0");
    for (List<String> order : List.of(List.of("n0", "n1"), List.of("n1", "n0"))) {
      assertSalvages("--overwrite", order.getFirst(), order.getLast());
      assertThat(output).contains(ITS_KEYS + " keys");
    }
  }

  @Test
  void shardThatExceedsTheHeapIsRebuiltInTheScratchDirectory() throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      cluster.start(1, ConfigFactory.parseString("memdi.cluster.shards = 1"));
      var keys = cluster.node(0).keyValues();
      for (int i = 0; i < 20; i++) {
        await(keys.call("RPUSH", "list", "x".repeat(100_000)));
      }
      for (int i = 0; i < 70; i++) {
        await(keys.call("COPY", "list", "copy" + i));
      }
    }
    Path file = folder.resolve(BACKUP);

    SmallHeap.run("salvage", folder.resolve("n0").toString(), file.toString());

    assertThat(BackupReader.read(file, (_, _, _) -> {}).keys()).isEqualTo(71);
  }

  @Test
  void reshardedKeyspaceComesFromItsNewShards() throws Exception {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      cluster.start(
          1,
          ConfigFactory.parseString(
              "memdi { cluster { shards = 2, engine = rocksdb }, raft.snapshot.log-entries = 10 }"));
      String url = HttpOf.url(cluster.node(0));
      for (int i = 0; i < 100; i++) {
        await(cluster.node(0).keyValues().set(Key.utf8("key" + i), Bytes.EMPTY));
        if (i == 20) {
          Ended ended =
              Ended.run(new ReshardCommand(), "default", "--shards=3", "--wait", "--at", url);
          assertThat(ended.code()).as(ended.err()).isZero();
        }
      }
    }

    assertSalvages("n0");

    assertThat(output).contains("100 keys of 3 shards", "every write");
  }

  @Test
  void configuredKeyspaceKeepsItsGrowth() throws IOException {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      cluster.start(
          1,
          ConfigFactory.parseString(
              "memdi.keyspaces = [{name = default}, {name = fixed}, {name = growing, shards = auto}]"));
    }

    assertSalvages("n0");

    assertThat(BackupReader.read(folder.resolve(BACKUP), (_, _, _) -> {}).header().keyspaces())
        .filteredOn(keyspace -> "true".equals(keyspace.settings().get("grow")))
        .extracting(keyspace -> keyspace.name())
        .containsExactly("growing");
  }

  @Test
  void damagedJournalIsReadUpToTheDamage() throws IOException {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      cluster.start(1, ConfigFactory.parseString("memdi.cluster.shards = 1"));
      for (String key : List.of("before", "damaged", "after")) {
        await(cluster.node(0).keyValues().set(Key.utf8(key), Bytes.EMPTY));
      }
    }
    Path segment = named("n0", ".seg").getFirst();
    byte[] content = Files.readAllBytes(segment);
    content[new String(content, ISO_8859_1).indexOf("damaged")] ^= 1;
    Files.write(segment, content);

    assertRefuses("do not match their checksum", "n0");
    assertSalvages("--accept-loss", "n0");
    assertThat(keys("default")).containsOnlyKeys(Bytes.utf8("before"));
  }

  @Test
  void missingSnapshotIsNoEmptyShard() throws IOException {
    unpack(WITH_ROCKSDB);
    for (Path snapshot : named("n0", "snapshot-memdi%2fn0%2farchive")) {
      Files.delete(snapshot);
    }

    assertRefuses("shard 1024 of archive has no intact replica", "n0");
  }

  @Test
  void journalInAnotherDirectoryIsFound() throws IOException {
    unpack(WITH_ROCKSDB);
    Path journal = elsewhere.resolve("journal");
    for (Path segment : named("n0", "journal-0")) {
      Files.move(segment, elsewhere.resolve(segment.getFileName()));
    }
    assertRefuses("has no journal. Salvage reads only memdi's own", "n0");
    Files.writeString(folder.resolve("n0/plugin-directories.txt"), journal.toString());
    assertRefuses(journal + ", which is not there", "n0");

    Files.writeString(folder.resolve("n0/plugin-directories.txt"), elsewhere.toString());
    assertSalvages("n0");
    assertThat(output).contains(ITS_KEYS + " keys");
  }

  @Test
  void nodesThatNameTheSameJournalAreRefused() throws IOException {
    unpack(WITH_ROCKSDB);
    for (String node : List.of("n1", "n0")) {
      Path journal = Files.createDirectory(elsewhere.resolve(node));
      for (Path segment : named(node, "journal-0")) {
        Files.move(segment, journal.resolve(segment.getFileName()));
      }
      Files.writeString(
          folder.resolve(node + "/plugin-directories.txt"), elsewhere.resolve("n0").toString());
    }

    assertRefuses("into a copy of its data directory", "--accept-loss", "n0", "n1");
  }

  @Test
  void unusableDirectoriesAreSkippedWhileAnotherRemains() throws IOException {
    unpack(WITH_ROCKSDB);
    for (Path segment : named("n0", "journal-0")) {
      Files.delete(segment);
    }
    Files.write(elsewhere.resolve("memdi.properties"), new byte[64]);
    String blank = elsewhere.toString();

    assertSalvages("n0", blank, "n1");
    assertThat(output).contains(ITS_KEYS + " keys", "n0 is skipped", blank + " is skipped");
    assertRefuses("has no journal", "--overwrite", "n0", blank);
    damage("n1", "snapshot-memdi%2fn1%2fcache");
    assertRefuses("n0 is skipped", "--overwrite", "n0", "n1");
  }

  @Test
  void directoryOfFormat1HasTheDefaultKeyspace() throws IOException {
    unpack("killed.tar.zst");
    Files.writeString(folder.resolve("n1/memdi.properties"), "format=1\nnode=n1\nshards=3\n");

    assertSalvages("n1");

    assertThat(keys("default")).isEqualTo(StringSamples.keysOfDefault());
  }

  @Test
  void unreadableSegmentIsANamedHole() throws IOException {
    unpack(WITH_ROCKSDB);
    String segment =
        named("n0", "journal-0").stream().sorted().toList().getLast().getFileName().toString();
    Survivors.Opener real = opener;
    opener =
        (directories, scratch) -> {
          Survivors all = real.open(directories, scratch);
          Survivors.Node node = all.nodes().getFirst();
          Disk disk = failingIn(segment, ReadOnlyDisk.open(directories.getFirst()));
          ReadOnlyLogs logs = new ReadOnlyLogs(disk, disk, (same, _) -> same);
          return new Survivors(
              List.of(new Survivors.Node(node.name(), node.place(), logs, node.stores())),
              all.keyspaces(),
              all.catalog(),
              all.warnings(),
              all);
        };

    assertRefuses(segment + " at byte 0: it can't be read (Input/output error)", "n0");
    assertSalvages("--accept-loss", "n0");
    assertThat(keys("archive")).isNotEmpty();
  }

  private static Disk failingIn(String name, Disk disk) {
    ClassLoader loader = Disk.class.getClassLoader();
    Object file =
        Proxy.newProxyInstance(
            loader,
            new Class<?>[] {DiskFile.class},
            (_, method, _) ->
                switch (method.getName()) {
                  case "name" -> name;
                  case "close" -> null;
                  default -> throw new IOException("Input/output error");
                });
    return (Disk)
        Proxy.newProxyInstance(
            loader,
            new Class<?>[] {Disk.class},
            (_, method, arguments) ->
                method.getName().equals("open") && arguments[0].equals(name)
                    ? file
                    : method.invoke(disk, arguments));
  }

  @Test
  void wrongDirectoriesAndPlacesAreRefused() throws IOException {
    unpack("0.1.0/killed.tar.zst");
    Files.move(folder.resolve("n0"), folder.resolve("other"));
    Files.move(folder.resolve("n1"), elsewhere.resolve("n1"));
    Files.move(folder.resolve("n2"), elsewhere.resolve("n2"));
    unpack(WITH_ROCKSDB);

    assertRefuses("are of different clusters", "n1", "other");
    assertRefuses("there is no directory", "n7");
    assertRefuses("is no data directory", elsewhere.toString());
    assertRefuses("must stay as it is", "--scratch", "n0/engine-rocksdb", "n0");
    try (var _ = FileDisk.open(folder.resolve("n0"))) {
      assertRefuses("n0 is in use by a running node", "n1", "n0");
    }
    assertThat(run("n0", "n0/inside.backup")).isEqualTo(1);
    assertThat(output).contains("must stay as it is");
    assertThat(run("n0", "n1")).as("FILE is missing").isEqualTo(2);
    assertSalvages("n0");
    assertThat(run("n0", BACKUP)).isEqualTo(1);
    assertThat(output).contains("add --overwrite");
  }

  @Test
  void fullScratchDirectoryIsNoLossToAccept() throws IOException {
    unpack(WITH_ROCKSDB);
    opener =
        StoppedNodes.opener((_, _) -> {
          throw EngineException.failure("No space left on device", null);
        });

    assertRefuses("No space left on device. The scratch directory", "--accept-loss", "n0");
  }

  @Test
  void leaderlessReplicasAreMergedInBothEngines() throws IOException {
    Config settings =
        ConfigFactory.parseString(
            """
            memdi.keyspaces = [
              { name = default }
              { name = heap, mode = leaderless, durability = sync, ack = all }
              { name = rocks, mode = leaderless, durability = sync, ack = all, engine = rocksdb }
            ]
            """);
    List<String> names = List.of("heap", "rocks");
    try (SampleCluster cluster = new SampleCluster(folder)) {
      cluster.start(3, settings);
      for (String name : names) {
        for (String key : List.of("kept", "changed", "deleted")) {
          await(cluster.node(0).keyspace(name).set(Key.utf8(key), Bytes.utf8("old")));
        }
      }
      cluster.node(2).system().terminate();
      await(cluster.node(2).system().getWhenTerminated());
      for (String name : names) {
        KeyValues store = cluster.node(0).keyspace(name).with(Ack.QUORUM);
        await(store.set(Key.utf8("changed"), Bytes.utf8("new")));
        await(store.delete(Key.utf8("deleted")));
      }
    }

    assertSalvages("n2");
    assertThat(keys("rocks")).containsKey(Bytes.utf8("deleted"));
    for (List<String> order : List.of(List.of("n2", "n0"), List.of("n0", "n2"))) {
      assertSalvages("--overwrite", order.getFirst(), order.getLast());
      for (String name : names) {
        assertThat(keys(name))
            .isEqualTo(
                Map.of(
                    Bytes.utf8("kept"),
                    Bytes.utf8("old"),
                    Bytes.utf8("changed"),
                    Bytes.utf8("new")));
      }
    }
  }

  private void unpack(String sample) throws IOException {
    try (SampleCluster cluster = new SampleCluster(folder)) {
      cluster.unpack(sample);
    }
  }

  private void assertSalvages(String... words) {
    assertThat(run(withBackup(words))).as(() -> output).isZero();
  }

  private void assertRefuses(String message, String... words) throws IOException {
    Map<Path, String> before = files();
    assertThat(run(withBackup(words))).as(() -> output).isEqualTo(1);
    assertThat(output).contains(message, "no backup was made");
    assertThat(files()).isEqualTo(before);
  }

  private static String[] withBackup(String... words) {
    return Stream.concat(Stream.of(words), Stream.of(BACKUP)).toArray(String[]::new);
  }

  private int run(String... words) {
    StringWriter text = new StringWriter();
    int exitCode =
        new CommandLine(new SalvageCommand(opener))
            .setOut(new PrintWriter(text, true))
            .setErr(new PrintWriter(text, true))
            .execute(
                Stream.of(words)
                    .map(word -> word.startsWith("--") ? word : folder.resolve(word).toString())
                    .toArray(String[]::new));
    output = text.toString();
    return exitCode;
  }

  private Map<Bytes, Bytes> keys(String keyspace) throws IOException {
    Map<Bytes, Bytes> keys = new TreeMap<>();
    BackupReader.read(
        folder.resolve(BACKUP),
        (name, _, page) ->
            page.entries().stream()
                .filter(_ -> name.equals(keyspace))
                .forEach(entry -> keys.put(entry.key().bytes(), entry.value())));
    return keys;
  }

  /** All paths below the folder, with the time and the contents of each file. */
  private Map<Path, String> files() throws IOException {
    Map<Path, String> files = new TreeMap<>();
    for (Path path : named("", "")) {
      boolean isFile = Files.isRegularFile(path);
      files.put(
          path,
          isFile
              ? Files.getLastModifiedTime(path) + " " + Arrays.hashCode(Files.readAllBytes(path))
              : "");
    }
    return files;
  }

  private List<Path> named(String directory, String part) throws IOException {
    try (Stream<Path> paths = Files.walk(folder.resolve(directory))) {
      return paths.filter(path -> path.getFileName().toString().contains(part)).toList();
    }
  }

  private void damage(String directory, String part) throws IOException {
    assertThat(named(directory, part)).isNotEmpty();
    for (Path file : named(directory, part)) {
      byte[] content = Files.readAllBytes(file);
      content[content.length / 3] ^= 1;
      Files.write(file, content);
    }
  }
}
