package dev.memdi.cli.migration;

import static dev.memdi.cli.migration.RedisSettingsTest.hash;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.api.Bytes;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.security.UserCommand;
import dev.memdi.cli.server.ConfigFile;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.testkit.MemdiTestKit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves the settings and users of a real Redis to real nodes. */
@Timeout(300)
@Tag("cluster")
@Tag("long")
@Tag("programs")
class SettingsImportTest {
  @TempDir Path directory;

  @BeforeAll
  static void needsRedis() throws Exception {
    assumeTrue(RedisServer.isRecent(), "needs redis-server 7.4");
  }

  /** A node whose HTTP port checks its users. That of {@link ServedCluster} is open to all. */
  private static final class GuardedCluster implements AutoCloseable {
    private static final String SETTINGS =
        """
        memdi.node { name = alone, http.port = 0, resp { enabled = on, port = 0 } }
        memdi.cluster { port = 0, expect = 1, shards = 1 }
        """;

    private final ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "settings",
            Memdi.configure(
                ConfigFactory.parseString(SETTINGS)
                    .withFallback(
                        ConfigFactory.parseResources(MemdiTestKit.class, "testkit.conf"))));
    private final Memdi node = Memdi.get(system);
    private final String url = "http://127.0.0.1:" + node.serveHttp().orElseThrow().getPort();
    private final int respPort = node.serveResp().orElseThrow().getPort();

    GuardedCluster() {
      var _ = node.whenReady().toCompletableFuture().join();
    }

    Ended run(Object command, Object... arguments) {
      return run(Map.of(), command, arguments);
    }

    Ended run(Map<String, String> variables, Object command, Object... arguments) {
      Map<String, String> all = new HashMap<>(variables);
      all.put("MEMDI_URL", url);
      return Ended.run(
          Ended.with(all, command),
          Stream.of(arguments).map(Object::toString).toArray(String[]::new));
    }

    @Override
    public void close() {
      system.terminate();
      var _ = system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  /** Redis takes its file only as the first argument, or by this option. */
  private RedisServer redis(Path file) throws IOException {
    return RedisServer.start(directory, "--include", file.toString());
  }

  private static String url(RedisServer redis, String user) {
    return "redis://" + user + "127.0.0.1:" + redis.port();
  }

  private Path configuration() throws IOException {
    write("part-1.conf", "maxclients 11\r\nTIMEOUT 300\r\nmaxmemory 1g\r\n");
    write("part-2.conf", "maxclients\t222");
    return write(
        "redis.conf",
        """
        # a comment with a " quote
        save 900 1
        save 300 10
        include part-*.conf
        maxmemory-policy ALLKEYS-lru
        notify-keyspace-events 'xE'
        slowlog-log-slower-than "5\\x300"
        slave-priority 7
        zset-max-ziplist-value 1kb
        client-output-buffer-limit normal 0 0 0 slave 1mb 1mb 9 pubsub 1mb 1m 5
        rename-command FLUSHDB ""
        requirepass "old \\"one\\" é"
        user app on >a >'it\\'s' >gone <gone ~app:* %%R~shared:* &news.* +@all -@dangerous +info
        user hashed on #%s allkeys +@read -hgetall +config|get (~w:* +set)
        user twin on >a ~* +@write +@connection -@slow
        user idle off >a ~* +@all
        """
            .formatted(hash("only hashed")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void usersOfMemdiAreCopiedFromANodeOrFromItsSavedList(boolean isSaved) throws Exception {
    try (GuardedCluster old = new GuardedCluster();
        GuardedCluster next = new GuardedCluster();
        RawRespClient from = new RawRespClient(old.respPort);
        RawRespClient to = new RawRespClient(next.respPort)) {
      from.call("ACL", "SETUSER", "till", "on", ">pw", "grant=read,write default/my  order:");
      from.call("ACL", "SETUSER", "watch", "on", ">pw", "role=writer", "-@all", "+get", "~a b");
      assertThat(old.run(new UserCommand(), "add", "ada", "--role=admin").code()).isZero();
      String list = from.call("ACL", "LIST");
      String lines = list.substring(1, list.length() - 1).replace(", user ", "\nuser ");
      Object source = isSaved ? write("users.acl", lines) : "redis://127.0.0.1:" + old.respPort;
      String settings = to.call("CONFIG", "GET", "*");

      Ended copied = next.run(new ImportCommand(), "--settings", source, "--apply");

      assertThat(copied.code()).as(copied.toString()).isZero();
      assertThat(to.call("ACL", "LIST")).isEqualTo(list);
      assertThat(to.call("CONFIG", "GET", "*")).isEqualTo(settings);
      assertThat(to.call("AUTH", "till", "pw")).isEqualTo("+OK");
    }
  }

  @Test
  void limitBelowThePresentDataIsNotApplied() throws Exception {
    try (GuardedCluster cluster = new GuardedCluster();
        RawRespClient client = new RawRespClient(cluster.respPort)) {
      for (int key = 0; key < 30; key++) {
        assertThat(client.call("SET", "key" + key, "x".repeat(100_000))).isEqualTo("+OK");
      }
      Path file = write("redis.conf", "maxmemory 2mb\nmaxmemory-policy allkeys-lru\n");

      Ended applied = cluster.run(new ImportCommand(), "--settings", file, "--apply");

      assertThat(applied.toString()).contains("the keyspace has more bytes already");
      assertThat(client.call("CONFIG", "GET", "maxmemory")).doesNotContain("2097152");
    }
  }

  @Test
  void filesAreReadAsRedisReadsThem() throws Exception {
    Path file = configuration();
    RedisSetup read = RedisConfReader.read(file, Optional.empty());
    try (RedisServer redis = redis(file)) {
      var authentication = List.of(Bytes.utf8("old \"one\" é"));
      var server =
          new RedisConnection.Server("127.0.0.1", redis.port(), Optional.empty(), authentication);
      RedisSetup asked =
          RedisSetupQuery.ask(
              new RedisTopology(Map.of(server, KeyScope.ALL), Optional.empty()), true);

      Set<String> names = new TreeSet<>(asked.settings.keySet());
      names.addAll(read.settings.keySet());
      names.removeAll(List.of("port", "bind", "dir", "hz", "acl-pubsub-default"));
      for (String name : names) {
        String value = asked.settings.getOrDefault(name, "absent");
        if (read.settings.containsKey(name)) {
          assertThat(RedisDefaults.normal(read.settings.get(name)))
              .as(name)
              .isEqualTo(RedisDefaults.normal(value));
        } else {
          assertThat(RedisDefaults.isDefault(name, value)).as(name + " " + value).isTrue();
        }
      }
      assertThat(asked.hiddenCommands).isEqualTo(read.hiddenCommands).containsExactly("flushdb");
      assertThat(asked.users.keySet()).containsExactlyInAnyOrderElementsOf(read.users.keySet());
    }
  }

  @Test
  void oldPasswordsWorkWithNoMorePermissions() throws Exception {
    Path file = configuration();
    Path written = directory.resolve("memdi.conf");
    try (RedisServer redis = redis(file);
        RawRespClient old = redis.raw();
        GuardedCluster cluster = new GuardedCluster()) {
      Map<String, String> ofRedis = Map.of("REDISCLI_AUTH", "old \"one\" é");
      assertThat(cluster.run(ofRedis, new ImportCommand(), "--check", url(redis, "")).err())
          .contains("import --settings");

      Ended first =
          cluster.run(
              new ImportCommand(), "--settings", file, "--apply", "--write-config", written);
      assertThat(first.code()).as(first.toString()).isZero();
      assertThat(first.out()).contains("MEMDI_USER=default").doesNotContain("old ", hash("a"));
      assertThat(ConfigFile.read(written).getString("memdi.cluster.durability")).isEqualTo("async");
      Map<String, String> authenticated =
          Map.of("MEMDI_USER", "default", "MEMDI_SECRET", "old \"one\" é");
      Ended again = cluster.run(authenticated, new ImportCommand(), "--settings", file, "--apply");
      assertThat(again.code()).as(again.toString()).isZero();

      try (RawRespClient client = new RawRespClient(cluster.respPort)) {
        assertThat(client.call("GET", "k")).startsWith("-NOAUTH");
        for (String wrong : List.of("app gone", "idle a", "a")) {
          assertThat(client.call(("AUTH " + wrong).split(" "))).startsWith("-WRONGPASS");
        }
        for (String right : List.of("app a", "app it's", "twin a", "hashed only hashed")) {
          String[] words = right.split(" ", 2);
          assertThat(client.call("AUTH", words[0], words[1])).as(right).isEqualTo("+OK");
        }
        for (RawRespClient each : List.of(client, old)) {
          // this client sends a byte for each char
          assertThat(each.call("AUTH", RedisSetup.raw(Bytes.utf8("old \"one\" é"))))
              .isEqualTo("+OK");
        }
        assertThat(client.call("CONFIG", "GET", "max*", "timeout", "slowlog-log*", "notify*"))
            .contains("222", "1000000000", "allkeys-lru", "300", "500", "xE");
        assertThat(client.call("FLUSHDB")).startsWith("-NOPERM");
        assertNoMorePermissions(client, old, cluster.respPort);
      }
    }
  }

  /** Asks both servers about each command, with keys and channels of several patterns. */
  private static void assertNoMorePermissions(RawRespClient memdi, RawRespClient redis, int port) {
    Set<String> wider = new TreeSet<>();
    int denied = 0;
    for (var command : StandardCommands.table().ruled()) {
      String number = command.name().endsWith("scan") ? " 0" : " 1";
      for (String user : List.of("app", "hashed", "twin")) {
        for (String key : List.of("app:1", "shared:1", "other")) {
          for (int count = 0; count < 5; count++) {
            String line = "ACL DRYRUN %s %s".formatted(user, command.name().replace('|', ' '));
            String[] words =
                (line + (count == 0 ? "" : " " + key + number.repeat(count - 1))).split(" ");
            String verdict = redis.call(words);
            if (verdict.contains("no permissions")) {
              denied++;
              if (memdi.call(words).equals("+OK") && !isDenied(port, words)) {
                wider.add(String.join(" ", words));
              }
              break;
            }
          }
        }
      }
    }
    assertThat(denied).isGreaterThan(1000);
    assertThat(wider).containsExactly("ACL DRYRUN app getex shared:1"); // it only reads
  }

  /** A dry run ignores wrong arguments, and the checks of a command that runs later. */
  private static boolean isDenied(int port, String[] dryRun) {
    try (RawRespClient client = new RawRespClient(port)) {
      assertThat(client.call("AUTH", dryRun[2], "a")).isEqualTo("+OK");
      return client.call(Arrays.copyOfRange(dryRun, 3, dryRun.length)).startsWith("-");
    }
  }

  @Test
  void operatorKeepsAWayInAndLearnsWhatWasDone() throws Exception {
    Path file =
        write(
            "redis.conf",
            """
            timeout 9
            proto-max-bulk-len 4gb
            user default on #%s ~* &* +@all
            user admin on >weak +get
            user watcher on >w +info +hello
            """
                .formatted(hash("unseen")));
    try (RedisServer redis = redis(file);
        GuardedCluster cluster = new GuardedCluster()) {
      Ended hosted = cluster.run(new ImportCommand(), "--settings", url(redis, "watcher:w@"));
      assertThat(hosted.out()).contains("refuses CONFIG", "refuses ACL LIST", "refuses COMMAND");

      Ended anonymous = cluster.run(new ImportCommand(), "--settings", file, "--apply");
      assertThat(anonymous.err()).contains("nothing was changed", "locked out");
      assertThat(WatchedRedis.call(cluster.respPort, "ACL", "USERS")).doesNotContain("watcher");

      String at = cluster.url;
      String secret =
          cluster.run(new UserCommand(), "add", "admin", "--role=admin", "--at", at).out().strip();
      Map<String, String> admin = Map.of("MEMDI_SECRET", secret, "REDISCLI_AUTH", "unseen");
      Ended partly =
          cluster.run(admin, new ImportCommand(), "--settings", url(redis, ""), "--apply");
      assertThat(partly.code()).isOne();
      assertThat(partly.err()).contains("4 of 6 changes are done");
      assertThat(partly.out())
          .contains(
              "not done: memdi set memdi.limits.value",
              "not done: user admin",
              "\ndone: user watcher",
              "\ndone: user default");
      try (RawRespClient client = new RawRespClient(cluster.respPort)) {
        assertThat(client.call("AUTH", "unseen")).isEqualTo("+OK");
        assertThat(client.call("AUTH", "admin", "weak")).startsWith("-WRONGPASS");
        assertThat(client.call("AUTH", "admin", secret)).isEqualTo("+OK");
      }
    }
  }
}
