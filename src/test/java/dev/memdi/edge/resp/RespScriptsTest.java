package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.access.AuditLog;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Status;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.testing.Await;
import dev.memdi.testing.LogLines;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts and functions in a cluster. The keys a, b and c are in three shards. */
@Tag("cluster")
@Tag("long")
@SharesClusters
class RespScriptsTest {
  static final String INCR = "return redis.call('incr', KEYS[1])";
  private static final String NO_SCRIPT = "-NOSCRIPT No matching script. Please use EVAL.";
  private static final String ANY = "return redis.call(unpack(ARGV))";

  private RespNode nodes;
  private RawRespClient client;
  private RawRespClient other;

  @BeforeEach
  void connect() {
    nodes = RespNode.sharedThree();
    client = nodes.raw(0);
    other = nodes.raw(1);
  }

  @AfterEach
  void disconnect() {
    client.close();
    other.close();
  }

  static String library(String reply) {
    return "#!lua name=lib\nredis.register_function('f', function() return '%s' end)"
        .formatted(reply);
  }

  @Test
  void loadsAndFlushesHoldAtAllNodesAtOnce() {
    String sha = client.call("SCRIPT", "LOAD", INCR);
    for (String version : List.of("1", "2")) {
      assertThat(client.call("FUNCTION", "LOAD", "REPLACE", library(version))).isEqualTo("lib");
      for (String key : List.of("a", "b", "c")) {
        assertThat(other.call("EVALSHA", sha, "1", key)).isEqualTo(":" + version);
        assertThat(other.call("FCALL", "f", "1", key)).isEqualTo(version);
      }
    }
    assertThat(client.call("SCRIPT", "FLUSH")).isEqualTo("+OK");
    assertThat(other.call("EVALSHA", sha, "1", "a")).isEqualTo(NO_SCRIPT);
    assertThat(client.call("FUNCTION", "DELETE", "lib")).isEqualTo("+OK");
    assertThat(other.call("FCALL", "f", "1", "a")).isEqualTo("-ERR Function not found");

    client.send("EVAL", INCR, "1", "a");
    client.send("EVALSHA", sha, "1", "c");
    assertThat(List.of(client.read(), client.read())).containsExactly(":3", ":3");
    assertThat(other.call("SCRIPT", "EXISTS", sha, "0".repeat(40))).isEqualTo("[:1, :0]");
  }

  @Test
  void requestFindsEachScriptThatItHasLoaded() {
    String sha = "7f923f79fe76194c868d7e1d0820de36700eb649"; // of the second
    assertThat(client.call("SCRIPT", "FLUSH")).isEqualTo("+OK");
    client.call("MULTI");
    client.call("SCRIPT", "LOAD", "return 1");
    client.call("SCRIPT", "LOAD", "return 2");
    client.call("EVALSHA", sha, "0");

    assertThat(client.call("EXEC")).endsWith(sha + ", :2]");
  }

  @Test
  void scriptsAndConnectionsOfAllNodesShareTheirCursors() {
    for (int i = 10; i < 40; i++) {
      client.call("SET", "k" + i, "v");
    }
    String cursor = "0";
    for (int i = 10; i < 40; i++) {
      RawRespClient next = i % 2 == 0 ? client : other;
      String page =
          i % 3 == 0
              ? next.call("SCAN", cursor, "COUNT", "1")
              : next.call("EVAL", ANY, "1", "k" + i, "SCAN", cursor, "COUNT", "1");
      assertThat(page).endsWith(", [k" + i + "]]");
      cursor = cursorOf(page);
    }
    assertThat(cursor).isEqualTo("0");
  }

  private static String cursorOf(String page) {
    return page.substring(1, page.indexOf(','));
  }

  @Test
  void transactionLoadsAndRunsAScript() {
    client.write("MULTI\r\nSET b 5\r\nSCRIPT LOAD \"return 1\"\r\n");
    client.send("EVALSHA", "e0e1f9fabfc9d4800c877a703b823ac0578ff8db", "1", "a");
    client.send("EVAL", ANY, "0", "RENAME", "b", "c");
    client.write("GET c\r\nEXEC\r\n");
    for (int i = 0; i < 6; i++) {
      assertThat(client.read()).isIn("+OK", "+QUEUED");
    }
    assertThat(client.read())
        .isEqualTo("[+OK, e0e1f9fabfc9d4800c877a703b823ac0578ff8db, :1, +OK, 5]");
  }

  @Test
  void aRateLimiterOnTimeAllowsExactlyItsLimit() {
    String limiter =
        """
        if redis.call('zcard', KEYS[1]) >= 100 then return 0 end
        local now = redis.call('time')
        redis.call('zadd', KEYS[1], now[1], now[1] .. ' ' .. now[2])
        return 1\
        """;
    for (int i = 0; i < 75; i++) {
      client.send("EVAL", limiter, "1", "a");
      other.send("EVAL", limiter, "2", "a", "b"); // at the coordinator of shard 0
    }
    List<String> replies = new ArrayList<>();
    for (int i = 0; i < 75; i++) {
      replies.addAll(List.of(client.read(), other.read()));
    }
    assertThat(replies).filteredOn(":1"::equals).hasSize(100);
  }

  @Test
  void timeOfAScriptIsThatOfItsDeadlines() {
    String script =
        """
        local now = redis.call('time')
        local at = now[1] * 1000 + math.floor(now[2] / 1000) + 100000
        redis.call('set', KEYS[1], 1, 'pxat', string.format('%d', at))
        return {redis.call('pexpiretime', KEYS[1]) - at, math.floor(redis.call('pttl', KEYS[1]) / 1000)}\
        """;
    assertThat(client.call("EVAL", script, "1", "a")).isEqualTo("[:0, :100]");
  }

  @Test
  void aFlushTakesItsPlaceAmongTheCommandsOfATransaction() {
    client.call("MSET", "a", "0", "b", "0", "c", "0");
    client.call("RPUSH", "moved", "x", "y");
    client.write("MULTI\r\nSET d 0\r\nMOVE moved 1\r\nFLUSHDB\r\nINCR a\r\nEXISTS b d\r\nEXEC\r\n");
    for (int i = 0; i < 6; i++) {
      assertThat(client.read()).isIn("+OK", "+QUEUED");
    }
    assertThat(client.read()).isEqualTo("[+OK, :1, +OK, :1, :0]");
    assertThat(other.call("KEYS", "*")).isEqualTo("[a]");
    assertThat(other.call("SELECT", "1") + other.call("LRANGE", "moved", "0", "-1"))
        .isEqualTo("+OK[x, y]");
  }

  @Test
  void aFlushRepliesWhenAllItsPagesAreRemoved() {
    String fill = "for i = 1, 9000 do redis.call('set', KEYS[1] .. i, 1) end";
    assertThat(client.call("EVAL", fill, "1", "{a}")).isEqualTo("nil");
    assertThat(client.call("FLUSHDB")).isEqualTo("+OK");
    assertThat(other.call("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void aFlushIsUndoneWithItsScript() {
    client.call("MSET", "a", "1", "b", "2");
    client.send(
        "EVAL",
        "redis.call('get', 'a') redis.call('flushall') redis.call('get', 'b') string.rep('x', 1e12)",
        "0");
    client.send("EVAL", ANY, "0", "MGET", "a", "b");
    assertThat(client.read()).endsWith("changed nothing");
    assertThat(client.read()).isEqualTo("[1, 2]");
    assertThat(other.call("DBSIZE")).isEqualTo(":2");
  }

  @Test
  void textsAreNoKeysForClients() {
    String sha = client.call("SCRIPT", "LOAD", "return redis.call('keys', '*')");
    assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
    assertThat(client.call("EVALSHA", sha, "1", "a")).isEqualTo("[]");
    assertThat(client.call("KEYS", "*")).isEqualTo("[]");
    assertThat(client.call("DBSIZE")).isEqualTo(":0");
    assertThat(client.call("RANDOMKEY")).isEqualTo("nil");
    assertThat(client.call("SELECT", "16")).startsWith("-ERR");
    StringBuilder name = new StringBuilder();
    for (byte part : ScriptCommand.LOADED.bytes().array()) {
      name.append("\\%03d".formatted(part & 0xff));
    }
    for (String command : List.of("del", "hgetall", "llen", "zcard")) {
      assertThat(client.call("EVAL", "return redis.call('%s', '%s')".formatted(command, name), "0"))
          .contains("reserved");
    }
  }

  @Test
  void messagesAreSentAndTextsCauseNoNotifications() {
    assertThat(other.call("CONFIG", "SET", "notify-keyspace-events", "EA")).isEqualTo("+OK");
    try (RawRespClient listener = nodes.raw(1)) {
      assertThat(listener.call("PSUBSCRIBE", "*")).contains("psubscribe");
      assertThat(client.call("EVAL", ANY, "1", "a", "PUBLISH", "news", "x")).startsWith(":");
      assertThat(nextMessage(listener)).isEqualTo("[pmessage, *, news, x]");
      assertThat(client.call("EVAL", INCR, "1", "counted")).isEqualTo(":1");
      assertThat(client.call("DEL", "counted")).isEqualTo(":1");
      assertThat(nextMessage(listener)).endsWith(":incrby, counted]");
      assertThat(nextMessage(listener)).endsWith(":del, counted]");
    } finally {
      assertThat(other.call("CONFIG", "SET", "notify-keyspace-events", "")).isEqualTo("+OK");
    }
  }

  @Test
  void messagesToTheScriptsOwnClientFollowItsReply() {
    String script = "redis.call('publish', 'own', 'a') redis.call('publish', 'own', 'b') return 7";
    for (RawRespClient own : List.of(client, other)) {
      own.call("HELLO", "3");
      own.call("SUBSCRIBE", "own");
      for (int i = 0; i < 5; i++) {
        assertThat(List.of(own.call("EVAL", script, "0"), own.read(), own.read()))
            .containsExactly(":7", "[message, own, a]", "[message, own, b]");
        own.call("MULTI");
        own.call("EVAL", script, "0");
        assertThat(List.of(own.call("EXEC"), own.read(), own.read()))
            .containsExactly("[:7]", "[message, own, a]", "[message, own, b]");
      }
      own.call("UNSUBSCRIBE");
    }
  }

  /** The listener's replica may only now apply the deletion of an earlier test's keys. */
  private static String nextMessage(RawRespClient listener) {
    String message = listener.read();
    boolean isOld = message.matches(".*:del, \\p{Graph}+]") && !message.endsWith(" counted]");
    return isOld ? nextMessage(listener) : message;
  }

  @Test
  void scriptThatIsKilledOrOverALimitWritesNothingWhileItsShardServes() {
    String write = "redis.call('set', KEYS[1], 1) ";
    client.send("EVAL", write + "while true do end", "1", "a");
    assertThat(other.call("SET", "{a}2", "2")).isEqualTo("+OK");
    assertThat(other.call("MGET", "a", "{a}2")).isEqualTo("[nil, 2]");
    assertThat(other.call("CLIENT", "TRACKING", "ON")).isEqualTo("+OK");
    Await.that("it is killed", () -> other.call("SCRIPT", "KILL").equals("+OK"));
    assertThat(client.read()).startsWith("-ERR Script killed").endsWith("It changed nothing");
    assertThat(other.call("SCRIPT", "KILL")).startsWith("-NOTBUSY");
    for (String rest :
        List.of(
            "return ('x'):rep(2^30)",
            "local function f() return 1 + f() end f()",
            "redis.call('set', 'b', ('x'):rep(2^21))")) {
      assertThat(client.call("EVAL", write + rest, "1", "a")).as(rest).startsWith("-");
    }
    assertThat(other.call("EXISTS", "a", "b")).isEqualTo(":0");
    String deep = "local function f(n) return n == 0 and 0 or 1 + f(n - 1) end return f(1000)";
    assertThat(client.call("EVAL", deep, "0")).isEqualTo(":1000");
  }

  @Test
  void theJavaApiKillsAScriptAndTheAuditLogHasEachKill() {
    client.send("EVAL", "while true do end", "0");
    KeyValues api = nodes.cluster().node(1).keyValues();
    Await.that(
        "it is killed",
        () -> api.call("SCRIPT", "KILL").handle((_, e) -> e == null).toCompletableFuture().join());
    assertThat(client.read()).startsWith("-ERR Script killed");

    GuardedRespNode node = new GuardedRespNode(nodes.cluster().node(0));
    try (RawRespClient writer = node.user("writer", "read,write")) {
      assertThat(writer.call("FUNCTION", "KILL")).startsWith("-NOTBUSY");
      assertThat(node.access().records()).anyMatch(it -> it.action().equals("function|kill"));
    }
  }

  @Test
  void scriptThatIsTooLongForAnEventLoopRunsOnce() {
    String script = "local n = redis.call('incr', KEYS[1]) for i = 1, ARGV[1] do end return n";
    for (int count = 1; count <= 60; count++) { // the loop is avoided for a while after a long one
      String rounds = count % 20 == 0 ? "1000000" : "1";
      assertThat(client.call("EVAL", script, "1", "runs", rounds)).isEqualTo(":" + count);
    }
  }

  @Test
  void permissionsHoldForEachCallOfAScript() {
    GuardedRespNode node = new GuardedRespNode(nodes.cluster().node(0));
    try (RawRespClient shop = node.user("shop", "read,write default/a", "read default/b");
        RawRespClient writer = node.user("writer", "read,write")) {
      assertThat(shop.call("EVAL", ANY, "0", "SET", "a", "1")).isEqualTo("+OK");
      assertThat(shop.call("EVAL", ANY, "0", "GET", "b")).isEqualTo("nil");
      assertThat(shop.call("EVAL", ANY, "0", "SET", "b", "1")).contains("ACL failure");
      assertThat(shop.call("EVAL", ANY, "0", "GET", "c")).contains("ACL failure");
      assertThat(shop.call("EVAL", ANY, "1", "c", "PING")).startsWith("-NOPERM");
      assertThat(writer.call("EVAL", ANY, "0", "PUBLISH", "news", "x")).contains("ACL failure");
      shop.write("MULTI\r\nEVAL \"" + ANY + "\" 0 SET b 1\r\nEXEC\r\n");
      assertThat(List.of(shop.read(), shop.read(), shop.read()).getLast()).contains("ACL failure");
      assertThat(writer.call("MGET", "a", "b")).isEqualTo("[1, nil]");

      assertThat(shop.call("SCRIPT", "FLUSH")).startsWith("-NOPERM");
      assertThat(shop.call("FUNCTION", "LOAD", library("x"))).startsWith("-NOPERM");
      assertThat(writer.call("FUNCTION", "LOAD", library("x"))).isEqualTo("lib");
      assertThat(shop.call("FCALL", "f", "0")).isEqualTo("x");
      assertThat(node.access().records())
          .filteredOn(entry -> entry.outcome() == AuditLog.Outcome.DONE)
          .anyMatch(
              entry -> entry.user().equals("writer") && entry.action().equals("function|load"));
    }
  }

  @Test
  void pubsubShowsAScriptTheChannelsOfItsUser() {
    try (RespNode node = RespNode.start(1);
        RawRespClient listener = node.raw(0);
        RawRespClient shop = node.raw(0)) {
      for (String command :
          List.of("SUBSCRIBE news", "SUBSCRIBE secret", "PSUBSCRIBE n*", "SSUBSCRIBE news2")) {
        listener.call(command.split(" "));
      }
      shop.call("ACL SETUSER shop on >word allkeys &news* &other* +@all".split(" "));
      assertThat(shop.call("AUTH", "shop", "word")).isEqualTo("+OK");
      assertThat(shop.call("EVAL", ANY, "0", "PUBSUB", "NUMSUB", "news", "other"))
          .isEqualTo("[news, :1, other, :0]");
      assertThat(shop.call("EVAL", ANY, "0", "PUBSUB", "NUMSUB", "secret"))
          .isEqualTo("[secret, :0]");
      assertThat(shop.call("EVAL", ANY, "0", "PUBSUB", "CHANNELS")).isEqualTo("[news]");
      assertThat(shop.call("EVAL", ANY, "0", "PUBSUB", "CHANNELS", "x*")).isEqualTo("[]");
      assertThat(shop.call("EVAL", ANY, "0", "PUBSUB", "SHARDCHANNELS")).isEqualTo("[news2]");
      assertThat(shop.call("EVAL", ANY, "0", "PUBSUB", "SHARDNUMSUB", "news2"))
          .isEqualTo("[news2, :1]");
      assertThat(shop.call("EVAL", ANY, "0", "PUBSUB", "NUMPAT")).isEqualTo(":1");
    }
  }

  @Test
  void limitOfStepsIsASettingThatItsErrorNames() {
    try (RespNode node = RespNode.start(1, "memdi.scripts.max-steps = 1500000");
        RawRespClient own = node.raw(0)) {
      assertThat(own.call("EVAL", "while true do end", "0"))
          .contains("1500000 steps", "raise memdi.scripts.max-steps");
    }
  }

  @Test
  void requestingNodeAuditsAScriptWhereverItRuns() {
    for (int node = 0; node < 3; node++) {
      try (RawRespClient asking = nodes.raw(node);
          LogLines audit = new LogLines("memdi.audit")) {
        assertThat(asking.call("EVAL", ANY, "1", "a", "FLUSHDB")).isEqualTo("+OK");
        assertThat(audit.lines())
            .filteredOn(line -> line.contains("flushdb"))
            .singleElement()
            .asString()
            .contains("node-" + node);
      }
    }
  }

  @Test
  void javaRunsScriptsInTheNodeAndOverTheNetwork() {
    String sha = client.call("SCRIPT", "LOAD", INCR);
    try (MemdiClient remote = MemdiClient.connect("memdi://127.0.0.1:" + nodes.port(2))) {
      int expected = 0;
      for (KeyValues store : List.of(nodes.cluster().keyValues(1), remote.keyValues())) {
        assertThat(store.call("EVALSHA", sha, "1", "a").toCompletableFuture().join())
            .isEqualTo(ReplyValue.integer(++expected));
        assertThat(store.call("EVAL", "return {err='MY own'}", "0").toCompletableFuture().join())
            .isEqualTo(new ReplyValue.Failure("MY own"));
        assertThat(store.call("SCRIPT", "EXISTS", sha).toCompletableFuture().join())
            .isEqualTo(ReplyValue.array(ReplyValue.integer(1)));
      }
    }
  }

  @Test
  void scriptsThatChangeNothingAddNoLogEntry() {
    String get = "return redis.call('get', KEYS[1])";
    String sha = client.call("SCRIPT", "LOAD", get);
    String library =
        "#!lua name=reads\nredis.register_function{function_name = 'get', flags = {'no-writes'},"
            + " callback = function(KEYS) %s end}".formatted(get);
    assertThat(client.call("FUNCTION", "LOAD", library)).isEqualTo("reads");
    client.call("SET", "a", "v");
    for (RawRespClient at : List.of(client, other)) {
      for (String suffix : List.of("", "_RO")) {
        assertRead("v", () -> at.call("EVAL" + suffix, get, "1", "a"));
        assertRead("v", () -> at.call("EVALSHA" + suffix, sha, "1", "a"));
        assertRead("v", () -> at.call("FCALL" + suffix, "get", "1", "a"));
      }
      assertRead("-MY own", () -> at.call("EVAL", "return {err='MY own'}", "1", "a"));
      assertRead("-WRONGTYPE", () -> at.call("EVAL", ANY, "1", "a", "LLEN", "a"));
      assertRead("-ERR Write", () -> at.call("EVAL_RO", INCR, "1", "a"));
    }
    try (MemdiClient remote = MemdiClient.connect("memdi://127.0.0.1:" + nodes.port(2))) {
      KeyValues api = remote.keyValues();
      String found = ReplyValue.text("v").toString();
      Map.of("EVAL_RO", get, "EVALSHA_RO", sha, "FCALL_RO", "get")
          .forEach((command, name) ->
              assertRead(
                  found,
                  () -> api.call(command, name, "1", "a").toCompletableFuture().join().toString()));
    }
  }

  /** The first call caches the text. A slow node may retry a few others, which adds entries. */
  private void assertRead(String reply, Supplier<String> call) {
    assertThat(call.get()).startsWith(reply);
    long before = lastIndex();
    for (int i = 0; i < 20; i++) {
      assertThat(call.get()).startsWith(reply);
    }
    assertThat(lastIndex() - before).as("log entries of 20 calls").isLessThan(5);
  }

  /** Of the shard of the key a. */
  private long lastIndex() {
    int shard = nodes.cluster().node(0).routers().byDefault().shardOf(Key.utf8("a"));
    return IntStream.range(0, nodes.cluster().size())
        .mapToObj(n ->
            nodes.cluster().node(n).clusterAdministration().node().toCompletableFuture().join())
        .flatMap(node -> node.replicas().stream())
        .filter(replica -> replica.shard() == shard)
        .mapToLong(Status.Replica::lastIndex)
        .max()
        .orElseThrow();
  }

  @Test
  void infoCountsScriptsAndErrors() {
    assertThat(client.call("SCRIPT", "FLUSH")).isEqualTo("+OK");
    assertThat(client.call("SCRIPT", "LOAD", INCR)).hasSize(40);
    Await.value(
        "the replica has the script",
        () -> client.call("INFO", "memory"),
        info -> info.contains("number_of_cached_scripts:1\r"));
    assertThat(client.call("CONFIG", "RESETSTAT")).isEqualTo("+OK");
    assertThat(client.call("EVAL", "return {err='MY own'}", "0")).isEqualTo("-MY own");
    assertThat(client.call("INFO", "errorstats")).contains("errorstat_MY:count=1\r");
  }

  @Test
  void leaderlessKeyspaceRefusesScripts() {
    assertThat(client.call("CLIENT", "KEYSPACE", "carts")).isEqualTo("+OK");
    assertThat(client.call("EVAL", "return 1", "0")).contains("needs a leader");
    assertThat(client.call("SCRIPT", "LOAD", INCR)).contains("needs a leader");
    assertThat(client.call("FUNCTION", "FLUSH")).isEqualTo("+OK");
  }
}
