package dev.memdi.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.Ports;
import dev.memdi.cli.admin.Ended;
import dev.memdi.documents.ShellPage;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RedisTools;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.testing.Await;
import dev.memdi.tls.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Imports from a real Redis, and gives the keys back to one. */
@Timeout(300)
@Tag("cluster")
@Tag("long")
@Tag("programs")
class MovingFromRedisTest {
  private static final String[] PROMPT = {
    "--repl-diskless-sync", "yes", "--repl-diskless-sync-delay", "0"
  };
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('seven', function() return 7 end)";

  /** # is a small number and @ a TTL of hours. Some commands fail, or need Redis 8. */
  private static final List<String> WRITES =
      """
      INCR n#|INCR n#|APPEND a# x|SET s# v# EX @|SETEX s# @ v|SET s# w KEEPTTL|MSET s# a s# b|GETEX s# EX @
      EXPIRE n# @|PERSIST n#|EXPIRE l# @|DEL s# l#|RENAME s# s#|MOVE s# 1|COPY h# h# REPLACE|INCRBYFLOAT f# 0.5
      RPUSH l# # #|RPUSH l# #|LPOP l#|RPOPLPUSH l# l#|SADD t# # m#|SPOP t#|SUNIONSTORE t# t# t#|SETBIT b# # 1
      HSET h# f# #|HINCRBY h# f# 1|HINCRBYFLOAT h# f# 0.5|HEXPIRE h# @ FIELDS 2 f# f#|HSETEX h# EX @ FIELDS 1 f# 1
      ZADD z# #.5 m#|ZINCRBY z# 2 m#|ZPOPMIN z#|XADD x# MAXLEN ~ 5 * f# v|XADD x# * a # b #|XGROUP CREATE x# g# 0
      XREADGROUP GROUP g# c# COUNT 2 STREAMS x# >|XTRIM x# MAXLEN 9|XTRIM x# MINID ~ 1 LIMIT 9|SELECT 0|SELECT 1|SELECT 15|PUBLISH c m
      MSETEX 2 s# a s# b EX @|HGETEX h# EX @ FIELDS 1 f#|HGETDEL h# FIELDS 1 f#|SORT l# STORE l#
      MULTI;INCR n#;LPUSH l# #;EXEC|EVAL return(redis.call('incr',KEYS[1])) 1 n#\
      """
          .lines()
          .flatMap(line -> Stream.of(line.split("\\|", -1)))
          .toList();

  private static ServedCluster shared;

  @TempDir Path directory;

  private final Random random = new Random(1);

  @BeforeAll
  static void start() throws Exception {
    assumeTrue(RedisServer.isRecent(), "needs redis-server 7.4");
    assumeTrue(RedisTools.isInstalled("redis-cli"), "the page needs redis-cli");
    shared = new ServedCluster(1, "");
  }

  @AfterAll
  static void stop() {
    if (shared != null) {
      shared.close();
    }
  }

  private void write(RawRespClient redis, int count) {
    List<List<String>> commands = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String text =
          Pattern.compile("[#@]")
              .matcher(WRITES.get(random.nextInt(WRITES.size())))
              .replaceAll(it ->
                  "" + (it.group().equals("#") ? random.nextInt(6) : 3600 * random.nextInt(1, 99)));
      Stream.of(text.split(";", -1)).forEach(one -> commands.add(List.of(one.split(" ", -1))));
    }
    var _ = redis.pipeline(commands);
  }

  private void fill(RawRespClient redis) {
    assertThat(
            redis.call(
                "EVAL",
                """
                for i = 1, 1500 do
                  redis.call('rpush', 'long', i) redis.call('zadd', 'ranks', -i, i) redis.call('hset', 'wide', i, i)
                end
                redis.call('set', 'large', string.rep('\\255\\0', 400000), 'ex', 7200) redis.call('set', '', '')
                return redis.call('pfadd', 'visitors', 1, 2, 3)\
                """,
                "0"))
        .isEqualTo(":1");
    var _ = redis.call("FUNCTION", "LOAD", LIBRARY);
    write(redis, 3000);
  }

  private static void assertSame(RawRespClient copy, RawRespClient redis) {
    ServerContents expected = ServerContents.of(redis);
    assertThat(expected.values()).hasSizeGreaterThan(100);
    ServerContents.of(copy).assertSameAs(expected);
    assertThat(copy.call("FCALL", "seven", "0").equals(":7"))
        .isEqualTo(redis.call("FCALL", "seven", "0").equals(":7"));
  }

  /** A command of the page, in a process of its own. */
  private Process started(String command, RedisServer redis, ServedCluster memdi)
      throws IOException {
    return started(command.replace("6379", "" + redis.port()), memdi);
  }

  private Process started(String command, ServedCluster memdi) throws IOException {
    String java =
        "'%s/bin/java' -XX:TieredStopAtLevel=1 dev.memdi.Main"
            .formatted(System.getProperty("java.home"));
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", "exec " + command.replace("./memdi", java));
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("MEMDI_URL", String.join(",", memdi.urls));
    return builder
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("output").toFile())
        .start();
  }

  private String output() {
    return Await.success("the output", () -> Files.readString(directory.resolve("output")));
  }

  private void succeeds(Process process) throws InterruptedException {
    assertThat(process.waitFor()).as(this::output).isZero();
  }

  private void writeUntil(RawRespClient redis, Process importing, String printed) {
    Await.that(
        printed,
        () -> {
          write(redis, 20);
          assertThat(importing.isAlive()).as(this::output).isTrue();
          return output().contains(printed);
        });
  }

  @Test
  void pageMovesEveryKeyThereAndBackWhileLinksAndNodesFail() throws Exception {
    Iterator<String> page =
        ShellPage.commands(Path.of("docs/moving-from-redis.md")).stream()
            .flatMap(String::lines)
            .iterator();
    try (ServedCluster memdi = new ServedCluster(3, "");
        WatchedRedis watched = new WatchedRedis(directory);
        RawRespClient redis = watched.primary.raw()) {
      RedisServer server = watched.primary;
      String sentinel = "" + watched.port;
      fill(redis);
      succeeds(started(page.next().replace("26379", sentinel), memdi));
      assertThat(output()).contains("readable");

      Process importing = started(page.next().replace("26379", sentinel), memdi);
      try {
        writeUntil(redis, importing, "memdi has caught up");
        breakLinkBeyondTheBacklog(redis);
        writeUntil(redis, importing, "copying all keys again");
        Await.that("the second copy", () -> output().split("memdi has caught up", -1).length == 3);
        assertThat(redis.call("CLIENT", "KILL", "TYPE", "replica")).isIn(":1", ":2");
        writeUntil(redis, importing, "no write was missed");
        write(redis, 1000);
        memdi.kit.kill(0); // the import's node, which also leads a shard
        write(redis, 1000);
        var _ = ShellPage.run(page.next().replace("26379", sentinel));
        assertThat(watched.sentinel.waitFor()).isZero();
        assertThat(ShellPage.run(page.next().replace("6379", "" + server.port()))).contains("OK");
        importing.toHandle().destroy();
        succeeds(importing);
      } finally {
        importing.destroyForcibly();
      }
      assertThat(output()).contains("Clients can switch to memdi now");
      assertThat(redis.call("CLIENT", "UNPAUSE")).isEqualTo("+OK");
      assertSame(memdi.resp, redis);

      assertThat(ShellPage.run(page.next().replace("6381", "" + memdi.respPort))).contains("OK");
      succeeds(started(page.next(), server, memdi));
      try (RedisServer back =
              RedisServer.start(
                  directory, page.next().replace("redis-server ", "").split(" ", -1));
          RawRespClient loaded = back.raw()) {
        Await.that("Redis has loaded the file", () -> loaded.call("PING").equals("+PONG"));
        assertSame(loaded, redis);
      }
      assertThat(page.hasNext()).isFalse();
    }
  }

  private static void breakLinkBeyondTheBacklog(RawRespClient redis) {
    var _ =
        redis.pipeline(
            List.of(
                List.of("SET", "stale", "v"),
                List.of("WAIT", "2", "0"),
                List.of("MULTI"),
                List.of("CLIENT", "KILL", "TYPE", "replica"),
                List.of("DEL", "stale"),
                List.of("SET", "gap", "x".repeat(12 << 20)),
                List.of("DEL", "gap"),
                List.of("EXEC"),
                List.of("CONFIG", "SET", "repl-backlog-size", "1mb")));
  }

  private static Ended imported(Map<String, String> variables, Object... arguments) {
    Ended ended = shared.run(variables, new ImportCommand(), arguments);
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended;
  }

  @Test
  void clientsMayNotSwitchWhileTheyWriteOrAfterAnotherImport() throws Exception {
    try (RedisServer server = RedisServer.start(directory, PROMPT);
        RawRespClient redis = server.raw()) {
      String url = "redis://127.0.0.1:" + server.port();
      Ended early = underWrites(redis, importing("--replace", "--until-idle", 0, url));
      assertThat(early.code()).isOne();
      assertThat(early.err()).contains("clients still write to Redis");

      assertThat(redis.call("SET", "second", "run")).isEqualTo("+OK");
      CompletableFuture<Ended> again = importing(url);
      Await.that(
          "the copy", () -> again.isDone() || shared.resp.call("EXISTS", "second").equals(":1"));
      assertThat(again).as("it takes the leftovers for its own").isNotDone();
      imported(
          Map.of(),
          "--replace",
          Files.writeString(directory.resolve("aof"), "*1\r\n$4\r\nPING\r\n"));
      assertThat(underWrites(redis, again).err()).contains("another import is writing");
      assertThat(shared.resp.call("DBSIZE")).isEqualTo(":0");
    }
  }

  @Test
  void clientsMayNotSwitchIfTheSourceHasLostItsPrimary() throws Exception {
    try (RedisServer server = RedisServer.start(directory, PROMPT);
        RawRespClient redis = server.raw();
        ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Process importing =
          started("./memdi import --replace redis://127.0.0.1:6379", server, shared);
      try {
        Await.that("the copy", () -> output().contains("memdi has caught up"));
        assertThat(redis.call("REPLICAOF", "127.0.0.1", "" + silent.getLocalPort()))
            .isEqualTo("+OK");
        importing.toHandle().destroy();
        assertThat(importing.waitFor()).as(this::output).isOne();
      } finally {
        importing.destroyForcibly();
      }
      assertThat(output()).contains("primary").doesNotContain("Clients can switch");
    }
  }

  @Test
  void replicaIsASourceOnlyWhileItHasItsPrimary() throws Exception {
    try (WatchedRedis watched = new WatchedRedis(directory);
        RawRespClient redis = watched.primary.raw();
        RawRespClient replica = watched.replica.raw()) {
      watched.sentinel.destroyForcibly();
      fill(redis);
      assertThat(redis.call("WAIT", "1", "0")).isEqualTo(":1");
      String url = "redis://127.0.0.1:" + watched.replica.port();
      imported(Map.of(), "--replace", "--until-idle", 0, url);
      assertSame(shared.resp, redis);

      Process importing = started("./memdi import --replace " + url, shared);
      try {
        Await.that("the copy", () -> output().contains("memdi has caught up"));
        watched.primary.close();
        Await.that("the loss", () -> replica.call("INFO").contains("master_link_status:down"));
        importing.toHandle().destroy();
        assertThat(importing.waitFor()).as(this::output).isOne();
      } finally {
        importing.destroyForcibly();
      }
      assertThat(output()).contains("lost its primary").doesNotContain("Clients can switch");
    }
  }

  /** Redis' {@code timeout} closes that connection during a long copy. */
  @Test
  void lossOfTheIdleConnectionKeepsTheLink() throws Exception {
    try (RedisServer server = RedisServer.start(directory, PROMPT);
        RawRespClient redis = server.raw()) {
      Process importing =
          started("./memdi import --replace redis://127.0.0.1:6379", server, shared);
      try {
        Await.that("the copy", () -> output().contains("memdi has caught up"));
        assertThat(redis.call("CLIENT", "KILL", "TYPE", "normal")).isEqualTo(":1");
        importing.toHandle().destroy();
        succeeds(importing);
      } finally {
        importing.destroyForcibly();
      }
      assertThat(output()).doesNotContain("the link to Redis");
    }
  }

  @Test
  void exportThatCannotWriteNamesTheFileAndLeavesNothing() throws Exception {
    assertThat(shared.resp.call("SET", "large", "x".repeat(1 << 20))).isEqualTo("+OK");
    String command = "sh -c \"ulimit -f 200; exec ./memdi export out.rdb\"";
    assertThat(started(command, shared).waitFor()).as(this::output).isOne();
    assertThat(output()).contains("cannot write out.rdb");
    assertThat(directory).isDirectoryNotContaining(it -> !it.endsWith("output"));
  }

  private static CompletableFuture<Ended> importing(Object... arguments) {
    return CompletableFuture.supplyAsync(
        () -> shared.run(new ImportCommand(), arguments), Thread::startVirtualThread);
  }

  private static Ended underWrites(RawRespClient redis, CompletableFuture<Ended> running) {
    Await.that("the end", () -> redis.call("INCR", "n").startsWith(":") && running.isDone());
    return running.join();
  }

  @Test
  void filesOfRedisAreImported() throws Exception {
    try (RedisServer server =
            RedisServer.start(directory, "--appendonly", "yes", "--appendfsync", "always");
        RawRespClient redis = server.raw()) {
      fill(redis);
      assertThat(redis.call("BGREWRITEAOF")).startsWith("+");
      Await.that(
          "the rewrite",
          () -> redis.call("INFO", "persistence").contains("aof_rewrite_in_progress:0"));
      write(redis, 3000);
      assertThat(
              redis.call(
                  "RESTORE", "restored", "7200000", redis.exactly(List.of("DUMP", "n1")).text()))
          .isEqualTo("+OK");
      assertThat(redis.call("SAVE")).isEqualTo("+OK");

      for (String name : List.of("appendonlydir", "appendonly.aof", "dump.rdb")) {
        if (Files.exists(directory.resolve(name))) { // Redis 6 has no directory
          imported(Map.of(), "--replace", directory.resolve(name));
          assertSame(shared.resp, redis);
        }
      }
    }
  }

  @Test
  void serverWithTlsAndUsersIsCopiedWithOrWithoutPsync() throws Exception {
    TestCertificates tls = TestCertificates.in(directory.resolve("tls"));
    String ca = tls.file("ca.crt").toString();
    String certificate = tls.file("node.crt").toString();
    String key = tls.file("node.key").toString();
    int port = Ports.free();
    try (RedisServer server =
            RedisServer.start(
                directory,
                "--tls-port",
                "" + port,
                "--tls-ca-cert-file",
                ca,
                "--tls-cert-file",
                certificate,
                "--tls-key-file",
                key,
                "--repl-diskless-sync",
                "no");
        RawRespClient redis = server.raw()) {
      fill(redis);
      assertThat(
              redis.call(
                  "ACL", "SETUSER", "replica", "on", ">p@ss", "+psync", "+replconf", "+info"))
          .isEqualTo("+OK");
      assertThat(redis.call("ACL", "SETUSER", "hosted", "on", ">word", "~*", "+@all", "-psync"))
          .isEqualTo("+OK");
      String secure = "rediss://replica:p%40ss@127.0.0.1:" + port;
      String hosted = "redis://hosted@127.0.0.1:" + server.port();

      assertThat(shared.run(new ImportCommand(), "--check", secure).err()).contains("--redis-ca");
      assertThat(shared.run(new ImportCommand(), "--check", hosted).err())
          .contains("REDISCLI_AUTH");

      for (String name : List.of("localhost", "other.invalid")) {
        Ended named =
            shared.run(
                new ImportCommand(),
                "--check",
                "--redis-name",
                name,
                "--redis-ca",
                ca,
                "--redis-cert",
                certificate,
                "--redis-key",
                key,
                secure);
        assertThat(named.code()).as(named.err()).isEqualTo(name.equals("localhost") ? 0 : 1);
      }
      imported(
          Map.of(),
          "--replace",
          "--until-idle",
          0,
          "--redis-ca",
          ca,
          "--redis-cert",
          certificate,
          "--redis-key",
          key,
          secure);
      assertSame(shared.resp, redis);
      write(redis, 500);
      assertThat(imported(Map.of("REDISCLI_AUTH", "word"), "--replace", hosted).err())
          .contains("SCAN and DUMP");
      assertSame(shared.resp, redis);
    }
  }
}
