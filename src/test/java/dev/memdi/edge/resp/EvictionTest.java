package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.Watch;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Eviction on three nodes, as a Redis client sees it. */
@Tag("cluster")
@Tag("long")
class EvictionTest {
  private static final long LIMIT = 8 << 20;
  private static final String IDLE = ":[1-9]\\d*";
  private static final String VALUE = "v".repeat(1000);
  private static final String SCRIPT =
      "for _, key in ipairs(KEYS) do redis.call('SET', key, ARGV[1], 'EX', 9999) end";

  private static RespNode nodes;
  private RawRespClient client;

  @BeforeAll
  static void start() {
    // a new leader has no records of accesses, so a stall must cause no election
    String own = "memdi { limits.memory = %d, cluster { shards = 4, leaders = auto } }";
    nodes = RespNode.start(3, SharedClusters.STEADY + own.formatted(LIMIT));
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @BeforeEach
  void connect() {
    client = nodes.raw(0);
    assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  private void configure(String policy, long bytes) {
    assertThat(client.call("CONFIG", "SET", "maxmemory-policy", policy, "maxmemory", "" + bytes))
        .isEqualTo("+OK");
    String wanted =
        "[maxmemory, %d, maxmemory-policy, %s]".formatted(bytes == 0 ? LIMIT : bytes, policy);
    assertThat(client.call("CONFIG", "GET", "maxmemory", "maxmemory-policy")).isEqualTo(wanted);
    for (int node = 1; node < 3; node++) {
      try (RawRespClient other = nodes.raw(node)) {
        Await.that(
            "all nodes have it",
            () -> other.call("CONFIG", "GET", "maxmemory", "maxmemory-policy").equals(wanted));
      }
    }
  }

  /** Sends the commands in one pipeline, and expects no error. */
  private static void send(RawRespClient to, int count, IntFunction<String> commands) {
    String all =
        String.join("\r\n", IntStream.range(0, count).mapToObj(commands).toList()) + "\r\n";
    to.write(all);
    all.lines()
        .forEach(_ -> assertThat(to.read()).doesNotStartWith("-").doesNotContain("OOM", "closed"));
  }

  private static long info(RawRespClient of, String name) {
    return of.call("INFO")
        .lines()
        .filter(line -> line.startsWith(name + ":"))
        .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow();
  }

  private long keys() {
    return Long.parseLong(client.call("DBSIZE").substring(1));
  }

  private long existing(String prefix, int count) {
    return IntStream.range(0, count)
        .filter(i -> client.call("EXISTS", prefix + i).equals(":1"))
        .count();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 2 << 20})
  void noWriteIsRefusedUnderSteadyOverload(long quota) throws Exception {
    configure(quota == 0 ? "allkeys-lru" : "volatile-lfu", quota);
    String sha = client.call("SCRIPT", "LOAD", SCRIPT);
    List<IntFunction<String>> writers =
        List.of(
            i -> "SET a%d %s EX 9999".formatted(i, VALUE),
            i -> "SET {one-shard}%d %s EX 9999".formatted(i, VALUE),
            i -> "MULTI\r\nHSET {%1$d}h f %2$s\r\nEXPIRE {%1$d}h 9999\r\nEXEC".formatted(i, VALUE),
            i -> i % 10 > 0 ? "PING" : "EVALSHA %s 2 s%d t%<d %s".formatted(sha, i, VALUE),
            i ->
                i % 50 > 0
                    ? "PING"
                    : "MULTI\r\nSETEX m%d 9999 v\r\nSETEX n%<d 9999 v\r\nEXEC".formatted(i));
    List<Callable<Long>> work = new ArrayList<>();
    for (IntFunction<String> writer : writers) {
      int node = work.size() % 3;
      work.add(() -> {
        try (RawRespClient own = nodes.raw(node)) {
          long max = 0;
          for (int round = 0; round < 80; round++) {
            int first = round * 100;
            send(own, 100, i -> writer.apply(first + i));
            max = round % 8 == 0 ? Math.max(max, info(own, "used_memory")) : max;
          }
          return max;
        }
      });
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(work.size())) {
      for (Future<Long> used : threads.invokeAll(work)) {
        assertThat(used.get()).isLessThan((quota == 0 ? LIMIT : quota) + (1 << 20));
      }
    }
    assertThat(info(client, "used_memory")).isGreaterThan((quota == 0 ? LIMIT : quota) / 4 * 3);
    assertThat(client.call("SCRIPT", "EXISTS", sha)).isEqualTo("[:1]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"allkeys-lru", "allkeys-lfu", "volatile-lru", "volatile-lfu", "volatile-ttl"})
  void hotKeysStay(String policy) {
    configure(policy, 1 << 20);
    send(client, 50, i -> "SET hot%d %s EX 99999".formatted(i, VALUE));
    for (int round = 0; round < 30; round++) {
      int first = round * 100;
      send(client, 50, i -> (i % 2 == 0 ? "GET hot" : "TOUCH hot") + i);
      send(client, 100, i -> "SET cold%d %s EX 9999".formatted(first + i, VALUE));
    }
    assertThat(existing("hot", 50)).isGreaterThan(45);
    assertThat(keys()).isBetween(700L, 1200L);
  }

  @Test
  void hotKeysStayWhileAToolReadsTheColdOnesWithoutTouch() {
    configure("allkeys-lru", 1_250_000);
    send(client, 100, i -> "SET hot%d %s".formatted(i, VALUE));
    send(client, 900, i -> "SET cold%d %s".formatted(i, VALUE));
    Await.that("all are idle", () -> client.call("OBJECT", "IDLETIME", "cold899").matches(IDLE));
    send(client, 100, i -> "GET hot" + i);
    try (RawRespClient tool = nodes.raw(1)) {
      assertThat(tool.call("CLIENT", "NO-TOUCH", "ON")).isEqualTo("+OK");
      send(tool, 900, i -> (i % 2 == 0 ? "GET cold" : "STRLEN cold") + i);
    }
    send(client, 400, i -> "SET new%d %s".formatted(i, VALUE));

    Await.that("the keys fit", () -> keys() < 1250);
    assertThat(existing("hot", 100)).isGreaterThan(95);
  }

  @Test
  void volatilePolicyRefusesWritesWhenNoKeyHasATtl() {
    configure("volatile-random", 100_000);
    send(client, 50, i -> "SET mortal%d %s EX 9999".formatted(i, VALUE));
    int kept = 0;
    String reply;
    while ((reply = client.call("SET", "kept" + kept, VALUE)).equals("+OK") && kept < 1000) {
      kept++;
    }
    assertThat(reply).startsWith("-OOM");
    assertThat(existing("mortal", 50)).isZero();
    assertThat(existing("kept", kept)).isEqualTo(kept);
    assertThat(client.call("DEL", "kept0")).isEqualTo(":1");
  }

  @Test
  void smallerQuotaEvictsFromAnIdleKeyspaceAndNotifies() {
    configure("noeviction", 0);
    send(client, 2000, i -> "RPUSH list%d %s".formatted(i, VALUE));
    client.call("CONFIG", "SET", "notify-keyspace-events", "Ee");
    try (RawRespClient subscriber = nodes.raw(0)) {
      subscriber.call("SUBSCRIBE", "__keyevent@0__:evicted");
      configure("allkeys-random", 1 << 20);
      assertThat(subscriber.read()).startsWith("[message, __keyevent@0__:evicted, list");
    }
    Await.that("the keys fit", () -> keys() < 1000);
    assertThat(keys()).isGreaterThan(700);
    client.call("CONFIG", "SET", "notify-keyspace-events", "");
  }

  @Test
  void watchesSeeTheCauseAndNodesCountTheKey() {
    configure("noeviction", 0);
    client.call("SET", "watched", VALUE + VALUE);
    long before = evictedKeys();
    List<List<Cause>> seen = new CopyOnWriteArrayList<>();
    try (MemdiClient remote = MemdiClient.connect("memdi://127.0.0.1:" + nodes.port(2));
        Watch _ = watch(remote.keyValues(), seen);
        Watch _ = watch(nodes.cluster().keyValues(1), seen)) {
      configure("allkeys-lru", 1024);
      Await.that("both see it", () -> Collections.frequency(seen, List.of(Cause.EVICTED)) == 2);
    }
    Await.that("its leader counts it", () -> evictedKeys() > before);
  }

  private static Watch watch(KeyValues store, List<List<Cause>> seen) {
    return store
        .watch(Bytes.utf8("watched"), event -> seen.add(event.causes()), _ -> {})
        .toCompletableFuture()
        .join();
  }

  private static long evictedKeys() {
    long sum = 0;
    for (int node = 0; node < 3; node++) {
      try (RawRespClient each = nodes.raw(node)) {
        sum += info(each, "evicted_keys");
      }
    }
    return sum;
  }

  @ParameterizedTest
  @ValueSource(strings = {"allkeys-lru", "allkeys-lfu", "volatile-ttl"})
  void hotKeysStayIfOneShardHasAllColdOnes(String policy) {
    configure(policy, 1 << 20);
    send(client, 50, i -> "SET hot%d 1 EX 99999".formatted(i));
    for (int round = 0; round < 40; round++) {
      int first = round * 60;
      send(client, 50, i -> "GET hot" + i);
      send(client, 60, i -> "SET {shop}%d %s EX 9999".formatted(first + i, VALUE));
    }
    assertThat(existing("hot", 50)).isGreaterThan(45);
    assertThat(keys()).isBetween(700L, 1200L);
  }

  @Test
  void eachNodeReportsTheUseOfAKey() {
    configure("allkeys-lfu", 0);
    client.write("SET hot 1\r\nSET cold 1\r\nOBJECT FREQ cold\r\n");
    assertThat(List.of(client.read(), client.read())).containsOnly("+OK");
    assertThat(client.read()).isIn(":5", ":4"); // a minute may have begun
    send(client, 1000, _ -> "GET hot");
    for (int node = 0; node < 3; node++) {
      try (RawRespClient other = nodes.raw(node)) {
        assertThat(Long.parseLong(other.call("OBJECT", "FREQ", "hot").substring(1)))
            .isBetween(17L, 20L);
        assertThat(other.call("OBJECT", "FREQ", "none")).isEqualTo("nil");
        assertThat(other.call("OBJECT", "IDLETIME", "hot")).startsWith("-ERR An LFU");
        assertThat(other.call("INFO", "memory")).contains("maxmemory_policy:allkeys-lfu");
      }
    }
    assertThat(client.call("EVAL", "return redis.call('OBJECT', 'FREQ', 'hot')", "0"))
        .matches(":(1[7-9]|20)");

    configure("allkeys-lru", 0);
    Await.that(
        "it is idle",
        () ->
            client.call("EXISTS", "hot").equals(":1")
                && client.call("OBJECT", "IDLETIME", "hot").matches(":[1-9]\\d*"));
    client.call("GET", "hot");
    assertThat(client.call("OBJECT", "IDLETIME", "hot")).isEqualTo(":0");
  }

  @Test
  void scriptThatOnlyReadsUsesItsKeys() {
    configure("allkeys-lfu", 0);
    client.call("SET", "read", "v");
    for (int i = 0; i < 200; i++) {
      assertThat(client.call("EVAL_RO", "return redis.call('GET', KEYS[1])", "1", "read"))
          .isEqualTo("v");
    }
    assertThat(client.call("OBJECT", "FREQ", "read")).matches(":1\\d");
  }

  @Test
  void idleTimeNeedsNoPolicyAndIsNotResetByAsking() {
    configure("noeviction", 0);
    List<String> keys = List.of("a", "b", "c", "d");
    keys.forEach(key -> client.call("SET", key, "1"));
    Await.that(
        "they are idle",
        () -> keys.stream().allMatch(key -> client.call("OBJECT", "IDLETIME", key).matches(IDLE)));
    String ask = "return redis.call('object', 'idletime', ARGV[1])";
    for (int node = 0; node < 3; node++) {
      try (RawRespClient other = nodes.raw(node)) {
        for (String key : keys) {
          assertThat(other.call("EVAL", ask, "0", key)).matches(IDLE);
          other.call("MULTI");
          other.call("OBJECT", "IDLETIME", key);
          assertThat(other.call("EXEC")).matches("\\[" + IDLE + "]");
        }
      }
    }
    assertThat(client.call("EVAL", "redis.call('ttl', 'a') " + ask, "0", "a")).matches(IDLE);
    assertThat(client.call("EVAL", "redis.call('get', 'b') " + ask, "0", "b")).isEqualTo(":0");
    assertThat(client.call("EVAL", "redis.call('del', 'a') " + ask, "0", "a")).isEqualTo("nil");
    client.call("SET", "c", "2");
    client.call("TOUCH", "d");
    for (String key : List.of("b", "c", "d")) {
      assertThat(client.call("OBJECT", "IDLETIME", key)).as(key).isEqualTo(":0");
    }
  }

  @Test
  void restoreSetsTheUseOfItsKey() {
    configure("allkeys-lfu", 0);
    client.call("SET", "moved", "v");
    String payload = client.exactly(List.of("DUMP", "moved")).text();
    checkRestoredUse(payload, "FREQ", "100", ":(99|100)");
    configure("allkeys-lru", 0);
    checkRestoredUse(payload, "IDLETIME", "50000", ":500\\d\\d");
  }

  /** A shard starts to record a little after the policy has changed. */
  private void checkRestoredUse(String payload, String option, String amount, String reply) {
    Await.that("it is recorded", () -> client.call("OBJECT", option, "moved").startsWith(":"));
    assertThat(client.exactly(List.of("RESTORE", "moved", "0", payload, "REPLACE", option, amount)))
        .hasToString("+OK");
    assertThat(client.call("OBJECT", option, "moved")).matches(reply);
  }

  @Test
  void noKeyIsEvictedBetweenTheTwoChangesOfOneCommand() {
    configure("allkeys-lru", 0);
    send(client, 200, i -> "SET kept%d %s".formatted(i, VALUE));
    for (int round = 0; round < 5; round++) {
      assertThat(client.call("CONFIG", "SET", "maxmemory", "1kb", "maxmemory-policy", "noeviction"))
          .isEqualTo("+OK");
      configure("allkeys-lru", 0);
    }
    assertThat(keys()).isEqualTo(200);
  }

  /** The node may not know yet that the cluster has another one. */
  @Test
  void policyIsStoredEvenIfTheNodeHasItAlready() {
    String key = "memdi.keyspaces.default.eviction";
    ClusterAdministration administration = nodes.cluster().node(0).clusterAdministration();
    configure("volatile-ttl", 0);
    administration
        .execute(new AdminCommand.ChangeSetting(key, Optional.empty()))
        .toCompletableFuture()
        .join();
    Await.that(
        "it has the default", () -> client.call("CONFIG", "GET", "max*").contains("noeviction"));

    assertThat(client.call("CONFIG", "SET", "maxmemory-policy", "noeviction")).isEqualTo("+OK");
    assertThat(administration.settings().toCompletableFuture().join())
        .anyMatch(setting -> setting.key().equals(key) && setting.value().equals("noeviction"));
  }

  @Test
  void tinyLimitFromATransactionEvictsNothing() {
    configure("noeviction", 0);
    send(client, 20, i -> "SET kept%d %s".formatted(i, VALUE));
    assertThat(client.call("MULTI")).isEqualTo("+OK");
    assertThat(client.call("CONFIG", "SET", "maxmemory", "100")).isEqualTo("+QUEUED");
    assertThat(client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru"))
        .isEqualTo("+QUEUED");
    assertThat(client.call("EXEC")).isEqualTo("[+OK, +OK]");

    Await.value(
        "a refusal", () -> client.call("APPEND", "kept1", "x"), it -> it.startsWith("-OOM"));
    assertThat(keys()).isEqualTo(20);
    configure("noeviction", 0);
  }

  @Test
  void tinyLimitIsRefusedWithEviction() {
    configure("allkeys-lru", 0);
    assertThat(client.call("CONFIG", "SET", "maxmemory", "512")).contains("is a unit missing?");
    configure("noeviction", 512);
    assertThat(client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru"))
        .contains("is a unit missing?");
    configure("noeviction", 0);
  }

  @Test
  void invalidValueChangesNothing() {
    configure("noeviction", 0);
    assertThat(client.call("CONFIG", "SET", "maxmemory", "1mb", "maxmemory-policy", "lru"))
        .startsWith(
            "-ERR CONFIG SET failed (possibly related to argument 'maxmemory-policy') - argument(s) must be one of the following: volatile-lru, volatile-lfu,");
    assertThat(client.call("CONFIG", "SET", "maxmemory", "512", "maxmemory-policy", "allkeys-lru"))
        .contains("is a unit missing?");
    assertThat(client.call("CONFIG", "SET", "maxmemory", "much"))
        .endsWith("argument must be a memory value");
    assertThat(client.call("CONFIG", "GET", "maxmemory")).isEqualTo("[maxmemory, " + LIMIT + "]");
  }
}
