package dev.memdi.cli.migration;

import static dev.memdi.rdb.PieceCommands.arguments;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Bytes;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.migration.ImportedKeyspace.Existing;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Timeout(120)
@Tag("cluster")
class ImportFilesTest {
  private static final long LATER = 4_000_000_000_123L;

  private static ServedCluster cluster;
  private static RawRespClient memdi;

  @TempDir Path directory;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        new ServedCluster(
            1,
            "memdi.limits.value = 1KiB\nmemdi.keyspaces = [{name = default}, {name = other, shards = 1}]");
    memdi = cluster.resp;
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void empty() {
    assertThat(
            List.of(
                memdi.call("SELECT", "0"), memdi.call("FLUSHALL"), memdi.call("FUNCTION", "FLUSH")))
        .containsOnly("+OK");
  }

  static String encoded(String commands) {
    StringBuilder text = new StringBuilder();
    for (String line : commands.split("[;\n]\\s*", 0)) {
      String[] words = line.split(" ", -1);
      text.append("*" + words.length + "\r\n");
      Stream.of(words).forEach(word -> text.append("$" + word.length() + "\r\n" + word + "\r\n"));
    }
    return text.toString();
  }

  private Path aof(String commands) throws IOException {
    return Files.writeString(directory.resolve("appendonly.aof"), encoded(commands));
  }

  private static Ended imported(Object... arguments) {
    Ended ended = cluster.run(new ImportCommand(), arguments);
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended;
  }

  private static String refused(Object... arguments) {
    Ended ended = cluster.run(new ImportCommand(), arguments);
    assertThat(ended.code()).as(ended.err()).isOne();
    return ended.err();
  }

  @Test
  void keysExpireOnlyAfterTheLastCommand() throws IOException {
    imported(
        aof(
            """
            SET renewed v PXAT 1000; PEXPIREAT renewed %d
            SET counter 1 PXAT 1000; INCR counter
            SET moved v PXAT 1000; RENAME moved kept; PERSIST kept
            HSETEX h PXAT 1000 FIELDS 3 a 1 b 2 c 3; HPERSIST h FIELDS 1 a; HPEXPIREAT h %<d FIELDS 1 b
            HSETEX h KEEPTTL FIELDS 2 b 5 d 6; HGETDEL h FIELDS 1 d\
            """
                .formatted(LATER)));

    assertThat(ServerContents.of(memdi).values().keySet())
        .containsExactly("0/h", "0/kept", "0/renewed");
    assertThat(memdi.call("HMGET", "h", "a", "b")).contains("1", "5");
    ServerContents contents = ServerContents.of(memdi);
    contents.assertSameAs(
        new ServerContents(contents.values(), Map.of("0/renewed", LATER, "0/h/b", LATER)));
    assertThat(memdi.call("HLEN", "h")).isEqualTo(":2");
  }

  @Test
  void keyspaceThatEvictsIsRefusedBeforeAnyKeyIsDeleted() throws Exception {
    assertThat(memdi.call("SET", "old", "1")).isEqualTo("+OK");
    String cache =
        HttpOf.url(cluster.kit.node(0), FixedAccess.OPEN, "memdi.cluster.eviction = allkeys-lru");

    assertThat(refused("--at", cache, "--replace", aof("HSET h a 1; HSET h b 2")))
        .contains("allkeys-lru", "memdi set memdi.keyspaces.default.eviction noeviction");
    assertThat(ServerContents.of(memdi).values()).containsOnlyKeys("0/old");
  }

  @Test
  void optionsOfRedis8MayFollowTheFieldsOrIds() throws IOException {
    imported(aof("HSETEX h FIELDS 2 a 1 b 2 PXAT %d".formatted(LATER)));
    assertThat(memdi.call("HLEN", "h")).isEqualTo(":2");

    imported(
        "--replace",
        aof(
            """
            HSETEX h FIELDS 2 a 1 b 2 PXAT %d; HSETEX h FIELDS 1 a 3 KEEPTTL FXX
            HPEXPIREAT h %d FIELDS 1 b GT
            XADD s IDMP p i 1-0 f v; XADD s IDMPAUTO p 2-0 f v; XADD s 3-0 f v; XGROUP CREATE s g 0
            XCLAIM s g c 0 2-0 FORCE; XDELEX s IDS 1 1-0 DELREF; XACKDEL s g IDS 1 2-0 KEEPREF\
            """
                .formatted(LATER, LATER + 1)));

    ServerContents contents = ServerContents.of(memdi);
    contents.assertSameAs(
        new ServerContents(contents.values(), Map.of("0/h/a", LATER, "0/h/b", LATER + 1)));
    assertThat(memdi.call("XLEN", "s")).isEqualTo(":1");
  }

  @Test
  void streamCommandsOfRedis8AreReplayed() throws IOException {
    imported(
        aof(
            """
            XADD s 1-1 a 1; XADD s 2-1 a 1; XADD s 3-1 a 1; XADD s 4-1 a 1; XADD s 5-1 a 1
            XCFGSET s IDMP-DURATION 10; XIDMPRECORD s p i 1-1; XGROUP CREATE s g 5-1
            XCLAIM s g c 0 2-1 3-1 4-1 5-1 RETRYCOUNT 3 FORCE JUSTID
            XADD s ACKED MAXLEN = 1 LIMIT 100 6-1 a 1; XTRIM s MINID = 3-1 DELREF
            XNACK s g SILENT IDS 2 3-1 9-9; XNACK s g FATAL IDS 1 4-1
            XNACK s g FAIL RETRYCOUNT 7 IDS 1 5-1; XNACK s g FAIL IDS 2 6-1 9-9 FORCE\
            """));

    assertThat(memdi.call("XLEN", "s")).isEqualTo(":4");
    assertThat(
            memdi.call("XPENDING", "s", "g", "-", "+", "9").replaceAll("memdi:unowned, :\\d+", ""))
        .isEqualTo("[[3-1, , :2], [4-1, , :%d], [5-1, , :7], [6-1, , :0]]", Long.MAX_VALUE);
  }

  @Test
  void unknownOptionIsFoundBeforeAnyKeyIsDeleted() throws IOException {
    assertThat(memdi.call("SET", "old", "1")).isEqualTo("+OK");

    assertThat(refused("--replace", aof("ZADD z 1 a; ZUNIONSTORE u 1 z AGGREGATE MEDIAN")))
        .contains("ZUNIONSTORE", "'u'", "syntax error");
    assertThat(ServerContents.of(memdi).values()).containsOnlyKeys("0/old");
  }

  private static String library(String name, String function) {
    return "#!lua name=%s\nredis.register_function('%s', function() end)".formatted(name, function);
  }

  private static String loading(String name, String function) {
    String code = library(name, function);
    return "*3\r\n$8\r\nFUNCTION\r\n$4\r\nLOAD\r\n$%d\r\n%s\r\n".formatted(code.length(), code);
  }

  @Test
  void tooManyLibrariesAreFoundBeforeAnyKeyIsDeleted() throws Exception {
    StringBuilder log = new StringBuilder();
    for (int i = 0; i < 256; i++) {
      log.append(loading("l" + i, "f" + i));
    }
    log.append(encoded("FUNCTION DELETE l0")).append(loading("last", "f0"));
    Path file = Files.writeString(directory.resolve("libraries.aof"), log);
    String limit = "memdi.limits.message = 32MiB";
    try (var small = new ServedCluster(1, limit)) {
      small.urls.set(0, HttpOf.url(small.kit.node(0), FixedAccess.OPEN, limit));
      assertThat(small.resp.call("SET", "old", "1")).isEqualTo("+OK");
      assertThat(small.run(new ImportCommand(), "--check", file).code()).isZero();
      Files.writeString(file, log + loading("more", "g"));

      assertThat(small.run(new ImportCommand(), "--replace", file).err())
          .contains("name=more", "256", "Nothing was changed");
      assertThat(small.resp.call("GET", "old")).isEqualTo("1");
    }
  }

  @Test
  void checkKnowsTheFunctionsOfLibrariesThatStay() throws IOException {
    assertThat(memdi.call("FUNCTION", "LOAD", library("old", "f"))).isEqualTo("old");
    Path file = Files.writeString(directory.resolve("libraries.aof"), loading("new", "F"));

    assertThat(refused("--into-existing", file)).contains("Function F already exists");
    imported("--replace", file);
  }

  @Test
  void keyspaceThatGetsKeysDuringAnImportKeepsClusterCommands() throws Exception {
    try (var fresh =
        new ServedCluster(1, "memdi.keyspaces = [{name = default}, {name = b, shards = 1}]")) {
      WithNodes options = new WithNodes();
      new CommandLine(options).parseArgs("--at", fresh.urls.getFirst());
      ClusterProbes probes = ClusterProbes.before(options.at.nodes().client(), "b", true);
      assertThat(probes.mayChange()).isTrue();
      assertThat(fresh.resp.call("SET", "k", "v")).isEqualTo("+OK");
      List<String> notes = new ArrayList<>();
      probes.afterImport(notes::add);

      assertThat(notes).singleElement().asString().contains("cluster-commands off before");
    }
  }

  @Test
  void singleServerTurnsClusterCommandsOffOnlyInAnUnusedCluster() throws Exception {
    String advice = "memdi set memdi.node.resp.cluster-commands off";
    try (var fresh =
        new ServedCluster(1, "memdi.keyspaces = [{name = default}, {name = b, shards = 1}]")) {
      // A node of a Redis Cluster may have written this file.
      assertThat(fresh.run(new ImportCommand(), aof("SET k v")).err()).contains(advice);
      Path single = aof("SELECT 1; SET setting v");
      assertThat(fresh.run(new ImportCommand(), "--keyspace", "b", single).err()).contains(advice);
      assertThat(fresh.run(new ImportCommand(), "--replace", single).err()).contains(advice);
      assertThat(fresh.resp.call("CLUSTER", "INFO")).contains("cluster_state");

      for (String line : List.of("FLUSHALL", "CLIENT KEYSPACE b", "FLUSHALL")) {
        assertThat(fresh.resp.call(line.split(" "))).isEqualTo("+OK");
      }
      assertThat(fresh.run(new ImportCommand(), single).err()).contains("turned CLUSTER off");
      Await.that(
          "CLUSTER is off", () -> fresh.resp.call("CLUSTER", "INFO").contains("support disabled"));
    }
  }

  @Test
  void manifestIsReplayedInOrderWithoutItsTornTransaction() throws IOException {
    assertThat(memdi.call("RPUSH", "list", "base")).isEqualTo(":1");
    assertThat(cluster.run(new ExportCommand(), directory.resolve("a b.rdb")).code()).isZero();
    Files.writeString(
        directory.resolve("1.aof"),
        "#TS:1\r\n"
            + encoded(
                """
                SELECT 3; SET gone v; FLUSHDB; SET list other; SELECT 0
                MULTI; RPUSH list one; LMOVE list b LEFT LEFT; MSET x 1 y 2; EXEC
                XADD s KEEPREF MAXLEN = 5 1 acked v; XADD s 2-0 f v; XDELEX s KEEPREF IDS 1 2-0
                XADD s MINID = 1-0 LIMIT 9 3-0 f v; XTRIM s MAXLEN = 1 LIMIT 9
                EVAL return(redis.call('incr','x')) 0\
                """));
    Files.writeString(
        directory.resolve("2.aof"), encoded("RPUSH list two; MULTI; DEL list") + "*1\r\n$4\r\nEX");
    Files.writeString(
        directory.resolve("a.manifest"),
        """
        file old.aof seq 1 type h
        file 1.aof seq 1 type i
        file 2.aof seq 2 type i
        file "a b.rdb" seq 2 type b
        """);

    assertThat(imported("--replace", directory).err())
        .contains("2.aof ends in the middle", "after byte 72 of 82");

    assertThat(ServerContents.of(memdi).values().keySet())
        .containsExactly("0/b", "0/list", "0/s", "0/x", "0/y", "3/list");
    assertThat(memdi.call("LRANGE", "list", "0", "-1"))
        .matches(".*one.*two.*")
        .doesNotContain("base");
    assertThat(List.of(memdi.call("INCR", "x"), memdi.call("XLEN", "s")))
        .containsExactly(":3", ":1");
  }

  @Test
  @Tag("long")
  void failedImportIsRunAgainUnlessOthersHaveWritten() throws IOException {
    String start = "INCR n; SELECT 2; SETRANGE big 1000 x";
    Path file = aof(start + "; APPEND big " + "x".repeat(100));
    assertThat(refused(file)).contains("APPEND of key 'big' in database 2", "over the limit");

    assertThat(imported(aof(start)).err()).contains("of an unfinished import");
    assertThat(memdi.call("INCR", "n")).isEqualTo(":2");
    assertThat(refused(file)).contains("has 2 keys already");

    assertThat(refused("--replace", aof("SET a v; INCR a"))).contains("INCR of key 'a'");
    assertThat(memdi.call("SET", "mine", "v")).isEqualTo("+OK");
    assertThat(refused(file)).contains("--replace");
    assertThat(memdi.call("EXISTS", "mine")).isEqualTo(":1");
  }

  /** Without the permission for INFO, an import looks for this field in HELLO. */
  @Test
  void helloNamesMemdiBeforeTheModulesEndItsPairs() {
    assertThat(memdi.call("HELLO", "2")).containsPattern(", memdi_version, [^,]+, modules, ");
  }

  private static final class WithNodes {
    @CommandLine.Mixin NodesOption at = new NodesOption();
  }

  private static ImportedKeyspace replacing() throws IOException {
    NodesOption at =
        CommandLine.populateCommand(new WithNodes(), "--at", cluster.urls.getFirst()).at;
    return new ImportedKeyspace(
        RemoteKeyspace.find(at.nodes().client(), "default"),
        "source",
        KeyScope.ALL,
        Existing.DELETED,
        false,
        new ProgressPrinter(new PrintWriter(Writer.nullWriter())));
  }

  @Test
  @Tag("long")
  void importFailsIfAnotherOneHasDeletedItsKeysAndThenFailed() throws IOException {
    ImportedKeyspace first = replacing();
    first.begin();
    for (int i = 0; i < 17_000; i++) { // more than one batch
      first.add(CommandReplay.step(0, arguments("SET", "k" + i, "v")));
    }
    first.flush();
    ImportedKeyspace second = replacing();
    first.add(CommandReplay.step(0, arguments("SET", "k0", "in one shard")));
    first.flush();

    assertThatThrownBy(second::begin).hasMessageContaining("another import");

    assertThat(memdi.call("DBSIZE")).isNotEqualTo(":17000");
    assertThatThrownBy(first::end).hasMessageContaining("another import");
  }

  @Test
  @Tag("long")
  void ttlsOfAnUnfinishedImportAreStartedWithoutItsSource() throws IOException {
    String held = "SET old v PXAT 1000; SET new v PXAT %d; HSETEX h PXAT %<d FIELDS 1 f v";
    assertThat(refused(aof(held.formatted(LATER) + "; RENAME none other"))).contains("no such key");
    assertThat(memdi.call("SET", "mine", "v", "PXAT", "" + (LATER + 1))).isEqualTo("+OK");
    assertThat(refused(aof("SET a v"))).contains("--start-ttls");

    imported("--start-ttls");

    ServerContents contents = ServerContents.of(memdi);
    assertThat(contents.values()).containsOnlyKeys("0/new", "0/h", "0/mine");
    contents.assertSameAs(
        new ServerContents(
            contents.values(), Map.of("0/new", LATER, "0/h/f", LATER, "0/mine", LATER + 1)));
    assertThat(refused(aof("SET a v"))).doesNotContain("--start-ttls");
    assertThat(cluster.run(new ImportCommand()).code()).isEqualTo(2);
    assertThat(cluster.run(new ImportCommand(), "--start-ttls", "dump.rdb").code()).isEqualTo(2);
  }

  @Test
  void addressThatLeadsToMemdiIsNoSource() throws Exception {
    assertThat(memdi.call("SET", "mine", "v")).isEqualTo("+OK");
    assertThat(refused("--replace", "redis://127.0.0.1:" + cluster.respPort))
        .contains("is a node of memdi");
    assertThat(memdi.call("EXISTS", "mine")).isEqualTo(":1");
  }

  @Test
  @Tag("long")
  void writeWhoseAnswerIsLostIsAppliedOnce() throws IOException {
    AtomicInteger posts = new AtomicInteger();
    HttpServer proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    proxy.createContext(
        "/",
        exchange -> {
          byte[] body = exchange.getRequestBody().readAllBytes();
          var node =
              URI.create(cluster.urls.getFirst() + exchange.getRequestURI())
                  .toURL()
                  .openConnection();
          node.setRequestProperty("Memdi-Databases", "all");
          if (body.length > 0) {
            node.setDoOutput(true);
            node.getOutputStream().write(body);
          }
          byte[] answer = node.getInputStream().readAllBytes();
          if (!Bytes.wrap(body).utf8().contains("INCR") || posts.incrementAndGet() % 2 == 0) {
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
          }
          exchange.close();
        });
    proxy.start();
    try {
      imported(
          "--at",
          "http://127.0.0.1:" + proxy.getAddress().getPort(),
          aof("INCR a; INCR b; FLUSHDB; INCR a; INCR b; RENAME b c"));
      assertThat(List.of(memdi.call("INCR", "a"), memdi.call("INCR", "c"))).containsOnly(":2");
      imported(
          "--replace",
          "--at",
          "http://127.0.0.1:" + proxy.getAddress().getPort(),
          aof("INCR a; INCR b"));
      assertThat(List.of(memdi.call("INCR", "a"), memdi.call("INCR", "b"))).containsOnly(":2");
    } finally {
      proxy.stop(0);
    }
    assertThat(posts).hasValue(6);
  }

  @Test
  @Tag("long")
  void exportIsAddedToExistingKeysOrToAnotherKeyspace() throws IOException {
    imported(aof("SET s v PXAT %d; ZADD z -1.5 m; SELECT 9; SADD t m".formatted(LATER)));
    Path file = directory.resolve("dump.rdb");
    assertThat(cluster.run(new ExportCommand(), file).out()).contains("3 keys", "for Redis 6");
    assertThat(cluster.run(new ExportCommand(), file).err()).contains("--overwrite");
    assertThat(cluster.run(new RestoreCommand(), file).err()).contains("use memdi import");
    assertThat(memdi.call("SET", "mine", "v")).isEqualTo("+OK");
    ServerContents before = ServerContents.of(memdi);
    assertThat(memdi.call("ZADD", "z", "1", "newer")).isEqualTo(":1");

    imported("--into-existing", file);
    ServerContents.of(memdi).assertSameAs(before);

    imported("--keyspace", "other", file);
    assertThat(cluster.run(new ExportCommand(), "--keyspace", "other", "--overwrite", file).out())
        .contains("3 keys");
    assertThat(refused("--keyspace", "none", file)).contains("there is no keyspace none");
  }

  @Test
  void unusableSourceChangesNothing() throws IOException {
    assertThat(memdi.call("SET", "mine", "v")).isEqualTo("+OK");
    Path file = directory.resolve("appendonly.aof");

    assertThat(imported("--check", aof("SET a v")).out())
        .contains("readable; 0 keys and 1 command");
    assertThat(refused("--into-existing", file)).contains("needs an RDB file");
    assertThat(refused("--replace", aof("SET a v; SWAPDB 0 1"))).contains("SWAPDB 0");
    assertThat(refused("--replace", aof("SELECT 16; SET far v")))
        .contains("key 'far' is in database 16");
    assertThat(refused("--replace", aof("SET a"))).contains("lacks arguments");
    Files.writeString(file, encoded("SET torn value; SET b v").replace("$5", "$3"));
    assertThat(refused("--replace", file)).contains("damaged after byte 0", "SET of key 'torn'");
    assertThat(refused("--replace", Files.writeString(file, "text")))
        .contains("no RDB or append-only file");
    assertThat(refused("--replace", Files.writeString(file, ""))).contains("is empty");
    assertThat(refused("--replace", directory.resolve("none"))).contains("no such file");

    assertThat(ServerContents.of(memdi).values()).containsOnlyKeys("0/mine");
  }

  @Test
  void keysAboveTheLimitsOfTheClusterAreListedBeforeAnyChange() throws Exception {
    assertThat(memdi.call("SET", "mine", "v")).isEqualTo("+OK");
    Path file =
        aof(
            """
            SET text %s%<s; HSET hash f %<s%<s; APPEND log %<s; APPEND log %<s; SETBIT bits 8192 1
            SET grown %<s; APPEND grown %<s; APPEND renewed %<s; EXPIRE renewed 9000; APPEND renewed %<s
            APPEND fits %<s; DEL fits; APPEND fits %<s; SETBIT fits 8191 1\
            """
                .formatted("x".repeat(600)));

    String url = HttpOf.url(cluster.kit.node(0), FixedAccess.OPEN, "memdi.limits.value = 1KiB");
    for (String option : List.of("--check", "--replace")) {
      assertThat(refused("--at", url, option, file))
          .contains("'text'", "'hash'", "'log'", "'bits'", "memdi.limits.value is 1024")
          .contains("'grown'", "'renewed'")
          .doesNotContain("'fits'");
    }
    assertThat(ServerContents.of(memdi).values()).containsOnlyKeys("0/mine");
  }

  @Test
  void commandsOfOtherModulesAreNamedOrSkipped() throws IOException {
    assertThat(memdi.call("SET", "mine", "v")).isEqualTo("+OK");
    Path file =
        aof(
            """
            JSON.SET doc $ [1]; JSON.ARRAPPEND doc $ 2; TS.ADD series 1 1; VADD vectors VALUES 1 1 a
            SET old v; BF.ADD seen a; PEXPIRE seen 9000; RENAME seen old; SET seen v; RENAME seen kept
            COPY old copy; MOVE copy 1; SELECT 1; RENAME copy last\
            """);

    assertThat(refused("--replace", file))
        .contains("TS.ADD series", "VADD vectors", "BF.ADD seen", "--skip-unsupported");
    assertThat(memdi.call("KEYS", "*")).isEqualTo("[mine]");
    assertThat(imported("--replace", "--skip-unsupported", file).err()).contains("BF.ADD seen");
    assertThat(memdi.call("JSON.GET", "doc")).isEqualTo("[1,2]");
    assertThat(memdi.call("DEL", "doc", "kept")).isEqualTo(":2");
    assertThat(ServerContents.of(memdi).values()).isEmpty();
  }

  @Test
  void documentThatIsTooDeepIsNamedBeforeAnyChange() throws IOException {
    assertThat(refused(aof("SET a v; JSON.SET deep $ " + "[".repeat(200) + "]".repeat(200))))
        .contains("key 'deep'", "Nothing was changed");
  }

  @Test
  void exportCarriesDocumentsAndNamesFilters() {
    Path file = directory.resolve("dump.rdb");
    memdi.call("JSON.SET", "doc", "$", "[1.50]");
    memdi.call("BF.ADD", "seen", "a");

    assertThat(cluster.run(new ExportCommand(), file).err())
        .contains("key 'seen'", "--skip-unsupported");
    assertThat(file).doesNotExist();
    assertThat(cluster.run(new ExportCommand(), "--skip-unsupported", file).err())
        .contains("key 'seen'");
    imported("--replace", file);
    assertThat(memdi.call("KEYS", "*")).isEqualTo("[doc]");
    assertThat(memdi.call("JSON.GET", "doc")).isEqualTo("[1.50]");
  }

  @Test
  void importNeedsThePermissionsToWriteAndToOperate() throws Exception {
    FixedAccess users =
        new FixedAccess()
            .with("shop", "s", "read,write default/", "status")
            .with("mover", "s", "read,write default/", "status", "operate");
    String url = HttpOf.url(cluster.kit.node(0), users);
    Path file = aof("SET a v EX 7200; FUNCTION FLUSH");

    assertThat(refused("--at", url.replace("//", "//shop:s@"), file)).contains("access denied");
    assertThat(memdi.call("DBSIZE")).isEqualTo(":0");
    imported("--at", url.replace("//", "//mover:s@"), file);
    assertThat(memdi.call("DBSIZE")).isEqualTo(":1");
  }

  @Test
  void wrongUrlIsRefusedWithoutShowingItsPassword() {
    for (String rest :
        List.of("hunter2@127.0.0.1:99999", "hunter2@127.0.0.1/16", "hunter2%@127.0.0.1")) {
      Ended ended = cluster.run(new ImportCommand(), "redis://:" + rest);
      assertThat(ended.code()).isEqualTo(2);
      assertThat(ended.err()).doesNotContain("hunter2");
    }
  }
}
