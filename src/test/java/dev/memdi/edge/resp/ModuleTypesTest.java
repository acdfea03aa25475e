package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.CollectionType;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.admin.ReshardCommand;
import dev.memdi.command.KeyspaceState;
import dev.memdi.testing.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON documents and Bloom filters work with everything that works for any key. */
@Timeout(120)
@Tag("cluster")
@Tag("long")
class ModuleTypesTest {
  enum Sample {
    JSON(
        "JSON.SET %s $ [\"" + "x".repeat(9000) + "\"]",
        "JSON.ARRAPPEND %s $ 1",
        "JSON.ARRLEN %s",
        ":2"),
    BLOOM("BF.INSERT %s CAPACITY 2 ITEMS a b c d", "BF.ADD %s e", "BF.EXISTS %s e", ":1");

    final String create;
    final String change;
    final String read;
    final String changed;

    Sample(String create, String change, String read, String changed) {
      this.create = create;
      this.change = change;
      this.read = read;
      this.changed = changed;
    }
  }

  private static RespNode nodes;
  private final RawRespClient client = nodes.raw(0);

  @BeforeAll
  static void start() {
    nodes =
        RespNode.start(
            3,
            "memdi.cluster.shards = 3\nmemdi.keyspaces = [{name = default}, {name = carts, mode = leaderless}]");
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @AfterEach
  void empty() {
    try (client) {
      assertThat(run("FLUSHALL")).isEqualTo("+OK");
    }
  }

  private static String call(RawRespClient to, String command, String key) {
    return to.call(command.replace("%s", key).split(" ", -1));
  }

  private String run(String command) {
    String reply = call(client, command, "k");
    assertThat(reply).as(command).doesNotStartWith("-");
    return reply;
  }

  @ParameterizedTest
  @EnumSource
  void commandsOnAnyKeyKeepTheValueAndItsTtl(Sample sample) {
    String type = CollectionType.valueOf(sample.name()).text();
    run(sample.create);
    run("EXPIRE k 9000");
    run(sample.change);

    assertThat(run("TYPE k")).isEqualTo("+" + type);
    assertThat(run("SCAN 0 COUNT 100 TYPE " + type)).contains("[k]");
    assertThat(run("OBJECT ENCODING k")).isEqualTo("raw");
    assertThat(run("MEMORY USAGE k")).matches(":\\d{3,5}");
    for (String other : List.of("GET k", "HSET k a b", "LLEN k", "SORT k")) {
      assertThat(call(client, other, "")).startsWith("-WRONGTYPE");
    }
    for (String move : List.of("COPY k a", "RENAME a b", "RENAME b c", "MOVE c 1", "SELECT 1")) {
      run(move);
    }
    assertThat(call(client, sample.read, "c")).isEqualTo(sample.changed);
    assertThat(run("TTL c")).matches(":\\d{4}");
    run("PEXPIRE c 1");
    Await.that("the key expires", () -> run("DBSIZE").equals(":0"));
  }

  @ParameterizedTest
  @EnumSource
  void transactionsAndScriptsSpanShards(Sample sample) {
    List<String> keys = List.of("a", "b", "c");
    run("MULTI");
    keys.forEach(key -> call(client, sample.create, key));
    run("EXEC");
    run("WATCH a");
    String change = "'" + sample.change.replace(" ", "','").replace("'%s'", "key") + "'";
    assertThat(
            client.call(
                "EVAL",
                "for _, key in ipairs(KEYS) do redis.call(" + change + ") end return 1",
                "3",
                "a",
                "b",
                "c"))
        .isEqualTo(":1");
    run("MULTI");
    run("DEL a");
    run("EXEC"); // fails, since the script has changed the watched key

    try (RawRespClient other = nodes.raw(1)) {
      assertThat(keys).map(key -> call(other, sample.read, key)).containsOnly(sample.changed);
    }
  }

  @ParameterizedTest
  @EnumSource
  void changeIsPublishedAndInvalidatesCaches(Sample sample) {
    String event = sample.change.split(" ", -1)[0].toLowerCase(Locale.ROOT);
    run(sample.create);
    run("CONFIG SET notify-keyspace-events Ed");
    try (RawRespClient subscriber = nodes.raw(0);
        RawRespClient cache = nodes.raw(1)) {
      subscriber.call("SUBSCRIBE", "__keyevent@0__:" + event);
      cache.call("HELLO", "3");
      cache.call("CLIENT", "TRACKING", "ON");
      call(cache, sample.read, "k");

      run(sample.change);

      assertThat(subscriber.read()).contains("message", event + ", k");
      assertThat(cache.read()).contains("invalidate", "[k]");
    }
  }

  @ParameterizedTest
  @EnumSource
  void permissionsApplyByCategoryAndKey(Sample sample) {
    String name = sample.name().toLowerCase(Locale.ROOT);
    run("ACL SETUSER " + name + " on >secret ~k %R~shared +@" + name);
    try (RawRespClient user = nodes.raw(0)) {
      assertThat(user.call("AUTH", name, "secret")).isEqualTo("+OK");
      for (Sample each : Sample.values()) {
        assertThat(call(user, each.create, "k").startsWith("-NOPERM")).isEqualTo(each != sample);
      }
      assertThat(call(user, sample.read, "shared")).doesNotStartWith("-NOPERM");
      assertThat(call(user, sample.create, "shared")).startsWith("-NOPERM");
      assertThat(call(user, sample.read, "private")).startsWith("-NOPERM");
    }
  }

  @ParameterizedTest
  @EnumSource
  void fullMemoryEvictsWholeKeysOrRefusesWrites(Sample sample) {
    run("CONFIG SET maxmemory 1mb maxmemory-policy noeviction");
    try {
      int count = 0;
      while (!call(client, sample.create, "{k}" + count).startsWith("-OOM")) {
        assertThat(count++).isLessThan(50_000);
      }
      run("CONFIG SET maxmemory-policy allkeys-lru");
      Await.that("the policy applies", () -> !call(client, sample.create, "k").startsWith("-"));
      for (int more = 0; more < 20; more++) {
        run(sample.create.replace("%s", "{k}more" + more));
      }
      assertThat(Long.parseLong(run("DBSIZE").substring(1))).isBetween(1L, count + 20L);
    } finally {
      run("CONFIG SET maxmemory 0 maxmemory-policy noeviction");
    }
  }

  @ParameterizedTest
  @EnumSource
  void leaderlessKeyspaceRefusesTheType(Sample sample) {
    run("CLIENT KEYSPACE carts");
    assertThat(call(client, sample.create, "k")).startsWith("-").contains("leader");
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void valuesSurviveAReshardingAndARestart(String engine, @TempDir Path data) throws Exception {
    String settings =
        "memdi.keyspaces = [{name = default, durability = sync, engine = %s}]\nmemdi.cluster.shards = 1\nmemdi.node.data = \"%s\""
            .formatted(engine, data);
    try (RespNode node = RespNode.start(1, settings);
        RawRespClient before = node.raw(0)) {
      for (Sample sample : Sample.values()) {
        call(before, sample.create, sample.name());
      }
      Ended resharded =
          Ended.run(
              new ReshardCommand(),
              "--at",
              HttpOf.url(node.cluster().node(0)),
              "default",
              "--shards",
              "2",
              "--wait");
      assertThat(resharded.code()).as(resharded.err()).isZero();
      for (Sample sample : Sample.values()) {
        call(before, sample.change, sample.name());
        run(sample.create.replace("%s", sample.name()));
        run(sample.change.replace("%s", sample.name()));
      }
      KeyspaceState state = KeyspaceState.read(client);
      state.assertSameAs(KeyspaceState.read(before), "after the resharding");

      node.cluster().restartAll();
      try (RawRespClient after = new RawRespClient(node.cluster().redisUri(0).getPort())) {
        state.assertSameAs(KeyspaceState.read(after), "after the restart");
      }
    }
  }
}
