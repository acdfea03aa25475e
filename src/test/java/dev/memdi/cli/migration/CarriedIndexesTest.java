package dev.memdi.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.ReshardCommand;
import dev.memdi.cli.archive.ArchiveCommand;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.cli.salvage.SalvageCommand;
import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.node.engine.NodeEngines;
import dev.memdi.node.storage.StoppedNodes;
import dev.memdi.routing.Router;
import dev.memdi.search.StoredIndex;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Search indexes survive each way of moving a keyspace. */
@Tag("cluster")
@Tag("long")
@Tag("programs")
class CarriedIndexesTest {
  private static final int DOCUMENTS = 300;
  private static final String DOCUMENT =
      "{\"n\":1,\"t\":\"Kinder\",\"rank\":0.5,\"v\":[[1,2],[3,4]]}";

  private static ServedCluster memdi;
  @TempDir Path directory;

  @BeforeAll
  static void start() throws Exception {
    memdi = new ServedCluster(1, "memdi.resharding.drop-after = 1s");
  }

  @AfterAll
  static void stop() {
    memdi.close();
  }

  @BeforeEach
  void flush() {
    ok(memdi, "FLUSHALL");
    assertThat(memdi.resp.call("FT._LIST")).isEqualTo("[]");
  }

  @Test
  void reshardingKeepsIndexesThatChangeMeanwhile() {
    fill(memdi);
    for (int shards : new int[] {5, 1, 3}) {
      var resharded =
          CompletableFuture.runAsync(
              () -> run(memdi, new ReshardCommand(), "default", "--shards", shards, "--wait"));
      while (!resharded.isDone()) {
        ok(memdi, "FT.CREATE brief PREFIX 1 none SCHEMA a TAG");
        assertThat(call(memdi, "FT.SEARCH brief *")).isEqualTo("[:0]");
        ok(memdi, "FT.DROPINDEX brief");
      }
      resharded.join();
      assertFindsAll("alias");
    }
  }

  @Test
  void cursorGivesEachMatchOnceThroughReshardings() {
    fill(memdi);
    List<String> keys = new ArrayList<>();

    String command = "FT.AGGREGATE books * LOAD 1 @__key WITHCURSOR COUNT " + DOCUMENTS / 3;
    for (int page = 0; !command.endsWith(" 0"); page++) {
      List<WireReply> reply = memdi.resp.exactly(List.of(command.split(" "))).items();
      reply.getFirst().items().stream()
          .skip(1)
          .forEach(row -> keys.add(row.items().getLast().text()));
      command = "FT.CURSOR READ books " + reply.getLast().text();
      if (page < 2) {
        run(memdi, new ReshardCommand(), "default", "--shards", 4 - 2 * page, "--wait");
      }
    }

    assertThat(keys).hasSize(DOCUMENTS).doesNotHaveDuplicates();
  }

  @Test
  void oneOfSeveralCreatorsWins() throws Exception {
    try (RawRespClient other = new RawRespClient(memdi.respPort)) {
      for (int i = 0; i < 10; i++) {
        other.send("FT.CREATE", "i" + i, "SCHEMA", "a", "TAG");
        assertThat(List.of(call(memdi, "FT.CREATE i" + i + " SCHEMA b TAG"), other.read()))
            .containsExactlyInAnyOrder("+OK", "-Index already exists");
      }
    }
    assertThat(memdi.resp.call("KEYS", "*")).isEqualTo("[]");
    assertThat(memdi.resp.call("EVAL", "return redis.call('flushdb')", "0")).isEqualTo("+OK");
    assertThat(memdi.resp.call("FT._LIST")).isEqualTo("[]");
  }

  @Test
  void backupArchiveAndSalvageBringIndexesIntoOtherShards() throws Exception {
    Path data = directory.resolve("data");
    try (var source =
        new ServedCluster(
            1,
            "memdi { node.data = \"%s\", cluster { shards = 2, durability = sync, engine = rocksdb } }"
                .formatted(data))) {
      fill(source);
      ok(source, "FT.DROPINDEX books DD");
      assertThat(source.resp.call("DBSIZE")).isEqualTo(":0");
      fillWhileArchiving(source);
      run(source, new BackupCommand(), directory.resolve("backup"));
      assertThat(run(source, new ExportCommand(), directory.resolve("dump.rdb")))
          .contains("lacks these search indexes", "[books]", DOCUMENTS + " keys");
    }
    run(
        memdi,
        new SalvageCommand(StoppedNodes.opener(NodeEngines::open)),
        data,
        directory.resolve("salvaged"));

    for (String file : List.of("backup", "archived", "salvaged")) {
      flush();
      ok(memdi, "FT.CREATE books SCHEMA other TAG");
      run(memdi, new RestoreCommand(), directory.resolve(file));
      assertFindsAll("alias");
    }
  }

  /** Begins with a point of the empty keyspace, so that the definitions come from the log. */
  private void fillWhileArchiving(ServedCluster source) throws InterruptedException {
    Path archive = directory.resolve("archive");
    Thread archiver =
        Thread.ofPlatform()
            .start(() -> {
              var _ = source.run(new ArchiveCommand(), "--every", "100ms", archive);
            });
    try {
      Await.that(
          "the first point",
          () -> source.run(new ArchiveCommand(), "--list", archive).out().contains("default: "));
      fill(source);
      var _ =
          Await.success(
              "a point with all keys",
              () -> {
                Path file = directory.resolve("archived");
                Files.deleteIfExists(file);
                run(source, new RestoreCommand(), archive, "--time", "latest", "--to-file", file);
                run(memdi, new RestoreCommand(), "--into-existing", file);
                return assertThat(memdi.resp.call("DBSIZE")).isEqualTo(":" + DOCUMENTS);
              });
    } finally {
      archiver.interrupt();
      archiver.join();
    }
  }

  @Test
  void liveImportRebuildsDefinitionsFromTheirInfo() throws Exception {
    assumeTrue(RedisServer.isRecent(), "needs redis-server 7.4");
    try (var module = new ServedCluster(1, "");
        var redis = WatchedRedis.server(directory);
        var source = new SearchProxy(redis.port(), module.respPort)) {
      fill(module);
      ok(module, "FT.CREATE hashes SCHEMA a TAG SEPARATOR ;");
      assertThat(WatchedRedis.call(redis.port(), "HSET", "k", "a", "x;y")).isEqualTo(":1");

      for (String permission : List.of("+psync", "-psync")) {
        assertThat(WatchedRedis.call(redis.port(), "ACL", "SETUSER", "default", permission))
            .isEqualTo("+OK");
        ok(memdi, "FT.CREATE stale SCHEMA a TAG");
        assertThat(run(memdi, new ImportCommand(), "--replace", "--until-idle", 1, source.url()))
            .contains("FT.ALIASADD");

        List<String> info = List.of("FT.INFO", "books");
        assertThat(memdi.resp.exactly(info).items().subList(0, 8))
            .isEqualTo(module.resp.exactly(info).items().subList(0, 8));
        assertThat(call(memdi, "FT._LIST")).isEqualTo(call(module, "FT._LIST"));
        assertThat(call(memdi, "FT.SEARCH hashes @a:{y} LIMIT 0 0")).isEqualTo("[:1]");
      }
    }
  }

  @Test
  void searchRepairsAShardThatLostItsDefinitions() {
    fill(memdi);
    Router router = router();
    for (Bytes prefix : StoredIndex.prefixes(router.shards())) {
      Key copy = new Key(prefix.concat(Bytes.utf8("books")));
      for (Key lost : List.of(copy, StoredIndex.DIRECTORY)) {
        if (router.shardOf(lost) == router.shardOf(copy)) {
          var _ = execute(Operation.Delete.of(lost));
        }
      }
      assertFindsAll("alias");
    }
  }

  @Test
  void restoreCreatesIndexesAfterAllKeys() throws Exception {
    try (var source = new ServedCluster(1, "memdi.cluster.shards = 8")) {
      ok(source, "FT.CREATE i SCHEMA a TAG");
      ok(source, "SET a 1"); // in the last shard, which is restored after others
      run(source, new BackupCommand(), directory.resolve("backup"));
    }
    run(memdi, new RestoreCommand(), directory.resolve("backup"));
    Key key = new Key(Bytes.utf8("a"));
    Bytes prefix = StoredIndex.prefixes(router().shards()).get(router().shardOf(key));
    var index = (Result.Found) execute(new Operation.Get(new Key(prefix.concat(Bytes.utf8("i")))));
    var data = (Result.Found) execute(new Operation.Get(key));
    assertThat(index.revision().index()).isGreaterThan(data.revision().index());
  }

  @Test
  void indexesAreDroppedWhileMemoryIsFull() throws Exception {
    try (var small = new ServedCluster(1, "memdi.limits.memory = 8MiB")) {
      fill(small);
      ok(small, "FT.CREATE other SCHEMA a TAG");
      Await.that(
          "full memory",
          () -> small.resp.call("APPEND", "filler", "x".repeat(3 << 20)).startsWith("-OOM"));
      assertThat(call(small, "FT.CREATE third SCHEMA a TAG")).startsWith("-OOM");
      assertThat(call(small, "FT._LIST")).contains("other");
      ok(small, "FT.DROPINDEX other");
      ok(small, "FT.DROPINDEX books DD");
      assertThat(call(small, "DBSIZE")).isEqualTo(":1");
    }
  }

  @Test
  void definitionsCauseNoKeyspaceEvents() {
    ok(memdi, "CONFIG SET notify-keyspace-events KA");
    try (RawRespClient subscriber = new RawRespClient(memdi.respPort)) {
      assertThat(subscriber.call("PSUBSCRIBE", "*")).contains("psubscribe");
      ok(memdi, "FT.CREATE i SCHEMA a TAG");
      ok(memdi, "SET visible 1");
      assertThat(subscriber.read()).contains("visible");
    } finally {
      var _ = memdi.resp.call("CONFIG", "SET", "notify-keyspace-events", "");
    }
  }

  @Test
  void logReplaysChangesInOrder() throws IOException {
    Path log =
        Files.writeString(
            directory.resolve("log.aof"),
            ImportFilesTest.encoded(
                "FT._CREATEIFNX i SCHEMA a TAG; HSET old a 1; FT.DROPINDEX i DD; FT.DROPINDEX i; HSET new b x;"
                    + " FT.CREATE i SCHEMA a TAG; FT.ALTER i SCHEMA ADD b TAG; FT.ALTER i SCHEMA ADD b TAG; FT.ALIASADD j i"));
    assertThat(run(memdi, new ImportCommand(), log)).contains("changed nothing");
    assertThat(call(memdi, "FT.SEARCH j @b:{x} LIMIT 0 0")).isEqualTo("[:1]");
    assertThat(memdi.resp.call("DBSIZE")).isEqualTo(":1");
  }

  /** Has no guard, so it reaches hidden keys. */
  private static Router router() {
    return memdi.kit.node(0).routers().byDefault();
  }

  private static Result execute(Operation operation) {
    var outcome = new CompletableFuture<Outcome>();
    router()
        .submit(
            new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofMinutes(1)),
            outcome::complete);
    return ((Outcome.Done) outcome.join()).result();
  }

  private static void fill(ServedCluster cluster) {
    ok(
        cluster,
        "FT.CREATE books ON JSON PREFIX 1 b: FILTER exists(@n) LANGUAGE german SCORE_FIELD $.rank STOPWORDS 1 the SCHEMA $.t AS t TEXT WEIGHT 2 $.g AS g TAG SORTABLE"
            + " $.v AS v VECTOR HNSW 8 TYPE INT8 DIM 2 DISTANCE_METRIC L2 M 4");
    ok(cluster, "FT.ALTER books SCHEMA ADD $.n AS n NUMERIC");
    ok(cluster, "FT.ALIASADD alias books");
    var _ =
        cluster.resp.pipeline(
            IntStream.range(0, DOCUMENTS)
                .mapToObj(i -> List.of("JSON.SET", "b:" + i, "$", DOCUMENT))
                .toList());
  }

  private static void assertFindsAll(String index) {
    assertThat(memdi.resp.call("FT.SEARCH", index, "@n:[1 1]", "LIMIT", "0", "0"))
        .isEqualTo("[:" + DOCUMENTS + "]");
    assertThat(
            call(
                memdi,
                "FT.SEARCH " + index + " kind SCORER DOCSCORE WITHSCORES NOCONTENT LIMIT 0 1"))
        .isEqualTo("[:" + DOCUMENTS + ", b:0, 0.5]");
    assertThat(memdi.resp.call("DBSIZE")).isEqualTo(":" + DOCUMENTS);
    assertThat(memdi.resp.exactly(List.of("FT._LIST")).items())
        .map(WireReply::text)
        .containsExactly("books");
  }

  private static void ok(ServedCluster cluster, String line) {
    assertThat(call(cluster, line)).as(line).isEqualTo("+OK");
  }

  private static String call(ServedCluster cluster, String line) {
    return cluster.resp.call(line.split(" "));
  }

  private static String run(ServedCluster cluster, Object command, Object... arguments) {
    Ended ended = cluster.run(command, arguments);
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended.out() + ended.err();
  }
}
