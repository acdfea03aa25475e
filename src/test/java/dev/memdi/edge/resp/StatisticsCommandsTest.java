package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.FixedAccess;
import dev.memdi.command.WireReply;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The statistics of {@code INFO}, and {@code SLOWLOG}, {@code MONITOR} and {@code LATENCY}. */
@Tag("cluster")
@SharesClusters
class StatisticsCommandsTest {
  private static final String BUSY = "local n = 0 for i = 1, 300000 do n = n + i end return 1";

  private final GuardedRespNode node = new GuardedRespNode();
  private final RawRespClient admin = node.admin();

  @AfterEach
  void close() {
    admin.close();
  }

  /** Sends the commands at once, and reads all replies. */
  private static void run(RawRespClient client, String... lines) {
    var _ = client.pipeline(Stream.of(lines).map(line -> List.of(line.split(" "))).toList());
  }

  private String info(String field) {
    Matcher line =
        Pattern.compile("(?m)^" + Pattern.quote(field) + ":(.*)")
            .matcher(admin.call("INFO", "all"));
    return line.find()
        ? line.group(1).replaceFirst("usec=\\d+,usec_per_call=[\\d.]+,", "")
        : "none";
  }

  /** The commands in the slow log, the oldest first. */
  private static List<String> slowLog(RawRespClient client) {
    return client.exactly(List.of("SLOWLOG", "GET", "-1")).items().reversed().stream()
        .map(entry ->
            entry.items().get(3).items().stream()
                .map(WireReply::text)
                .collect(Collectors.joining(" ")))
        .toList();
  }

  private static void assertMonitored(RawRespClient monitor, String... commands) {
    for (String command : commands) {
      assertThat(
              monitor
                  .read()
                  .replaceFirst("^\\+\\d{10}\\.\\d{6} \\[(\\d+) 127\\.0\\.0\\.1:\\d+]", "$1"))
          .isEqualTo(command);
    }
  }

  @Test
  void readsCountAsHitsOrMissesUntilTheReset() {
    run(admin, "SET a 1", "HSET h f v", "RPUSH l x", "GET a", "GET b", "INCR a", "DEL b");
    run(
        admin,
        "GET a",
        "MGET a b c",
        "EXISTS a",
        "TTL b",
        "HGET h f",
        "HGET b f",
        "LRANGE l 0 -1",
        "LINDEX b 0");
    run(admin, "MULTI", "GET a", "GET b", "EXEC");
    run(admin, "STRLEN a", "STRLEN b", "GETRANGE a 0 0", "GETRANGE b 0 0");
    assertThat(info("keyspace_hits")).isEqualTo("9");
    assertThat(info("keyspace_misses")).isEqualTo("9");

    run(admin, "GET a", "CONFIG RESETSTAT", "GET b");
    assertThat(info("keyspace_hits")).isEqualTo("0");
    assertThat(info("keyspace_misses")).isEqualTo("1");
    assertThat(info("cmdstat_get")).startsWith("calls=1,");
    assertThat(info("cmdstat_set")).isEqualTo("none");
  }

  @Test
  void networkBytesCountUntilTheResetAlsoForClientsThatHaveGone() {
    int large = 300_000; // a reply that is sent in slices
    try (RawRespClient gone = node.admin()) {
      run(gone, "SET a " + "x".repeat(large), "SET b " + "x".repeat(10_000), "GET a");
      run(gone, "GET b");
    }
    assertThat(Long.parseLong(info("total_net_output_bytes"))).isBetween(310_000L, 311_000L);
    assertThat(Long.parseLong(info("total_net_input_bytes"))).isBetween(310_000L, 311_000L);

    run(admin, "CONFIG RESETSTAT");
    assertThat(admin.call("INFO", "stats"))
        .contains("total_net_input_bytes:" + "*2\r\n$4\r\nINFO\r\n$5\r\nstats\r\n".length() + "\r")
        .contains("total_net_output_bytes:" + "+OK\r\n".length() + "\r");
    for (String rate : List.of("instantaneous_input_kbps", "instantaneous_output_kbps")) {
      Await.value(rate, () -> Double.parseDouble(info(rate)), kbps -> kbps > 0);
    }
  }

  @Test
  void commandsCountAsDoneFailedOrRejected() {
    run(admin, "SET a x", "GET a", "SET b y", "INCR a", "GET", "NOSUCH", "GET a", "CLIENT ID");
    run(admin, "MULTI", "SET a x", "INCR a", "EXEC", "MULTI", "SET a x", "DISCARD");
    try (RawRespClient shop = node.user("shop", "read default/s:")) {
      run(shop, "GET a", "SET s:1 x");
    }

    assertThat(info("cmdstat_set")).isEqualTo("calls=3,rejected_calls=1,failed_calls=0");
    assertThat(info("cmdstat_get")).isEqualTo("calls=2,rejected_calls=2,failed_calls=0");
    assertThat(info("cmdstat_incr")).isEqualTo("calls=2,rejected_calls=0,failed_calls=2");
    assertThat(info("cmdstat_exec")).isEqualTo("calls=1,rejected_calls=0,failed_calls=0");
    assertThat(info("cmdstat_client|id")).startsWith("calls=1,");
    assertThat(info("total_error_replies")).isEqualTo("6");
    assertThat(info("latency_percentiles_usec_set"))
        .matches("p50=[\\d.]+,p99=[\\d.]+,p99.9=[\\d.]+");
    assertThat(admin.call("LATENCY", "HISTOGRAM", "SET", "client"))
        .matches(
            "\\[client\\|id, \\[calls, :1, histogram_usec, \\[:\\d+, :1]], set, \\[calls, :3, histogram_usec, \\[.*:3]]]");
    assertThat(Double.parseDouble(info("used_cpu_user"))).isPositive();
    assertThat(admin.call("INFO"))
        .contains("uptime_in_seconds:", "# CPU")
        .doesNotContain("cmdstat_");
  }

  @Test
  void keysWithATtlAreCountedInEachDatabaseAndWhenTheyExpire() {
    run(
        admin,
        "SET a 1 EX 999",
        "SET b 1 EX 999",
        "SET c 1",
        "SET gone 1 PX 1",
        "PERSIST b",
        "HSET h f v",
        "EXPIRE h 999");
    run(admin, "SELECT 3", "SET a 1 EX 999", "SET b 1 EX 999", "DEL b");

    Await.value("one expired key", () -> info("expired_keys"), "1"::equals);
    Await.value("database 0", () -> info("db0"), "keys=4,expires=2,avg_ttl=0"::equals);
    Await.value("database 3", () -> info("db3"), "keys=1,expires=1,avg_ttl=0"::equals);
  }

  @Test
  @Tag("long")
  void leaderlessKeyspaceCountsThemToo() {
    assertThat(admin.call("CLIENT", "KEYSPACE", "carts")).isEqualTo("+OK");
    run(admin, "SET a 1 EX 999", "SET b 1 EX 999", "SET b 2", "SET gone 1 PX 1");

    Await.value("one expired key", () -> info("expired_keys"), "1"::equals);
    Await.value("one TTL", () -> info("db0"), line -> line.contains(",expires=1,"));
  }

  @Test
  void commandsAndErrorsOfScriptsCountOnce() {
    // It leaves its shard, so it runs more than once.
    String script =
        """
        for _, key in ipairs{'a', 'b', 'c'} do redis.call('incr', key) end
        redis.pcall('incr') redis.pcall('lpop', 'a') redis.call('lpop', 'a')\
        """;
    assertThat(admin.call("EVAL", script, "1", "a")).startsWith("-WRONGTYPE");

    assertThat(info("cmdstat_incr")).isEqualTo("calls=3,rejected_calls=1,failed_calls=0");
    assertThat(info("cmdstat_lpop")).isEqualTo("calls=2,rejected_calls=0,failed_calls=2");
    assertThat(info("errorstat_WRONGTYPE")).isEqualTo("count=2");
    assertThat(info("total_error_replies")).isEqualTo("3");
  }

  @Test
  void slowLogIsBoundedAndHasNoSecrets() {
    run(
        admin,
        "CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 6",
        "PING",
        "AUTH bob wrong",
        "HELLO 2 ATUH bob wrong",
        "ACL SETUSER bob >wrong",
        "CONFIG SET requirepass wrong port 1",
        "SET a " + "x".repeat(130),
        "DEL" + " k".repeat(40));

    assertThat(slowLog(admin))
        .containsExactly(
            "AUTH (redacted) (redacted)",
            "HELLO 2 (redacted) (redacted) (redacted)",
            "ACL SETUSER (redacted) (redacted)",
            "CONFIG SET requirepass (redacted) port 1",
            "SET a " + "x".repeat(128) + "... (2 more bytes)",
            "DEL" + " k".repeat(30) + " ... (10 more arguments)");
    assertThat(admin.call("CONFIG", "SET", "slowlog-max-len", "10001"))
        .contains("between 0 and 10000");
    run(admin, "CONFIG SET slowlog-log-slower-than -1", "SLOWLOG RESET", "GET a");
    assertThat(admin.call("SLOWLOG", "LEN")).isEqualTo(":0");
  }

  @Test
  void slowLogCutsLongClientNames() {
    run(admin, "CLIENT SETNAME " + "n".repeat(1000), "CONFIG SET slowlog-log-slower-than 0");
    assertThat(admin.call("SLOWLOG", "GET", "1"))
        .endsWith(", " + "n".repeat(128) + "... (872 more bytes)]]");
  }

  @Test
  void slowLogShowsArgumentsOnlyToThoseThatMayReadThem() {
    try (RawRespClient shop = node.user("shop", "status", "read default/s:", "subscribe s:")) {
      run(admin, "CONFIG SET slowlog-log-slower-than -1", "SLOWLOG RESET"); // AUTH may be in it
      run(
          admin,
          "CONFIG SET slowlog-log-slower-than 0",
          "SET s:1 own",
          "SET x other",
          "MSET s:1 own x other",
          "KEYS x*",
          "EVAL return(1) 1 s:1 other",
          "PUBLISH s:news own",
          "PUBLISH x other",
          "CLIENT KEYSPACE cache",
          "SET s:1 other");

      assertThat(slowLog(shop).stream().map(line -> line.replace("(redacted)", "?")))
          .containsExactly(
              "CONFIG SET ? ?",
              "SET s:1 own",
              "SET ? ?",
              "MSET ? ? ? ?",
              "KEYS ?",
              "EVAL ? ? ? ?",
              "PUBLISH s:news own",
              "PUBLISH ? ?",
              "CLIENT KEYSPACE ?",
              "SET ? ?");
      assertThat(slowLog(admin)).contains("SET x other", "KEYS x*");
    }
  }

  @Test
  @Tag("long")
  void slowScriptIsLoggedAndIsALatencySpike() {
    run(admin, "CONFIG SET slowlog-log-slower-than 1000 latency-monitor-threshold 1");
    assertThat(admin.call("EVAL", BUSY, "0")).isEqualTo(":1");
    run(admin, "CONFIG SET latency-monitor-threshold 0");

    assertThat(slowLog(admin)).contains("EVAL " + BUSY + " 0");
    assertThat(admin.call("LATENCY", "LATEST")).matches("\\[\\[command, :\\d{10}, :\\d+, :\\d+]]");
    assertThat(admin.call("LATENCY", "HISTORY", "command")).matches("\\[\\[:\\d{10}, :\\d+].*");
    assertThat(admin.call("LATENCY", "GRAPH", "command"))
        .contains("command - high", "#".repeat(40));
    assertThat(admin.call("LATENCY", "DOCTOR")).contains("command - high");
    assertThat(admin.call("LATENCY", "RESET", "other")).isEqualTo(":0");
    assertThat(admin.call("LATENCY", "RESET")).isEqualTo(":1");
    assertThat(admin.call("LATENCY", "LATEST")).isEqualTo("[]");
  }

  @Test
  void timeOfWaitingIsNotCounted() {
    try (RawRespClient waiter = node.admin()) {
      long began = System.nanoTime();
      waiter.send("BLPOP", "list", "0");
      Await.value("a waiting client", () -> info("blocked_clients"), "1"::equals);
      assertThat(admin.call("EVAL", BUSY, "0")).isEqualTo(":1");
      long beforePush = (System.nanoTime() - began) / 1000;
      assertThat(admin.call("RPUSH", "list", "x")).isEqualTo(":1");
      assertThat(waiter.read()).isEqualTo("[list, x]");

      String usec =
          admin
              .call("INFO", "commandstats")
              .replaceFirst("(?s).*blpop:calls=1,usec=(\\d+).*", "$1");
      assertThat(Long.parseLong(usec)).isLessThan(beforePush);
    }
  }

  @Test
  void monitorGetsExecutedCommandsInOrderUntilItsReset() {
    try (RawRespClient monitor = node.user("watcher", "status", "read")) {
      assertThat(monitor.call("MONITOR")).isEqualTo("+OK");
      assertThat(admin.call("CLIENT", "LIST")).contains("flags=O");
      assertThat(admin.call("SET", "a", "\"\r\n\u00ff \\")).isEqualTo("+OK");
      run(
          admin,
          "GET",
          "NOSUCH secret",
          "CONFIG GET save",
          "AUTH bob wrong",
          "MULTI",
          "GET a",
          "SELECT 2",
          "GET b",
          "EXEC");
      admin.send("BLPOP", "list", "0");
      assertMonitored(
          monitor,
          "0 \"SET\" \"a\" \"\\\"\\r\\n\\xff \\\\\"",
          "0 \"AUTH\" \"(redacted)\" \"(redacted)\"",
          "0 \"MULTI\"",
          "0 \"GET\" \"a\"",
          "0 \"SELECT\" \"2\"",
          "2 \"GET\" \"b\"",
          "2 \"EXEC\"",
          "2 \"BLPOP\" \"list\" \"0\"");

      assertThat(monitor.call("RESET")).isEqualTo("+RESET");
      try (RawRespClient other = node.admin()) {
        run(other, "GET a");
      }
      assertThat(monitor.call("PING")).startsWith("-NOAUTH");
    }
  }

  @Test
  void monitorGetsTheCommandsOfScriptsAsFarAsItMayReadThem() {
    try (RawRespClient shop = node.user("shop", "status", "read default/s:")) {
      assertThat(shop.call("MONITOR")).isEqualTo("+OK");
      String eval = "0 \"EVAL\" \"(redacted)\" \"(redacted)\"";
      String script =
          "redis.call('set', 's:1', 'v') redis.call('select', 2) redis.call('get', 'x')";
      admin.call("EVAL", script, "0");
      assertMonitored(shop, eval);
      assertThat(shop.read()).endsWith(" [0 lua] \"set\" \"s:1\" \"v\"");
      assertThat(shop.read()).contains(" [0 lua] \"select\" ");
      assertThat(shop.read()).endsWith(" [2 lua] \"get\" \"(redacted)\"");

      run(admin, "MULTI", "EVAL redis.call('ping');redis.call('echo',('x'):rep(70000)) 0", "EXEC");
      assertMonitored(shop, "0 \"MULTI\"", eval);
      assertThat(shop.read()).endsWith(" [0 lua] \"ping\"");
      assertThat(shop.read()).endsWith(" [0 lua] \"... (1 more commands)\"");
      assertMonitored(shop, "0 \"EXEC\"");
      assertThat(admin.call("SCRIPT", "KILL")).startsWith("-NOTBUSY");
    }
  }

  @Test
  void monitorSeesOnlyItsOwnKeysAndEndsWithItsPermission() {
    try (RawRespClient shop = node.user("shop", "status", "read default/s:")) {
      assertThat(shop.call("MONITOR")).isEqualTo("+OK");
      run(admin, "SET s:1 own", "SET x other");
      assertMonitored(shop, "0 \"SET\" \"s:1\" \"own\"", "0 \"SET\" \"(redacted)\" \"(redacted)\"");

      node.access().with("shop", "secret of shop", "read default/s:");
      run(admin, "GET s:1");
      assertThat(shop.read()).isEqualTo("closed");
    }
  }

  @Test
  @Tag("long")
  void monitorThatDoesNotReadIsDisconnected() {
    int port =
        RespNode.serve(
            SharedClusters.oneNode().node(0),
            "memdi.limits { value = 64KiB, key = 1KiB, session-pending-bytes = 2MiB }",
            SharedClusters.oneNode().node(0).routers(),
            FixedAccess.OPEN);
    try (RawRespClient monitor = new RawRespClient(port);
        RawRespClient client = new RawRespClient(port)) {
      assertThat(monitor.call("MONITOR")).isEqualTo("+OK");
      String large = "\u00ff".repeat(60_000);
      Await.value(
          "the monitor is gone",
          () -> {
            IntStream.range(0, 20)
                .forEach(_ -> assertThat(client.call("ECHO", large)).isEqualTo(large));
            return client.call("INFO");
          },
          info ->
              info.contains("connected_clients:1\r") && !info.contains("memdi_clients_cut_off:0"));
    }
  }
}
