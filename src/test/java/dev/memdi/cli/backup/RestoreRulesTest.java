package dev.memdi.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.FixedAccess;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.recovery.archive.ObjectNames;
import dev.memdi.recovery.archive.ScriptedKeyspace;
import dev.memdi.recovery.archive.store.DirectoryStore;
import dev.memdi.recovery.backup.BackupReader;
import dev.memdi.recovery.backup.BackupWriter;
import dev.memdi.recovery.backup.Part;
import dev.memdi.testing.SharesClusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a restore writes, what it leaves alone, and how it continues after a key fails. */
@Tag("cluster")
@Tag("long")
@SharesClusters
class RestoreRulesTest {
  private static final long HOUR = 3_600_000;

  @TempDir private Path directory;
  private RespNode node;
  private RawRespClient client;
  private String url;

  @BeforeEach
  void connect() throws Exception {
    node = RespNode.sharedOne();
    client = node.raw(0);
    url = HttpOf.url(node.cluster().node(0));
  }

  @AfterEach
  void close() {
    use("default");
    client.call("FUNCTION", "FLUSH");
    client.close();
  }

  private void use(String keyspace) {
    assertThat(client.call("CLIENT", "KEYSPACE", keyspace)).isEqualTo("+OK");
  }

  private Path backup() {
    Path file = directory.resolve("backup");
    Ended ended = Ended.run(new BackupCommand(), "--at", url, file.toString());
    assertThat(ended.code()).as(ended.err()).isZero();
    return file;
  }

  private Ended tryRestore(Path source, String... options) {
    return Ended.run(
        new RestoreCommand(),
        Stream.concat(Stream.of("--at", url, source.toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  private Ended restore(Path source, String... options) {
    Ended ended = tryRestore(source, options);
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended;
  }

  @Test
  void keysThatTheClusterRefusesAreNamedAndAllOthersAreWritten() throws Exception {
    List<String> keyspaces = List.of("default", "carts", "lists");
    for (String keyspace : keyspaces) {
      use(keyspace);
      for (int i = 0; i < 20; i++) {
        client.call("SET", "s" + i, "x".repeat(i == 7 ? 2000 : 1));
        client.call("HSET", "h" + i, "f", "x".repeat(i == 13 ? 2000 : 1));
      }
    }
    use("default"); // no flush removes the hidden key of a script's clock
    client.call("EVAL", "return redis.call('set', KEYS[1], redis.call('time')[1])", "1", "s0");
    Path file = backup();
    long keys =
        BackupReader.read(file, (_, _, _) -> {}).shards().stream()
            .mapToLong(BackupReader.ShardSummary::keys)
            .sum();
    assertThat(keys).isGreaterThan(120);
    client.call("SCRIPT", "FLUSH");
    for (String keyspace : keyspaces) {
      use(keyspace);
      client.call("FLUSHALL");
    }
    url = HttpOf.url(node.cluster().node(0), FixedAccess.OPEN, "memdi.limits.value = 1KiB");

    Ended ended = tryRestore(file);

    assertThat(ended.code()).isOne();
    assertThat(ended.err())
        .contains("%d of %d keys were written".formatted(keys - 6, keys), "2000 bytes");
    for (String keyspace : keyspaces) {
      assertThat(ended.err())
          .contains("key 's7' of keyspace " + keyspace, "key 'h13' of keyspace " + keyspace);
      use(keyspace);
      assertThat(client.call("DBSIZE")).as(keyspace).isEqualTo(":38");
    }
  }

  @Test
  void restoredLibraryRunsInAllShards() {
    String code = "#!lua name=shop\nredis.register_function('price', function() return %d end)";
    client.call("FUNCTION", "LOAD", code.formatted(1));
    assertThat(client.call("FCALL", "price", "1", "k0")).isEqualTo(":1");
    Path file = backup();
    client.call("FUNCTION", "LOAD", "REPLACE", code.formatted(2));
    assertThat(prices()).containsOnly(":2");

    restore(file, "--into-existing");

    assertThat(prices()).containsOnly(":1");
  }

  private List<String> prices() {
    List<String> replies = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      replies.add(client.call("FCALL", "price", "1", "k" + i));
    }
    return replies;
  }

  @Test
  void largeCollectionUnderTheEmptyKeyReplacesTheOldOne() {
    for (String keyspace : List.of("default", "carts")) {
      use(keyspace);
      for (int i = 0; i < 4; i++) {
        client.call("HSET", "", "f" + i, "x".repeat(700_000));
      }
    }
    Path file = backup();
    for (String keyspace : List.of("default", "carts")) {
      use(keyspace);
      client.call("HSET", "", "newer", "v");
    }

    restore(file, "--into-existing");

    for (String keyspace : List.of("default", "carts")) {
      use(keyspace);
      assertThat(client.call("HKEYS", "")).isEqualTo("[f0, f1, f2, f3]");
    }
  }

  @Test
  void sequencerInASalvageOfAnEarlierReleaseIsLeftOut() throws IOException {
    Path file = directory.resolve("salvaged");
    var header =
        new Part.Header(List.of(new Part.Keyspace(Keyspace.REFEREE, 1, new TreeMap<>())), 0);
    try (BackupWriter writer = BackupWriter.create(file, header)) {
      writer.beginShard(new Part.Shard(0, 1, 0));
      writer.endShard();
      writer.finish();
    }

    assertThat(restore(file, "--create-keyspaces").out()).contains("0 keys were written");
  }

  @Test
  void stringReplacesACollectionAndSiblings() {
    use("lists");
    client.call("MSET", "", "old", "hash", "old");
    Path file = backup();
    client.call("SET", "", "beside");
    client.call("DEL", "hash");
    client.call("HSET", "hash", "f", "v");

    restore(file, "--into-existing");

    assertThat(client.call("MGET", "", "hash")).isEqualTo("[old, old]");
  }

  @Test
  void backupNamesTheKeyspacesWhoseSiblingsItLeavesOut() {
    Ended ended = Ended.run(new BackupCommand(), "--at", url, directory.resolve("b").toString());

    assertThat(ended.err().lines().filter(it -> it.contains("latest sibling")))
        .anyMatch(it -> it.contains("keyspace lists"))
        .noneMatch(it -> it.contains("carts") || it.contains("default"));
  }

  @Test
  void restoreCountsTheKeysThatItOverwrites() {
    client.call("SET", "k", "v");
    use("carts");
    client.call("SET", "k", "v");
    Path file = backup();

    assertThat(tryRestore(file).err()).contains("already, in default, carts:", "--keyspace");
    assertThat(restore(file, "--into-existing").err()).contains("overwriting 2 keys");
    assertThat(restore(file, "--into-existing", "--keyspace", "carts").err())
        .contains("overwriting 1 key ");
  }

  @Test
  void keptDeadlinesLeaveExpiredKeysAndFieldsExpired() throws IOException {
    for (String keyspace : List.of("carts", "lists", "default")) {
      use(keyspace);
      client.call("SET", "token", "t", "PX", "" + HOUR);
      client.call("SET", "lease", "l", "PX", "" + 5 * HOUR);
      client.call("SET", "plain", "p");
      client.call("SADD", "lock", "owner");
      client.call("PEXPIRE", "lock", "" + HOUR);
    }
    client.call("HSET", "sessions", "over", "1", "open", "2", "plain", "3");
    client.call("HPEXPIRE", "sessions", "" + HOUR, "FIELDS", "1", "over");
    client.call("HPEXPIRE", "sessions", "" + 5 * HOUR, "FIELDS", "1", "open");
    for (int i = 0; i < 4; i++) { // it takes several requests
      client.call("RPUSH", "large", "x".repeat(700_000));
    }
    client.call("PEXPIRE", "large", "" + HOUR);
    Path file = madeEarlier(backup(), 2 * HOUR);

    restore(file, "--into-existing");

    for (String keyspace : List.of("carts", "lists", "default")) {
      use(keyspace);
      assertThat(client.call("EXISTS", "token", "lock", "large")).as(keyspace).isEqualTo(":0");
      assertThat(hours(client.call("PTTL", "lease"))).isEqualTo(3);
      assertThat(client.call("PTTL", "plain")).isEqualTo(":-1");
    }
    assertThat(client.call("HKEYS", "sessions")).isEqualTo("[open, plain]");
    assertThat(hours(client.call("HPTTL", "sessions", "FIELDS", "1", "open"))).isEqualTo(3);

    restore(file, "--into-existing", "--restart-ttls");

    assertThat(hours(client.call("PTTL", "token"))).isEqualTo(1);
    assertThat(hours(client.call("HPTTL", "sessions", "FIELDS", "1", "over"))).isEqualTo(1);

    restore(file, "--into-existing", "--keep-deadlines");

    assertThat(client.call("EXISTS", "token")).isEqualTo(":0");
  }

  private static long hours(String reply) {
    return Math.round(Double.parseDouble(reply.replaceAll("[^-\\d]", "")) / HOUR);
  }

  /** The same backup, as if it had been made earlier. */
  private Path madeEarlier(Path file, long millis) throws IOException {
    Map<Integer, List<Part.Page>> pages = new HashMap<>();
    BackupReader.Summary summary =
        BackupReader.read(
            file,
            (_, shard, page) ->
                pages.computeIfAbsent(shard.number(), _ -> new ArrayList<>()).add(page));
    Path earlier = directory.resolve("earlier");
    var header =
        new Part.Header(summary.header().keyspaces(), summary.header().madeAtMillis() - millis);
    try (BackupWriter writer = BackupWriter.create(earlier, header)) {
      for (BackupReader.ShardSummary it : summary.shards()) {
        Part.Shard shard = it.shard();
        writer.beginShard(new Part.Shard(shard.number(), 1, shard.madeAtMillis() - millis));
        for (Part.Page page : pages.getOrDefault(shard.number(), List.of())) {
          writer.page(page);
        }
        writer.endShard();
      }
      writer.finish();
    }
    return earlier;
  }

  @Test
  void oldCopyOfALeaderlessKeyspaceOverwritesItOnlyIfItIsNamed() throws IOException {
    Path archive = directory.resolve("archive");
    ScriptedKeyspace keyspace = new ScriptedKeyspace(new DirectoryStore(archive), "default");
    keyspace.set("n", "1");
    long point = keyspace.base();
    storeCopyOfCarts(archive, point - HOUR);
    String time = Instant.ofEpochMilli(point).toString();
    Path file = directory.resolve("point");
    assertThat(
            Ended.run(new RestoreCommand(), archive + "", "--time=" + time, "--to-file=" + file)
                .code())
        .isZero();
    use("carts");
    client.call("SET", "cart", "today");

    for (Ended ended :
        List.of(
            restore(archive, "--time", time, "--into-existing"),
            restore(archive, "--time", "latest", "--into-existing"),
            restore(file, "--into-existing"))) {
      assertThat(ended.err()).contains("keyspace carts is left out", "--keyspace carts");
      assertThat(ended.out()).contains("1 key");
    }
    assertThat(client.call("GET", "cart")).isEqualTo("today");

    restore(archive, "--time", time, "--into-existing", "--keyspace", "carts");
    assertThat(client.call("GETDEL", "cart")).isEqualTo("yesterday");
    use("default");
    assertThat(client.call("GETDEL", "n")).isEqualTo("1");
    restore(archive, "--time", time); // an empty cluster gets all keyspaces
    use("carts");
    assertThat(client.call("GET", "cart")).isEqualTo("yesterday");
  }

  private void storeCopyOfCarts(Path archive, long millis) throws IOException {
    Path copy = directory.resolve("copy");
    var carts = new Part.Keyspace("carts", 1, new TreeMap<>(Map.of("mode", "leaderless")));
    var cart =
        new Result.Entry(
            Key.utf8("cart"), Bytes.utf8("yesterday"), new Revision(1), Optional.empty());
    try (BackupWriter writer = BackupWriter.create(copy, new Part.Header(List.of(carts), millis))) {
      writer.beginShard(new Part.Shard(0, 1, millis));
      writer.page(new Part.Page(List.of(cart), false));
      writer.endShard();
      writer.finish();
    }
    new DirectoryStore(archive)
        .create(ObjectNames.copy("carts", millis, "c1"), Bytes.wrap(Files.readAllBytes(copy)));
  }
}
