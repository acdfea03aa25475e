package dev.memdi.recovery.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.admin.json.KeyspacesJson;
import dev.memdi.admin.json.SetupJson;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.StoredIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The format of backups. Its golden bytes are those of {@code golden-backup-2.txt}; {@code
 * -Dmemdi.golden=rewrite} writes them anew, which no change of the format may need: it needs
 * another version. Those of earlier versions are read, and written by nobody any more.
 */
class BackupFileTest {
  private static final Path FOLDER = Path.of("src/test/resources/dev/memdi/cli/backup");
  private static final Path GOLDEN = FOLDER.resolve("golden-backup-2.txt");
  private static final Part.Header HEADER =
      new Part.Header(
          List.of(
              new Part.Keyspace("default", 1, new TreeMap<>()),
              new Part.Keyspace("cache", 1, new TreeMap<>())),
          1_700_000_000_000L);

  @TempDir private Path directory;

  private static Result.Entry entry(String key, String value) {
    return new Result.Entry(Key.utf8(key), Bytes.utf8(value), new Revision(7), Optional.empty());
  }

  private static Result.Entry mortal(String key, Duration ttl) {
    return new Result.Entry(Key.utf8(key), Bytes.EMPTY, new Revision(8), Optional.of(ttl));
  }

  /**
   * Two shards, one of them empty; one page that gets smaller by compression, and one that does
   * not.
   */
  private static void writeSample(BackupWriter writer) throws IOException {
    writer.beginShard(new Part.Shard(0, 9, 1_700_000_000_001L));
    writer.page(
        new Part.Page(List.of(entry("a", "1"), mortal("b", Duration.ofMillis(1500))), false));
    writer.page(new Part.Page(List.of(entry("c", "c".repeat(1000))), false));
    writer.endShard();
    writer.beginShard(new Part.Shard(1, 0, 1_700_000_000_002L));
    writer.endShard();
    writer.finish();
  }

  private Path sample() throws IOException {
    Path file = directory.resolve("sample.backup");
    try (BackupWriter writer = BackupWriter.create(file, HEADER)) {
      writeSample(writer);
    }
    return file;
  }

  private Path file(byte[] bytes) throws IOException {
    return Files.write(directory.resolve("other.backup"), bytes);
  }

  private static List<Result.Entry> keys(Path file) throws IOException {
    List<Result.Entry> keys = new ArrayList<>();
    BackupReader.read(file, (keyspace, shard, page) -> keys.addAll(page.entries()));
    return keys;
  }

  @Test
  void writtenBackupIsReadBack() throws IOException {
    Path file = sample();
    assertThat(keys(file))
        .containsExactly(
            entry("a", "1"), mortal("b", Duration.ofMillis(1500)), entry("c", "c".repeat(1000)));
    BackupReader.Summary summary = BackupReader.read(file, (keyspace, shard, page) -> {});
    assertThat(summary.header()).isEqualTo(HEADER);
    assertThat(summary.keys()).isEqualTo(3);
    assertThat(summary.shards())
        .containsExactly(
            new BackupReader.ShardSummary(new Part.Shard(0, 9, 1_700_000_000_001L), 3),
            new BackupReader.ShardSummary(new Part.Shard(1, 0, 1_700_000_000_002L), 0));
    assertThat(Files.size(file)).isLessThan(400); // it was compressed
  }

  @Test
  void settingsOfKeyspacesAreRead() throws IOException {
    Part.Keyspace carts =
        new Part.Keyspace("carts", 1, new TreeMap<>(Map.of("mode", "leaderless", "ack", "one")));
    Part.Header header =
        new Part.Header(List.of(new Part.Keyspace("default", 1, new TreeMap<>()), carts), 7);
    Path file = directory.resolve("settings.backup");
    try (BackupWriter writer = BackupWriter.create(file, header)) {
      writeSample(writer);
    }
    assertThat(Files.readAllBytes(file)[PartCodec.MAGIC.length + 1]).isEqualTo((byte) 4);
    assertThat(BackupReader.read(file, (keyspace, shard, page) -> {}).header()).isEqualTo(header);
  }

  @Test
  void visitorGetsTheKeyspaceOfEachPage() throws IOException {
    List<String> places = new ArrayList<>();
    BackupReader.read(
        sample(),
        (keyspace, shard, page) ->
            places.add("%s %d: %d".formatted(keyspace, shard.number(), page.entries().size())));
    assertThat(places).containsExactly("default 0: 2", "default 0: 1");
    assertThat(HEADER.keyspaceOf(1)).isEqualTo("cache");
  }

  @Test
  void backupsOfFormatVersionOneAreRead() throws IOException {
    String golden = Files.readString(FOLDER.resolve("golden-backup-1.txt")).strip();
    Path file = file(HexFormat.of().parseHex(golden));
    assertThat(keys(file)).isEqualTo(keys(sample()));
    assertThat(BackupReader.read(file, (keyspace, shard, page) -> {}).header())
        .isEqualTo(
            new Part.Header(
                List.of(new Part.Keyspace("default", 2, new TreeMap<>())), 1_700_000_000_000L));
  }

  @Test
  void aSetupIsStoredInVersionEight() throws IOException {
    var quota = new KeyspacesJson.Limits(Optional.of(1000L), Optional.empty(), Optional.empty());
    var setup =
        new SetupJson(
            "id",
            true,
            new TreeMap<>(Map.of("memdi.limits.value", "2MiB")),
            new TreeMap<>(Map.of("default", quota)),
            Optional.of(new TreeMap<>(Map.of("ada", List.of("on", "~*", "+get")))));
    Path file = directory.resolve("setup.backup");
    var header = new Part.Header(HEADER.keyspaces(), HEADER.madeAtMillis(), setup.text());
    try (BackupWriter writer = BackupWriter.create(file, header)) {
      writeSample(writer);
    }
    byte[] golden =
        HexFormat.of().parseHex(Files.readString(FOLDER.resolve("golden-backup-8.txt")).strip());

    assertThat(file).hasBinaryContent(golden);
    assertThat(golden[PartCodec.MAGIC.length + 1]).isEqualTo((byte) 8);
    assertThat(SetupJson.parse(BackupReader.read(file, (_, _, _) -> {}).header().setup()))
        .isEqualTo(setup);
  }

  @Test
  void goldenBackupIsRead() throws IOException {
    byte[] golden = HexFormat.of().parseHex(Files.readString(GOLDEN).strip());
    assertThat(keys(file(golden))).isEqualTo(keys(sample()));
  }

  @Test
  void writtenBackupHasTheGoldenBytes() throws IOException {
    assertThat(HexFormat.of().formatHex(Files.readAllBytes(sample())))
        .isEqualTo(Files.readString(GOLDEN).strip());
  }

  @BeforeEach
  void rewriteOnRequest() throws IOException {
    if (!"rewrite".equals(System.getProperty("memdi.golden"))) {
      return;
    }
    Files.createDirectories(GOLDEN.getParent());
    Files.writeString(GOLDEN, HexFormat.of().formatHex(Files.readAllBytes(sample())) + "\n");
  }

  @Test
  void aFileHasItsNameOnlyOnceItIsWhole() throws IOException {
    Path file = directory.resolve("unfinished.backup");
    try (BackupWriter writer = BackupWriter.create(file, HEADER)) {
      writer.beginShard(new Part.Shard(0, 9, 0));
      assertThat(file).doesNotExist();
    }
    try (Stream<Path> left = Files.list(directory)) {
      assertThat(left).isEmpty();
    }
  }

  @Test
  void restartedShardsLeaveNoTrace() throws IOException {
    Path file = directory.resolve("again.backup");
    try (BackupWriter writer = BackupWriter.create(file, HEADER)) {
      BackupWriter.Mark start = writer.mark();
      writer.beginShard(new Part.Shard(0, 5, 1));
      for (int i = 0; i < 50; i++) { // more than is held back before it is written
        writer.page(new Part.Page(List.of(random(i)), false));
      }
      writer.endShard();
      writer.beginShard(new Part.Shard(1, 5, 1));
      writer.rewind(start);
      writeSample(writer);
    }
    assertThat(Files.readAllBytes(file)).isEqualTo(Files.readAllBytes(sample()));
  }

  private static Result.Entry random(int seed) {
    byte[] value = new byte[100_000];
    new java.util.Random(seed).nextBytes(value);
    return new Result.Entry(
        Key.utf8("k" + seed), Bytes.wrap(value), new Revision(1), Optional.empty());
  }

  @Test
  void truncationAtAnyByteIsNoticed() throws IOException {
    byte[] whole = Files.readAllBytes(sample());
    for (int length = 0; length < whole.length; length++) {
      Path cut = file(Arrays.copyOf(whole, length));
      assertThatThrownBy(() -> keys(cut))
          .as("%d of %d bytes", length, whole.length)
          .isInstanceOf(BackupReader.DamagedException.class)
          .hasMessageStartingWith(cut.toString())
          .hasMessageMatching("(?s).*(cut short|not a memdi backup).*");
    }
  }

  @Test
  void everyDamagedByteIsNoticed() throws IOException {
    byte[] whole = Files.readAllBytes(sample());
    for (int at = 0; at < whole.length; at++) {
      byte[] damaged = whole.clone();
      damaged[at] ^= 0x20;
      Path file = file(damaged);
      assertThatThrownBy(() -> keys(file))
          .as("byte %d", at)
          .isInstanceOf(BackupReader.DamagedException.class);
    }
  }

  @Test
  void dataAfterTheEndIsNoticed() throws IOException {
    byte[] whole = Files.readAllBytes(sample());
    Path longer = file(Arrays.copyOf(whole, whole.length + 1));
    assertThatThrownBy(() -> keys(longer)).hasMessageContaining("there is data after its end");
  }

  @Test
  void aNewerVersionIsRefusedByItsName() throws IOException {
    byte[] newer = Files.readAllBytes(sample());
    newer[PartCodec.MAGIC.length + 1] = 9;
    Path file = file(newer);
    assertThatThrownBy(() -> keys(file))
        .isInstanceOf(BackupReader.DamagedException.class)
        .hasMessageContaining("format version 9; this memdi reads versions 1 to 8");
  }

  @Test
  void eachTypeGetsTheOldestVersionThatHasIt() {
    assertThat(List.of(CollectionType.values()))
        .map(type -> PartCodec.versionOf(new CollectionPart(type, true, List.of())))
        .containsExactly(3, 3, 5, 5, 5, 6, 6);
  }

  @ParameterizedTest
  @CsvSource({
    "SCHEMA t TEXT, 6",
    "LANGUAGE english SCHEMA language TAG, 6",
    "LANGUAGE german SCHEMA t TEXT, 7",
    "FILTER @n>1 SCHEMA n NUMERIC, 7",
    "NOHL SCHEMA t TEXT, 7",
    "SCHEMA v VECTOR FLAT 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2, 7"
  })
  void indexGetsTheOldestVersionThatHasItsOptions(String options, int version) throws IOException {
    var definition =
        IndexDefinition.parse(Stream.of(("i " + options).split(" ")).map(Bytes::utf8).toList());
    var index =
        new Result.Entry(
            StoredIndex.firstKey(definition.name()),
            StoredIndex.of(definition, 1, 1).encode(),
            new Revision(7),
            Optional.empty());
    Path file = directory.resolve("index.backup");
    try (BackupWriter writer = BackupWriter.create(file, HEADER)) {
      for (int shard = 0; shard < 2; shard++) {
        writer.beginShard(new Part.Shard(shard, 9, 0));
        writer.page(new Part.Page(List.of(shard == 0 ? index : entry("a", "1")), false));
        writer.endShard();
      }
      writer.finish();
    }
    byte[] bytes = Files.readAllBytes(file);

    assertThat(bytes[PartCodec.MAGIC.length + 1]).isEqualTo((byte) version);
    assertThat(keys(file)).contains(index);
    bytes[PartCodec.MAGIC.length + 1] = 6; // as memdi 0.5.0 wrote it
    assertThat(keys(file(bytes))).contains(index);
  }

  @Test
  void aMissingShardIsNoticed() throws IOException {
    Path file = directory.resolve("short.backup");
    try (BackupWriter writer = BackupWriter.create(file, HEADER)) {
      writer.beginShard(new Part.Shard(0, 9, 0));
      writer.endShard();
      writer.finish();
    }
    assertThatThrownBy(() -> keys(file)).hasMessageContaining("it ends after 1 of 2 shards");
  }

  @Test
  void unwritableTargetIsReported() {
    Path nowhere = directory.resolve("none/such.backup");
    assertThatThrownBy(() -> BackupWriter.create(nowhere, HEADER))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("in a directory that does not exist");
    assertThatThrownBy(() -> keys(nowhere))
        .isInstanceOf(IOException.class)
        .hasMessage("no such file: " + nowhere);
  }

  @Test
  void linkStaysAndItsTargetIsReplaced() throws IOException {
    Path real = Files.writeString(directory.resolve("real.backup"), "older");
    Path link = Files.createSymbolicLink(directory.resolve("latest"), Path.of("real.backup"));

    try (BackupWriter writer = BackupWriter.create(link, HEADER)) {
      writeSample(writer);
    }

    assertThat(Files.isSymbolicLink(link)).isTrue();
    assertThat(keys(real)).hasSize(3);
  }

  @Test
  void targetIsCheckedAgainAtTheEnd() throws Exception {
    Path file = directory.resolve("late.backup");
    try (BackupWriter writer = BackupWriter.create(file, HEADER)) {
      Files.createDirectory(file);

      assertThatThrownBy(() -> writeSample(writer)).hasMessageContaining("is a directory");
    }
    assertThat(Files.list(directory)).containsExactly(file);
  }
}
