package dev.memdi.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.RefusedException;
import dev.memdi.api.Key;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.KeyspaceCommand;
import dev.memdi.cli.admin.MonitoringCommands;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A freeze and a pause, as operators and Redis clients see them. */
@Tag("cluster")
@Tag("long")
class FrozenKeyspaceTest {
  private static ServedCluster memdi;

  @TempDir Path directory;

  @BeforeAll
  static void start() throws Exception {
    memdi = new ServedCluster(3, "");
  }

  @AfterAll
  static void stop() {
    memdi.close();
  }

  private static String printed(Object command, Object... arguments) {
    Ended ended = memdi.run(command, arguments);
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended.out() + ended.err();
  }

  /** The status and the body. */
  private static String get(String path) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      var request = HttpRequest.newBuilder(URI.create(memdi.urls.getFirst()).resolve(path)).build();
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      return response.statusCode() + " " + response.body();
    }
  }

  private static RawRespClient blocked(String key) {
    RawRespClient client = new RawRespClient(memdi.respPort);
    client.send("BLPOP", key, "0");
    Await.that("it waits", () -> memdi.resp.call("INFO", "clients").contains("blocked_clients:1"));
    return client;
  }

  @Test
  void frozenKeyspaceRefusesClientsAndIsStillCopied() throws Exception {
    assertThat(memdi.resp.call("FLUSHALL")).isEqualTo("+OK");
    assertThat(memdi.resp.call("SCRIPT", "FLUSH")).isEqualTo("+OK"); // those of other tests
    assertThat(memdi.resp.call("MSET", "a", "1", "b", "2")).isEqualTo("+OK");
    assertThat(memdi.resp.call("SCRIPT", "LOAD", "return 1")).doesNotStartWith("-");
    try (RawRespClient waiting = blocked("jobs")) {
      assertThat(printed(new KeyspaceCommand.FreezeOne(), "default")).contains("is frozen");
      assertThat(waiting.read()).startsWith("-FROZEN");
    }
    assertThat(memdi.resp.call("CLIENT", "UNPAUSE")).isEqualTo("+OK");
    for (String command :
        List.of(
            "GET a",
            "SET a 2",
            "MGET a b",
            "MSET a 1 b 1",
            "EVAL return(1) 1 b",
            "FLUSHALL",
            "KEYS *",
            "DBSIZE",
            "BLPOP a b 0")) {
      assertThat(memdi.resp.call(command.split(" ", -1)))
          .as(command)
          .startsWith("-FROZEN")
          .contains("memdi keyspace thaw");
    }
    assertThat(get("/kv/a")).startsWith("423").contains("urn:memdi:frozen", "memdi keyspace thaw");
    assertThat(get("/health/ready")).startsWith("200");
    assertThat(memdi.resp.call("INFO")).contains("db0:keys=2", "number_of_cached_scripts:1");
    assertThat(memdi.kit.keyValues(0).get(Key.utf8("a")))
        .failsWithin(Duration.ofSeconds(30))
        .withThrowableOfType(ExecutionException.class)
        .havingCause()
        .isInstanceOf(RefusedException.class)
        .withMessageContaining("memdi keyspace thaw");
    assertThat(printed(new KeyspaceCommand.ListAll())).contains("frozen");
    Ended status = memdi.run(new MonitoringCommands.Health());
    assertThat(status.out()).startsWith("Not well: keyspace default is frozen").contains("thaw");
    assertThat(status.code()).isOne();
    assertThat(printed(new BackupCommand(), directory.resolve("backup")))
        .contains("3 keys") // one holds the script
        .doesNotContainIgnoringCase("warning");
    assertThat(printed(new ExportCommand(), directory.resolve("dump.rdb"))).contains("2 keys");

    var _ = printed(new KeyspaceCommand.Thaw(), "default");
    assertThat(memdi.resp.call("INCR", "a")).isEqualTo(":2");
    assertThat(printed(new KeyspaceCommand.ListAll())).doesNotContain("frozen");
  }

  @Test
  void onlyKeyspacesWithLeadersCanBeFrozen() {
    var _ = printed(new KeyspaceCommand.Create(), "carts", "--mode", "leaderless");
    assertThat(memdi.run(new KeyspaceCommand.FreezeOne(), "carts").err()).contains("is leaderless");
    assertThat(memdi.run(new KeyspaceCommand.FreezeOne(), "cart").err()).contains("no keyspace");
    var _ = printed(new KeyspaceCommand.Drop(), "carts", "--yes");
  }

  @Test
  void pausedWritesBlockNoReadAndLeaveWithTheirClients() {
    assertThat(memdi.resp.call("FLUSHALL")).isEqualTo("+OK");
    assertThat(memdi.resp.call("CLIENT", "PAUSE", "600000", "WRITE")).isEqualTo("+OK");
    try (RawRespClient large = new RawRespClient(memdi.respPort)) {
      large.send(
          "RPUSH", "{a}large", "x".repeat(800_000), "y".repeat(800_000), "z".repeat(800_000));
      for (String write :
          List.of(
              "INCR a\r\nINCR b\r\nECHO last",
              "*3\r\n$3\r\nSET\r\n$1\r\nb\r\n$1\r\n1",
              "EVAL \"redis.call('incr', KEYS[1])\" 1 c",
              "PUBLISH news lost\r\nINCR a",
              "MULTI\r\nINCR a\r\nINCR b\r\nEXEC")) {
        try (RawRespClient leaving = new RawRespClient(memdi.respPort)) {
          assertThat(leaving.call("CLIENT", "SETNAME", "leaving")).isEqualTo("+OK");
          leaving.write(write + "\r\n");
        }
      }
      Await.that("they are dropped", () -> !memdi.resp.call("CLIENT", "LIST").contains("leaving"));
      assertThat(memdi.resp.call("EVAL_RO", "return 1", "1", "a")).isEqualTo(":1");
      assertThat(memdi.run(new MonitoringCommands.Health()).out())
          .startsWith("Not well: clients are paused");
      assertThat(memdi.resp.call("CLIENT", "UNPAUSE")).isEqualTo("+OK");
      assertThat(large.read()).isEqualTo(":3");
    }
    assertThat(memdi.resp.call("DEL", "a", "b", "c", "{a}large")).isEqualTo(":1");
  }

  @Test
  void pausedClientCountsAsBlocked() {
    for (String write : List.of("SET a 1", "INCR a", "PUBLISH news x", "BLPOP none 0.01")) {
      try (RawRespClient paused = new RawRespClient(memdi.respPort)) {
        String[] list = {"CLIENT", "LIST", "ID", paused.call("CLIENT", "ID").substring(1)};
        assertThat(memdi.resp.call("CLIENT", "PAUSE", "600000", "WRITE")).isEqualTo("+OK");
        paused.send(write.split(" "));
        Await.that(write + " waits", () -> memdi.resp.call(list).contains("flags=b"));
        assertThat(memdi.resp.call("INFO", "clients")).contains("blocked_clients:1\r");
        assertThat(memdi.resp.call("CLIENT", "UNPAUSE")).isEqualTo("+OK");
        assertThat(paused.read()).doesNotStartWith("-");
        assertThat(memdi.resp.call(list)).contains("flags=N");
      }
    }
  }

  @Test
  void messagesWaitAtAllNodesUntilThePauseEnds() {
    try (RawRespClient subscriber = new RawRespClient(memdi.respPort);
        RawRespClient plain =
            new RawRespClient(memdi.kit.node(0).serveResp().orElseThrow().getPort());
        RawRespClient multi = new RawRespClient(memdi.respPort)) {
      assertThat(subscriber.call("SUBSCRIBE", "news")).contains("subscribe");
      long start = System.nanoTime();
      assertThat(memdi.resp.call("CLIENT", "PAUSE", "500", "WRITE")).isEqualTo("+OK");
      plain.write("PING\r\nPUBLISH news a\r\n");
      multi.write("MULTI\r\nPUBLISH news b\r\nEXEC\r\n");
      assertThat(subscriber.read()).contains("message");
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(490));
      assertThat(subscriber.read()).contains("message");
      assertThat(List.of(plain.read(), plain.read())).containsExactly("+PONG", ":1");

      assertThat(memdi.resp.call("CLIENT", "PAUSE", "600000")).isEqualTo("+OK");
      plain.write("PING\r\nPUBLISH news c\r\n");
      assertThat(plain.read()).isEqualTo("+PONG");
      assertThat(subscriber.call("PING")).contains("pong");
      assertThat(memdi.resp.call("CLIENT", "UNPAUSE")).isEqualTo("+OK");
      assertThat(plain.read()).isEqualTo(":1");
    }
  }

  @Test
  void scriptsWithTheFlagNoWritesRunWhileWritesPause() {
    String library =
        "#!lua name=paused\nredis.register_function{function_name='look', flags={'no-writes'},"
            + " callback=function(keys) return redis.call('strlen', keys[1]) end}"
            + " redis.register_function('add', function(k) return redis.call('incr', k[1]) end)";
    assertThat(memdi.resp.call("FUNCTION", "LOAD", library)).contains("paused");
    assertThat(memdi.resp.call("SET", "a", "9")).isEqualTo("+OK");
    assertThat(memdi.resp.call("CLIENT", "PAUSE", "600000", "WRITE")).isEqualTo("+OK");
    try (RawRespClient writer = new RawRespClient(memdi.respPort)) {
      writer.send("FCALL", "add", "1", "a");
      assertThat(memdi.resp.call("EVAL", "#!lua flags=no-writes\nreturn 7", "0")).isEqualTo(":7");
      assertThat(memdi.resp.call("FCALL", "look", "1", "a")).isEqualTo(":1");
      assertThat(memdi.resp.call("CLIENT", "UNPAUSE")).isEqualTo("+OK");
      assertThat(writer.read()).isEqualTo(":10");
    }
    assertThat(memdi.resp.call("FUNCTION", "FLUSH")).isEqualTo("+OK");
    assertThat(memdi.resp.call("SCRIPT", "FLUSH")).isEqualTo("+OK");
  }

  @Test
  void pausedWritesWaitWhileReadsContinue() {
    assertThat(memdi.resp.call("MSET", "a", "1", "b", "2")).isEqualTo("+OK");
    assertThat(memdi.resp.call("CLIENT", "PAUSE", "-1")).isEqualTo("-ERR timeout is negative");
    assertThat(memdi.resp.call("CLIENT", "PAUSE", "1", "READ")).contains("must be WRITE or ALL");
    assertThat(memdi.resp.call("CLIENT", "PAUSE", "600000", "WRITE")).isEqualTo("+OK");
    try (RawRespClient plain = new RawRespClient(memdi.respPort);
        RawRespClient script = new RawRespClient(memdi.respPort)) {
      plain.send("INCR", "a");
      script.send("EVAL", "return redis.call('incr', KEYS[1])", "1", "b");
      assertThat(printed(new KeyspaceCommand.ListAll())).contains("writes-paused");
      var _ = printed(new ExportCommand(), directory.resolve("dump.rdb"));
      for (String read : List.of("GET a", "MGET a b", "KEYS *", "EVAL_RO return(1) 1 b")) {
        assertThat(memdi.resp.call(read.split(" ", -1))).as(read).doesNotStartWith("-");
      }
      assertThat(memdi.resp.call("MGET", "a", "b")).contains("1", "2").doesNotContain("3");
      assertThat(memdi.resp.call("CLIENT", "UNPAUSE")).isEqualTo("+OK");
      assertThat(plain.read()).isEqualTo(":2");
      assertThat(script.read()).isEqualTo(":3");
    }

    long start = System.nanoTime();
    assertThat(memdi.resp.call("CLIENT", "PAUSE", "500")).isEqualTo("+OK");
    assertThat(memdi.resp.call("STRLEN", "a")).isEqualTo(":1");
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(490));
  }
}
