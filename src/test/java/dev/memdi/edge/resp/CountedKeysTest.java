package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.clients.NpmPrograms;
import dev.memdi.testing.Await;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.cluster.RedisClusterClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.UnifiedJedis;

/** Clients of Redis Cluster add up the keys of their nodes, and must find each key once. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
@Tag("programs")
class CountedKeysTest {
  private static final List<String> KEYS =
      IntStream.range(0, 100).mapToObj(n -> "key" + n).toList();

  private final SoftAssertions softly = new SoftAssertions();

  /** Of six nodes, five have replicas and lead: the balancer would take minutes to spread three. */
  @ParameterizedTest(name = "{0} nodes, {1} shards, redirect {2}")
  @CsvSource({"3, 1, off", "3, 1, on", "6, 8, off", "6, 8, on"})
  void eachKeyCountsOnce(int size, int shards, String redirect) throws Exception {
    NpmPrograms.require();
    String settings =
        """
        memdi.cluster { shards = %1$d, replicas = %2$d, expect = %2$d, rebalance-after = 10m }
        memdi.raft.suspect-after { min = 5s, max = 6s }
        memdi.placement.report-interval = 1s
        memdi.node.resp.redirect = %3$s
        """
            .formatted(shards, Math.min(size, 5), redirect);
    try (RespNode nodes = RespNode.startAtPorts(size, _ -> settings)) {
      IntStream.range(0, size).forEach(nodes::awaitMap);
      KEYS.forEach(key -> nodes.cluster().keyValues(0).texts().set(key, "v"));
      if (size > 5 && redirect.equals("on")) {
        awaitRedirects(nodes, 5);
      }
      countWithLettuce(nodes);
      countWithIoredis(nodes);
      for (int node = 0; node < size; node++) {
        try (UnifiedJedis jedis = jedis(nodes.port(node));
            RawRespClient plain = nodes.raw(node)) {
          count(jedis);
          if (redirect.equals("off")) {
            assertThat(plain.call("DBSIZE")).isEqualTo(":100");
            assertThat(plain.call("ROLE")).startsWith("[master");
          }
        }
        var ofJava = nodes.cluster().keyValues(node).call("DBSIZE").toCompletableFuture().join();
        assertThat(ofJava.toString()).contains("100");
      }
      softly.assertAll();
    }
  }

  /** Jedis knows no node besides its seed and its master. */
  @ParameterizedTest(name = "kill the seed: {0}")
  @CsvSource({"true", "false"})
  void jedisWhoseOnlySeedIsThePrimaryOutlivesAnyNode(boolean killsSeed) {
    try (RespNode nodes = RespNode.startAtPorts(3, _ -> "")) {
      IntStream.range(0, 3).forEach(nodes::awaitMap);
      List<Integer> ports = IntStream.range(0, 3).mapToObj(nodes::port).toList();
      int seed = Await.value("the primary", () -> primaryPort(nodes), ports::contains);
      try (var jedis = jedis(seed)) {
        KEYS.forEach(key -> jedis.set(key, "v"));
        String master = jedis.getClusterNodes().keySet().iterator().next();
        nodes.kill(ports.indexOf(killsSeed ? seed : HostAndPort.from(master).getPort()));
        KEYS.forEach(key -> assertThat(jedis.get(key)).isEqualTo("v"));
        count(jedis);
      }
      softly.assertAll();
    }
  }

  /** A node without a replica learns of the leaders from the balancer. */
  private static void awaitRedirects(RespNode nodes, int node) {
    try (RawRespClient client = nodes.raw(node)) {
      Await.that(
          "the redirects",
          () -> KEYS.stream().allMatch(key -> client.call("GET", key).startsWith("-MOVED")));
    }
  }

  private static int primaryPort(RespNode nodes) {
    try (RawRespClient client = nodes.raw(0)) {
      String address = client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster");
      return address.startsWith("[") ? Integer.parseInt(address.replaceAll(".*, |]", "")) : 0;
    }
  }

  private void countWithLettuce(RespNode nodes) {
    try (var client = RedisClusterClient.create(RedisURI.create("127.0.0.1", nodes.port(1)));
        var connection = client.connect()) {
      var commands = connection.sync();
      softly.assertThat(commands.dbsize()).as("Lettuce's dbsize").isEqualTo(KEYS.size());
      hasAll("Lettuce's keys", commands.keys("*"));
      hasAll("Lettuce's scan", ScanIterator.scan(commands).stream().toList());
      connection.setReadFrom(ReadFrom.REPLICA_PREFERRED);
      hasAll("Lettuce's scan of replicas", ScanIterator.scan(commands).stream().toList());
    }
  }

  private void countWithIoredis(RespNode nodes) throws Exception {
    Process program =
        NpmPrograms.node(List.of("count.mjs", "" + nodes.port(1)))
            .redirectErrorStream(true)
            .start();
    String out = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    softly.assertThat(out.strip()).as("ioredis").isEqualTo("dbsize 100, keys 100, scan 100");
  }

  private void count(UnifiedJedis jedis) {
    softly.assertThat(jedis.dbSize()).as("Jedis' dbSize").isEqualTo(KEYS.size());
    hasAll("Jedis' keys", List.copyOf(jedis.keys("*")));
    hasAll("Jedis' scan", List.copyOf(jedis.scanIteration(7, "*").collect(new ArrayList<>())));
  }

  private void hasAll(String what, List<String> found) {
    softly.assertThat(found.size()).as(what).isEqualTo(KEYS.size());
    softly.assertThat(Set.copyOf(found)).as(what).isEqualTo(Set.copyOf(KEYS));
  }

  private static redis.clients.jedis.RedisClusterClient jedis(int port) {
    return redis.clients.jedis.RedisClusterClient.builder()
        .nodes(Set.of(new HostAndPort("127.0.0.1", port)))
        .clientConfig(DefaultJedisClientConfig.builder().socketTimeoutMillis(30_000).build())
        .maxAttempts(50)
        .maxTotalRetriesDuration(Duration.ofMinutes(1))
        .build();
  }
}
