package dev.memdi.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.RespNode;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.csc.Cache;
import redis.clients.jedis.csc.CacheConfig;
import redis.clients.jedis.csc.CacheFactory;

/**
 * The client-side caches that check the server's name and version. {@code TrackingFaultsTest} has
 * those of Lettuce and node-redis.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
@Tag("programs")
@SharesClusters
class ClientCachesTest {
  private static RespNode nodes;

  @BeforeAll
  static void start() {
    nodes = RespNode.sharedThree();
  }

  @Test
  void jedisReadsItsOwnWritesAndFollowsThoseOfOthers() {
    Cache cache = CacheFactory.getCache(CacheConfig.builder().build());
    try (RedisClient cached =
        RedisClient.builder()
            .hostAndPort("127.0.0.1", nodes.port(0))
            .clientConfig(DefaultJedisClientConfig.builder().resp3().timeoutMillis(30_000).build())
            .cache(cache)
            .build()) {
      for (int i = 0; i < 50; i++) {
        cached.set("jedis", "" + i);
        assertThat(cached.get("jedis")).isEqualTo("" + i);
      }
      Await.that(
          "a hit", () -> cached.get("jedis").equals("49") && cache.getStats().getHitCount() > 0);
      nodes.cluster().keyValues(1).texts().set("jedis", "new");
      Await.that("the new value", () -> cached.get("jedis").equals("new"));
    }
  }

  @Test
  void redisPyReadsItsOwnWritesAndFollowsThoseOfOthers() throws Exception {
    String program = "src/test/resources/dev/memdi/clients/cache.py";
    List<String> command =
        List.of(RedisPy.python(), program, "" + nodes.port(0), "" + nodes.port(1));
    assertThat(Programs.run(Map.of(), command)).isEqualTo("DONE");
  }
}
