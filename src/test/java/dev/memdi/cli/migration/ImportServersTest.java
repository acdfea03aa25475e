package dev.memdi.cli.migration;

import static dev.memdi.cli.migration.WatchedRedis.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.Ports;
import dev.memdi.access.FixedAccess;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.admin.KeyspaceCommand;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RedisTools;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real servers that an import could harm, or copy only in part. */
@Timeout(300)
@Tag("cluster")
@Tag("long")
@Tag("programs")
class ImportServersTest {
  private static ServedCluster cluster;
  private static RawRespClient memdi;

  @TempDir Path directory;

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(RedisServer.isRecent(), "needs redis-server 7.4");
    cluster = new ServedCluster(1, "");
    memdi = cluster.resp;
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @BeforeEach
  void oneKey() {
    send(memdi, "SELECT 0; FLUSHALL; SET mine v");
  }

  private static void send(RawRespClient server, String commands) {
    for (String command : commands.split("; ", 0)) {
      assertThat(server.call(command.split(" ", 0))).as(command).doesNotStartWith("-");
    }
  }

  private static void send(int port, String commands) {
    try (RawRespClient client = new RawRespClient(port)) {
      send(client, commands);
    }
  }

  private static String url(int port) {
    return "redis://127.0.0.1:" + port;
  }

  private static Ended replace(String url, String... options) {
    return replace(url, () -> {}, options);
  }

  /** Blocks the import when it has caught up, and runs {@code meanwhile}. */
  private static Ended replace(String url, Runnable meanwhile, String... options) {
    return replace(url, "memdi has caught up", meanwhile, options);
  }

  private static Ended replace(String url, String after, Runnable meanwhile, String... options) {
    StringWriter out = new StringWriter();
    StringWriter err =
        new StringWriter() {
          private boolean hasRun;

          @Override
          public void flush() {
            if (!hasRun && toString().contains(after)) {
              hasRun = true;
              meanwhile.run();
            }
          }
        };
    int code =
        Ended.with(
                Map.of("MEMDI_URL", cluster.urls.getFirst(), "SENTINEL_AUTH", "watch"),
                new ImportCommand())
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(
                Stream.concat(
                        Stream.of("import", "--replace", "--until-idle", "1", url),
                        Stream.of(options))
                    .toArray(String[]::new));
    return new Ended(code, out.toString(), err.toString());
  }

  private static String succeeded(Ended ended) {
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended.out() + ended.err();
  }

  private static String failed(Ended ended) {
    assertThat(ended.code()).as(ended.err()).isOne();
    assertThat(ended.out()).doesNotContain("Clients can switch");
    return ended.err();
  }

  private static Set<String> keys() {
    return ServerContents.of(memdi).values().keySet();
  }

  private static void leaveFree(RawRespClient redis, long bytes) {
    Matcher used = Pattern.compile("used_memory:(\\d+)").matcher(redis.call("INFO", "memory"));
    assertThat(used.find()).isTrue();
    send(redis, "CONFIG SET maxmemory " + (Long.parseLong(used.group(1)) + bytes));
  }

  @Test
  void functionsThatTheServerWithholdsStopTheImport() throws IOException {
    try (RedisServer server = WatchedRedis.server(directory)) {
      int port = server.port();
      String code = "#!lua name=shop\nredis.register_function('sell', function() return 1 end)";
      assertThat(call(port, "FUNCTION", "LOAD", code)).isEqualTo("shop");
      send(port, "SET theirs v; ACL SETUSER default -psync -function|dump");

      assertThat(failed(replace(url(port)))).contains("FUNCTION DUMP", "--skip-unsupported");
      assertThat(memdi.call("KEYS", "*")).isEqualTo("[mine]");

      assertThat(succeeded(replace(url(port), "--skip-unsupported"))).contains("FUNCTION DUMP");
      assertThat(memdi.call("KEYS", "*")).isEqualTo("[theirs]");
    }
  }

  @Test
  void nearlyFullSourceEvictsNothing() throws IOException {
    try (RedisServer server =
            WatchedRedis.server(
                directory, "--rdbcompression", "no", "--maxmemory-policy", "allkeys-lru");
        RawRespClient redis = server.raw()) {
      String url = url(server.port());
      IntStream.range(0, 100).forEach(it -> send(redis, "SETRANGE k" + it + " 100000 x"));
      send(redis, "ACL SETUSER default -psync");
      leaveFree(redis, 2 << 20);
      assertThat(succeeded(cluster.run(new ImportCommand(), "--check", url))).contains("100 keys");
      send(redis, "ACL SETUSER default -memory");
      assertThat(succeeded(replace(url))).contains("100 keys");

      send(redis, "ACL SETUSER default +memory; CONFIG SET maxmemory 0; SETRANGE large 4000000 x");
      leaveFree(redis, 2 << 20);
      assertThat(failed(replace(url))).contains("would evict", "key 'large'");
      send(redis, "ACL SETUSER default +psync; CONFIG SET repl-backlog-size 8mb");
      assertThat(failed(replace(url))).contains("would evict", "a snapshot");
      assertThat(redis.call("DBSIZE")).isEqualTo(":101");
      assertThat(memdi.call("DBSIZE")).isEqualTo(":100");

      assertThat(succeeded(replace(url, "--allow-eviction"))).contains("101 keys");
      send(redis, "CONFIG RESETSTAT");
      assertThat(failed(replace(url, () -> leaveFree(redis, -1_000_000)))).contains("has evicted");
    }
  }

  @Test
  void nearlyFullSourceThatNeverEvictsContinuesTakingWrites() throws IOException {
    try (RedisServer server = WatchedRedis.server(directory, "--repl-backlog-size", "8mb");
        RawRespClient redis = server.raw()) {
      leaveFree(redis, 2 << 20);
      Ended checked = cluster.run(new ImportCommand(), "--check", url(server.port()));
      IntStream.range(0, 40).forEach(_ -> send(redis, "SET same " + "x".repeat(100_000)));
      assertThat(failed(checked)).contains("would refuse writes", "a snapshot");

      leaveFree(redis, -200_000); // it refuses them anyway
      assertThat(succeeded(replace(url(server.port())))).contains("1 key");
    }
  }

  @Test
  void cacheThatEvictsAnywayIsFollowed() throws IOException {
    try (RedisServer server = WatchedRedis.server(directory, "--maxmemory-policy", "allkeys-lru");
        RawRespClient redis = server.raw()) {
      IntStream.range(0, 100).forEach(it -> send(redis, "SETRANGE k" + it + " 50000 x"));
      leaveFree(redis, -200_000);
      assertThat(
              succeeded(replace(url(server.port()), "comparing", () -> leaveFree(redis, -500_000))))
          .contains("evicts keys, as it did before");
    }
  }

  @Test
  void expiriesAndReadersDoNotDisturbTheComparison() throws IOException {
    try (RedisServer server = WatchedRedis.server(directory, "--enable-debug-command", "yes")) {
      int port = server.port();
      send(port, "DEBUG SET-ACTIVE-EXPIRE 0; PFADD hll a; SET old 1 PX 1");
      send(port, "HSET h a 1; HPEXPIRE h 1 FIELDS 1 a");
      Runnable late = () -> send(port, "GET old; HGET h a; PFCOUNT hll");
      var _ = succeeded(replace(url(port), "comparing", late));
      assertThat(keys()).containsExactly("0/hll");
    }
  }

  @Test
  void clientsMayNotSwitchWhileTheyWriteOrDelete() throws IOException {
    try (RedisServer server = WatchedRedis.server(directory)) {
      int port = server.port();
      send(port, "HSET h a 1 b 1");
      for (String write : List.of("SET token 1", "GETDEL token", "HDEL h a")) {
        assertThat(failed(replace(url(port), "comparing", () -> send(port, write))))
            .as(write)
            .contains("clients still write");
      }
    }
  }

  @Test
  void replicaIsNoSourceIfItLagsOrAnotherWasPromoted() throws IOException {
    try (RedisServer primary = WatchedRedis.server(directory);
        RedisServer source = WatchedRedis.replicaOf(primary, directory);
        RedisServer other = WatchedRedis.replicaOf(primary, directory)) {
      String url = url(source.port());
      assertThat(failed(replace(url, () -> send(other.port(), "REPLICAOF NO ONE; INCR orders"))))
          .contains(url(other.port()) + " was promoted");
      Runnable lag =
          () -> {
            send(source.port(), "CLIENT PAUSE 300000 WRITE");
            send(primary.port(), "INCR orders");
          };
      assertThat(failed(replace(url, lag))).contains("lags behind its primary");
    }
  }

  @Test
  void sentinelLeadsToTheChosenPrimary() throws IOException {
    try (WatchedRedis watched = new WatchedRedis(directory);
        RedisServer other = WatchedRedis.server(directory)) {
      send(watched.primary.port(), "SET order 1");
      send(watched.port, "SENTINEL MONITOR blog 127.0.0.1 %d 1".formatted(other.port()));
      assertThat(failed(replace(url(watched.port)))).contains("[blog, shop]", "--primary");
      assertThat(keys()).containsExactly("0/mine");

      send(watched.port, "ACL SETUSER default >watch");
      assertThat(succeeded(replace(url(watched.port), "--primary", "shop")))
          .contains("SENTINEL RESET", "WAIT", "Clients can switch");
      assertThat(keys()).containsExactly("0/order");
    }
  }

  @Test
  void clientsMayNotSwitchAfterAReplicaWasPromoted() throws IOException {
    try (WatchedRedis watched = new WatchedRedis(directory)) {
      int replica = watched.replica.port();
      Runnable failover =
          () -> {
            try (RawRespClient listener = watched.primary.raw()) {
              send(listener, "CONFIG RESETSTAT");
              Await.that(
                  "a hello", () -> listener.call("INFO", "commandstats").contains("publish"));
            }
            send(watched.port, "SENTINEL FAILOVER shop");
            Await.that("the promotion", () -> call(replica, "INFO").contains("role:master"));
            watched.sentinel.destroyForcibly(); // so the old primary does not learn of it
            send(replica, "INCR orders");
          };
      assertThat(failed(replace(url(watched.primary.port()), failover)))
          .contains("stop all Sentinels", url(replica) + " was promoted");
    }
  }

  private RedisServer clusterNode(int bus, String slots) throws IOException {
    RedisServer node =
        WatchedRedis.server(directory, "--cluster-enabled", "yes", "--cluster-port", "" + bus);
    if (!slots.isEmpty()) {
      send(node.port(), "CLUSTER ADDSLOTSRANGE " + slots);
    }
    return node;
  }

  @Test
  void clientsMayNotSwitchAfterAFailoverInACluster() throws IOException {
    int bus = Ports.free();
    try (RedisServer first = clusterNode(bus, "0 16383");
        RedisServer second = clusterNode(Ports.free(), "");
        RawRespClient primary = first.raw();
        RawRespClient replica = second.raw()) {
      String id = primary.exactly(List.of("CLUSTER", "MYID")).text();
      send(replica, "CLUSTER MEET 127.0.0.1 %d %d".formatted(first.port(), bus));
      Await.that("the meeting", () -> replica.call("CLUSTER", "REPLICATE", id).equals("+OK"));
      Await.that("the replica", () -> primary.call("INFO").contains("state=online"));
      Runnable failover =
          () -> {
            send(replica, "CLUSTER FAILOVER TAKEOVER");
            Await.that("a write", () -> replica.call("SET", "order", "1").equals("+OK"));
          };
      assertThat(failed(replace(url(first.port()), failover))).contains("from the current primary");

      Await.that("the new role", () -> primary.call("INFO").contains("master_link_status:up"));
      var _ = succeeded(replace(url(first.port())));
      assertThat(keys()).containsExactly("0/order");
    }
  }

  @Test
  void allPrimariesOfAClusterAreFollowed() throws IOException {
    int bus = Ports.free();
    try (RedisServer first = clusterNode(bus, "0 8191");
        RedisServer second = clusterNode(Ports.free(), "8192 16383");
        RawRespClient low = first.raw();
        RawRespClient high = second.raw()) {
      String url = url(first.port());
      assertThat(failed(replace(url))).contains("no primary for slot 8192");
      send(high, "CLUSTER MEET 127.0.0.1 %d %d".formatted(first.port(), bus));
      awaitCluster(low, high);
      send(low, "SET b 1");
      send(
          high,
          "SET a 1; CLUSTER SETSLOT 9000 MIGRATING "
              + low.exactly(List.of("CLUSTER", "MYID")).text());
      assertThat(failed(replace(url))).contains("is moving the slot [9000");
      assertThat(keys()).containsExactly("0/mine");
      send(high, "CLUSTER SETSLOT 9000 STABLE");

      Runnable writes =
          () -> {
            send(low, "INCR b");
            send(high, "FLUSHALL; RPUSH d 1");
            String library = "#!lua name=l\nredis.register_function('f', function() return 7 end)";
            Stream.of(low, high)
                .forEach(
                    it -> assertThat(it.call("FUNCTION", "LOAD", library)).doesNotStartWith("-"));
          };
      assertThat(succeeded(replace(url, writes))).doesNotContain("warning");
      assertThat(keys()).containsExactly("0/b", "0/d");
      assertThat(memdi.call("INCR", "b")).isEqualTo(":3");

      var _ =
          succeeded(
              replace(
                  url, () -> Stream.of(low, high).forEach(it -> send(it, "FUNCTION DELETE l"))));
      assertThat(memdi.call("FCALL", "f", "0")).contains("not found");

      Runnable gap =
          () ->
              send(
                  high,
                  "MULTI; CLIENT KILL TYPE replica; DEL d; SET {d}gap %s; DEL {d}gap; SET {d}new 1; EXEC"
                      .formatted("x".repeat(4 << 20)));
      assertThat(succeeded(replace(url, gap))).contains("copying all keys again");
      assertThat(keys()).containsExactly("0/b", "0/{d}new");

      String moved = "CLUSTER SETSLOT 5 NODE " + high.exactly(List.of("CLUSTER", "MYID")).text();
      Runnable resharding =
          () -> {
            send(high, moved + "; CLUSTER BUMPEPOCH");
            send(low, moved);
          };
      assertThat(failed(replace(url, resharding))).contains("slots of", "have changed");

      Stream.of(low, high).forEach(it -> send(it, "ACL SETUSER default -@dangerous"));
      assertThat(succeeded(replace(url))).contains("2 keys", "SCAN and DUMP");
    }
  }

  @Test
  void keyThatAReshardingLeftBehindIsRefused() throws IOException {
    int bus = Ports.free();
    try (RedisServer first = clusterNode(bus, "0 8191");
        RedisServer second = clusterNode(Ports.free(), "8192 16383");
        RawRespClient low = first.raw();
        RawRespClient high = second.raw()) {
      send(high, "CLUSTER MEET 127.0.0.1 %d %d".formatted(first.port(), bus));
      awaitCluster(low, high);
      send(low, "SET b current"); // slot 3300
      send(
          high,
          "CLUSTER SETSLOT 3300 IMPORTING %s; ASKING; SET b stale; CLUSTER SETSLOT 3300 STABLE"
              .formatted(low.exactly(List.of("CLUSTER", "MYID")).text()));
      assertThat(failed(replace(url(first.port())))).contains("key 'b'", "--cluster fix");
      assertThat(keys()).containsExactly("0/mine");
    }
  }

  private static void awaitCluster(RawRespClient... nodes) {
    Await.that(
        "the cluster",
        () ->
            Stream.of(nodes)
                .allMatch(it -> it.call("CLUSTER", "INFO").contains("cluster_state:ok")));
  }

  @Test
  void urlWithADatabaseTouchesOnlyThatDatabase() throws IOException {
    try (RedisServer server = WatchedRedis.server(directory);
        RawRespClient redis = server.raw()) {
      String url = url(server.port()) + "/3";
      send(redis, "RPUSH other 1; SELECT 3; MSET a 1 b 2");
      Runnable writes =
          () -> send(redis, "MOVE b 0; COPY a c DB 0; COPY a d; SELECT 0; FLUSHDB; SET e 1");
      assertThat(succeeded(replace(url, writes))).contains("db0 are left out");
      assertThat(keys()).containsExactly("0/mine", "3/a", "3/d");
      assertThat(failed(replace(url, () -> send(redis, "MOVE e 3"))))
          .contains("MOVE e", "from database 0");
    }
  }

  @Test
  void userWithoutInfoGetsAllDatabases() throws IOException {
    try (RedisServer server = WatchedRedis.server(directory)) {
      send(server.port(), "SET a 1; SELECT 15; SADD b 1; ACL SETUSER default -@dangerous");
      assertThat(succeeded(replace(url(server.port())))).contains("refuses INFO");
      assertThat(keys()).containsExactly("0/a", "15/b");
    }
  }

  @Test
  void userWithoutInfoLearnsOfEvictions() throws IOException {
    try (RedisServer server = WatchedRedis.server(directory, "--maxmemory-policy", "volatile-ttl");
        RawRespClient redis = server.raw()) {
      IntStream.range(0, 100)
          .forEach(it -> send(redis, "SETEX k%d 9000 %s".formatted(it, "x".repeat(50_000))));
      send(redis, "ACL SETUSER default -info");
      RedisSource source =
          new RedisSource(
              new RedisConnection.Server("127.0.0.1", server.port(), Optional.empty(), List.of()),
              KeyScope.ALL,
              false,
              new ProgressPrinter(new PrintWriter(new StringWriter())));
      KeyDigests filling =
          new KeyDigests(KeyScope.ALL, false, _ -> send(redis, "CONFIG SET maxmemory 4mb"));
      assertThatThrownBy(() -> source.read(filling, "checking"))
          .hasMessageContaining("only INFO shows");
    }
  }

  @Test
  void computedValuesAreNoDifferences() throws IOException {
    String fill =
        """
        local r = redis.call
        for i = 1, 3000 do r('pfadd', 'dense', i, -i, ARGV[1] .. i) end
        for i = 1, 200 do
          r('geoadd', 'geo', i / 7, i / 11, i) r('xadd', 's', 'maxlen', '~', 150, '*', 'f', i)
          for z = 1, 3 do r('zincrby', 'z' .. z, z / i, i % (50 * z)) end
        end
        r('zunionstore', 'sum', 3, 'z3', 'z1', 'z2', 'weights', 0.1, 0.7, 1.3)
        r('geosearchstore', 'near', 'geo', 'fromlonlat', 1, 2, 'byradius', 9000, 'km', 'storedist')
        r('pfadd', 'sparse', ARGV[1]) r('pfmerge', 'both', 'sparse', 'dense')
        r('xgroup', 'create', 'empty', ARGV[1], '$', 'mkstream') r('xgroup', 'create', 's', ARGV[1], 0)
        local read = r('xreadgroup', 'group', ARGV[1], 'c', 'count', 9, 'streams', 's', '>')[1][2]
        r('xreadgroup', 'group', ARGV[1], 'n', 'count', 9, 'noack', 'streams', 's', '>')
        r('xdel', 's', read[1][1], read[9][1]) r('xautoclaim', 's', ARGV[1], 'd', 0, 0, 'count', 3)
        return 1
        """;
    try (RedisServer server = WatchedRedis.server(directory)) {
      assertThat(call(server.port(), "EVAL", fill, "0", "copied")).isEqualTo(":1");
      Runnable again =
          () -> assertThat(call(server.port(), "EVAL", fill, "0", "replayed")).isEqualTo(":1");
      assertThat(succeeded(replace(url(server.port()), again))).contains("compared all keys");
    }
  }

  @Test
  void sourceThatCannotFitChangesNothing() throws Exception {
    try (RedisServer server = WatchedRedis.server(directory);
        ServedCluster small = new ServedCluster(1, "memdi.limits.memory = 2MiB")) {
      String url = url(server.port());
      send(small.resp, "SET mine v");
      send(server.port(), "SETRANGE a 1500000 x; RPUSH b " + "x".repeat(1_500_000));
      assertThat(failed(small.run(new ImportCommand(), "--replace", "--until-idle", 0, url)))
          .contains("memdi.limits.memory", "Nothing was changed");
      var _ = succeeded(small.run(new KeyspaceCommand(), "create", "one", "--keys", 1));
      send(server.port(), "SET a v");
      assertThat(failed(small.run(new ImportCommand(), "--check", "--keyspace", "one", url)))
          .contains("quota allows only 1 key");
      send(server.port(), "DEL a");
      var _ = succeeded(small.run(new ImportCommand(), "--check", "--keyspace", "one", url));
      assertThat(small.resp.call("EXISTS", "mine")).isEqualTo(":1");
    }
  }

  @Test
  void keysAboveTheLimitsAreListedBeforeAnyChange() throws Exception {
    try (RedisServer server = WatchedRedis.server(directory)) {
      String url = url(server.port());
      assertThat(succeeded(cluster.run(new ImportCommand(), "--check", url)))
          .doesNotContain("switch");
      send(server.port(), "SETBIT seen 200000000 1; SET %s v".formatted("k".repeat(70_000)));
      String limited =
          HttpOf.url(cluster.kit.node(0), FixedAccess.OPEN, "memdi.limits.value = 16MiB");
      assertThat(failed(replace(url, "--at", limited)))
          .contains("'seen' in database 0 has a value of 25000001", "a name of 70000");
      String nobody = "http://127.0.0.1:" + Ports.free();
      assertThat(failed(cluster.run(new ImportCommand(), "--check", "--at", nobody, url)))
          .as("without a node, a value may be as large as any heap allows")
          .contains("a name of 70000")
          .doesNotContain("'seen'");
      assertThat(keys()).containsExactly("0/mine");

      send(server.port(), "DEL " + "k".repeat(70_000));
      var _ = succeeded(replace(url));
      assertThat(memdi.call("BITPOS", "seen", "1")).isEqualTo(":200000000");
    }
  }

  @Test
  void comparisonNamesEachKeyThatDiffers() throws IOException {
    try (RedisServer server = WatchedRedis.server(directory)) {
      send(
          server.port(),
          "MSET gone 1 ttl 1 text 1 same 1; RPUSH list 1 2; SADD set 1; ZADD zset 1 m; PFADD hll 1; "
              + "HSET hash a 1 b 1; HEXPIRE hash 9000 FIELDS 1 b; XADD stream 1 f v; "
              + "XGROUP CREATE stream g 0; XREADGROUP GROUP g c STREAMS stream >");
      Runnable damage =
          () ->
              send(
                  memdi,
                  "DEL gone; EXPIRE ttl 9000; MSET text 2 extra 1; RPOPLPUSH list list; SADD set 2; "
                      + "ZADD zset 2 m; PFADD hll 2; HSET hash a 2; HEXPIRE hash 5000 FIELDS 1 b; XACK stream g 1");
      assertThat(failed(replace(url(server.port()), damage)).replace(" in database 0", ""))
          .contains("'gone' is missing", "'extra' is only in memdi", "'ttl' has another TTL")
          .contains("field 'b' of key 'hash' has another TTL")
          .contains(
              Stream.of("text", "list", "set", "zset", "hll", "hash", "stream")
                  .map(it -> "'" + it + "' has another value")
                  .toList())
          .doesNotContain("'same'");
    }
  }

  @Test
  void encodingsAndExpiredKeysAreNoDifferences() throws IOException {
    try (RedisServer server =
        WatchedRedis.server(
            directory, "--hll-sparse-max-bytes", "0", "--enable-debug-command", "yes")) {
      Runnable writes =
          () ->
              send(
                  server.port(),
                  "DEBUG SET-ACTIVE-EXPIRE 0; PFADD hll a b c d; PFCOUNT hll; ZADD z -0 m; SET old v PX 1; "
                      + "HSET h a 1 b 1; HPEXPIRE h 1 FIELDS 1 a; SET far v PXAT 40000000000000; XADD s 1 f v; "
                      + "XGROUP CREATE s g 0; XREADGROUP GROUP g c STREAMS s >; XREADGROUP GROUP g c STREAMS s 0");
      assertThat(succeeded(replace(url(server.port()), writes))).contains("compared all keys");
    }
  }

  @Test
  void keysAndFieldsMayExpireDuringTheComparison() throws IOException {
    String fill =
        """
        for i = 1, 3000 do
          local hash = 'h' .. i % 50
          redis.call('set', i, 'v', 'px', 2 * i)
          redis.call('hset', hash, i, 'v', 'stays', 'v')
          redis.call('hpexpire', hash, 2 * i, 'fields', 1, i)
        end
        return 1
        """;
    try (RedisServer server = WatchedRedis.server(directory)) {
      for (String right : List.of("+psync", "-psync", "-info")) {
        send(server.port(), "ACL SETUSER default " + right);
        assertThat(call(server.port(), "EVAL", fill, "0")).isEqualTo(":1");
        assertThat(succeeded(replace(url(server.port())))).contains("compared all keys");
      }
    }
  }

  @Test
  void consumerIsDeletedWithAllItsPendingEntries() throws IOException {
    try (RedisServer server = WatchedRedis.server(directory);
        RawRespClient redis = server.raw()) {
      String fill =
          """
          for i = 1, 101001 do redis.call('xadd', 's', i, 'f', 'v') end
          redis.call('xgroup', 'create', 's', 'g', 0)
          return #redis.call('xreadgroup', 'group', 'g', 'busy', 'count', 101000, 'streams', 's', '>')
          """;
      assertThat(redis.call("EVAL", fill, "0")).isEqualTo(":1");
      send(redis, "XREADGROUP GROUP g other STREAMS s >");
      var _ =
          succeeded(replace(url(server.port()), () -> send(redis, "XGROUP DELCONSUMER s g busy")));
      assertThat(memdi.call("XPENDING", "s", "g")).isEqualTo(redis.call("XPENDING", "s", "g"));
    }
  }

  @Test
  void commandsOnALargeSortedSetAreReplayed() throws IOException {
    try (RedisServer server = WatchedRedis.server(directory);
        RawRespClient redis = server.raw()) {
      String fill = "for i = 1, 150000 do redis.call('zadd', 'z', i, i) end return 1";
      assertThat(redis.call("EVAL", fill, "0")).isEqualTo(":1");
      var _ =
          succeeded(
              replace(
                  url(server.port()),
                  () -> {
                    send(redis, "ZUNIONSTORE out 1 z");
                    send(redis, "ZREMRANGEBYSCORE z 1 140000");
                  }));
      assertThat(memdi.call("ZCARD", "out")).isEqualTo(":150000");
      assertThat(memdi.call("ZCARD", "z")).isEqualTo(":10000");
    }
  }

  /** Compiles the stand-in for the modules of JSON and Bloom filters, and returns its path. */
  private String standIn() throws Exception {
    assumeTrue(RedisTools.isInstalled("gcc"), "needs gcc");
    String library = directory.resolve("stand-in.so").toString();
    String source = "src/test/resources/dev/memdi/cli/migration/stand-in.c";
    Process gcc = new ProcessBuilder("gcc", "-shared", "-fPIC", "-o", library, source).start();
    List<String> errors = gcc.errorReader().lines().toList();
    assertThat(gcc.waitFor()).as("%s", errors).isZero();
    return library;
  }

  @Test
  void moduleKeysAreFollowedNamedOrSkipped() throws Exception {
    try (RedisServer redis = WatchedRedis.server(directory, "--loadmodule", standIn())) {
      int port = redis.port();
      send(port, "STANDIN.SET doc json {\"a\":1} PING; EXPIRE doc 9000");
      Runnable addFilter = () -> send(port, "STANDIN.SET seen bloom bits BF.ADD seen a");
      assertThat(failed(replace(url(port), addFilter)))
          .contains("BF.ADD seen", "--skip-unsupported");

      oneKey();
      assertThat(failed(replace(url(port))))
          .contains("key 'seen' in database 0 has the type 'MBbloom--'");
      assertThat(memdi.call("KEYS", "*")).isEqualTo("[mine]");

      Runnable writes =
          () -> {
            addFilter.run();
            send(port, "SET old v; RENAME seen old; STANDIN.SET late bloom bits BF.ADD late a");
            send(
                port,
                "STANDIN.SET doc json {\"b\":1.5,\"a\":1} JSON.SET doc $.b 1.50; EXPIRE doc 9000");
          };
      assertThat(succeeded(replace(url(port), writes, "--skip-unsupported")))
          .contains("key 'seen'", "BF.ADD late", "found no difference");
      assertThat(memdi.call("KEYS", "*")).isEqualTo("[doc]");
      assertThat(memdi.call("JSON.GET", "doc")).isEqualTo("{\"a\":1,\"b\":1.50}");

      send(port, "ACL SETUSER default -psync");
      assertThat(succeeded(replace(url(port), "--skip-unsupported")))
          .contains("SCAN and DUMP", "key 'old'");
      assertThat(memdi.call("JSON.GET", "doc")).isEqualTo("{\"b\":1.5,\"a\":1}");
    }
  }

  @Test
  void moduleLoadsExportedDocumentsAndReturnsThem() throws Exception {
    String text = "[" + "\"text\",".repeat(50_000) + "1]";
    send(memdi, "JSON.SET doc $ " + text + "; JSON.SET number $ 7");
    succeeded(cluster.run(new ExportCommand(), directory.resolve("dump.rdb")));

    try (RedisServer redis = RedisServer.start(directory, "--loadmodule", standIn());
        RawRespClient client = redis.raw()) {
      Await.that("the file is loaded", () -> client.call("DBSIZE").equals(":3"));
      assertThat(client.call("STANDIN.GET", "doc")).isEqualTo(text);
      send(client, "SAVE"); // compresses one, and stores the other as an integer
    }
    succeeded(cluster.run(new ImportCommand(), "--replace", directory.resolve("dump.rdb")));
    assertThat(memdi.call("JSON.GET", "doc") + memdi.call("JSON.GET", "number"))
        .isEqualTo(text + 7);
  }
}
