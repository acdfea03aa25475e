package dev.memdi.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.edge.resp.RespNode;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.bloom.BFReserveParams;
import redis.clients.jedis.json.JsonSetParams;
import redis.clients.jedis.json.Path2;

/** Client libraries use JSON documents and Bloom filters, in RESP2 and RESP3. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
@Tag("programs")
@SharesClusters
class DocumentClientsTest {
  private static RespNode nodes;

  @BeforeAll
  static void start() {
    nodes = RespNode.sharedThree();
  }

  @ParameterizedTest
  @ValueSource(strings = {"2", "3"})
  void nodeRedisUsesBothTypes(String protocol) throws Exception {
    assumeTrue(NpmPrograms.install(), "there is no Node.js with the packages here");
    ProcessBuilder node = NpmPrograms.node(List.of("documents.mjs", "" + nodes.port(0), protocol));
    assertThat(Programs.run(node)).isEqualTo("DONE");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2", "3"})
  void redisPyUsesBothTypes(String protocol) throws Exception {
    String program = "src/test/resources/dev/memdi/clients/documents.py";
    List<String> command = List.of(RedisPy.python(), program, "" + nodes.port(1), protocol);
    assertThat(Programs.run(Map.of(), command)).isEqualTo("DONE");
  }

  @ParameterizedTest
  @ValueSource(strings = {"RESP2", "RESP3"})
  void jedisUsesBothTypes(RedisProtocol protocol) {
    var config = DefaultJedisClientConfig.builder().protocol(protocol).timeoutMillis(30_000);
    try (RedisClient jedis =
        RedisClient.builder()
            .hostAndPort("127.0.0.1", nodes.port(2))
            .clientConfig(config.build())
            .build()) {
      Map<String, Object> order =
          Map.of("customer", "Zoë", "paid", false, "total", 20.0, "items", List.of("tea"));
      Path2 items = Path2.of("items");
      assertThat(jedis.jsonSetWithEscape("order", order)).isEqualTo("OK");
      assertThat(jedis.jsonSet("order", items, "[]", new JsonSetParams().nx())).isNull();
      assertThat(jedis.jsonGet("order")).isEqualTo(order);
      assertThat(jedis.jsonType("order", items)).containsExactly(List.class);
      assertThat(jedis.jsonNumIncrBy("order", Path2.of("total"), 0.5)).hasToString("[20.5]");
      assertThat(jedis.jsonToggle("order", Path2.of("paid"))).containsExactly(true);
      assertThat(jedis.jsonStrAppend("order", Path2.of("items[0]"), "m")).containsExactly(4L);
      assertThat(jedis.jsonArrAppend("order", items, 1, 2)).containsExactly(3L);
      assertThat(jedis.jsonArrIndex("order", items, 2)).containsExactly(2L);
      assertThat(jedis.jsonArrPop("order", items, 0)).containsExactly("team");
      assertThat(jedis.jsonMerge("order", Path2.ROOT_PATH, "{\"paid\":null}")).isEqualTo("OK");
      assertThat(jedis.jsonObjLen("order", Path2.ROOT_PATH)).containsExactly(3L);
      assertThat(jedis.jsonMGet(items, "order", "none")).hasToString("[[[1,2]], null]");
      assertThat(jedis.jsonDel("order")).isOne();

      assertThat(jedis.bfReserve("seen", 0.001, 3, new BFReserveParams().nonScaling()))
          .isEqualTo("OK");
      assertThat(jedis.bfAdd("seen", "x")).isTrue();
      assertThat(jedis.bfMAdd("seen", "x", "y")).containsExactly(false, true);
      assertThat(jedis.bfInsert("seen", "z", "one too many")).containsExactly(true, null);
      assertThat(jedis.bfExists("seen", "w")).isFalse();
      assertThat(jedis.bfMExists("seen", "w", "z")).containsExactly(false, true);
      assertThat(jedis.bfCard("seen")).isEqualTo(3);
      assertThat(jedis.bfInfo("seen")).containsEntry("Capacity", 3L);
    }
  }
}
