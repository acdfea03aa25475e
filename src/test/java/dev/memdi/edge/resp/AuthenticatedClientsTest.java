package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.testing.SharesClusters;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisAccessControlException;

/**
 * Client libraries need no permissions but those on their keys, whatever they ask when they
 * connect.
 */
@Tag("cluster")
@SharesClusters
class AuthenticatedClientsTest {
  private static GuardedRespNode node;

  @BeforeAll
  static void start() {
    node = new GuardedRespNode();
    node.access().with("shop", "secret", "read,write default/a:");
  }

  private static DefaultJedisClientConfig.Builder jedis(RedisProtocol protocol) {
    return DefaultJedisClientConfig.builder().protocol(protocol).password("secret");
  }

  @ParameterizedTest
  @EnumSource(RedisProtocol.class)
  void jedisAuthenticates(RedisProtocol protocol) {
    HostAndPort address = new HostAndPort("127.0.0.1", node.port());
    try (Jedis named = new Jedis(address, jedis(protocol).user("shop").build());
        Jedis unnamed = new Jedis(address, jedis(protocol).build())) {
      assertThat(named.set("a:1", "x")).isEqualTo("OK");
      assertThat(unnamed.get("a:1")).isEqualTo("x");
      assertThatThrownBy(() -> named.get("b:1")).isInstanceOf(JedisAccessControlException.class);
    }
    assertThatThrownBy(
            () -> {
              try (Jedis wrong = new Jedis(address, jedis(protocol).user("nobody").build())) {
                wrong.get("a:1");
              }
            })
        .isInstanceOf(JedisAccessControlException.class);
    try (UnifiedJedis cluster =
        redis.clients.jedis.RedisClusterClient.builder()
            .nodes(Set.of(address))
            .clientConfig(jedis(protocol).user("shop").build())
            .build()) {
      assertThat(cluster.set("a:2", "x")).isEqualTo("OK");
    }
  }

  private static RedisURI uri() {
    return RedisURI.builder()
        .withHost("127.0.0.1")
        .withPort(node.port())
        .withAuthentication("shop", "secret")
        .build();
  }

  @Test
  void lettuceAuthenticates() {
    try (RedisClient client = RedisClient.create(uri());
        StatefulRedisConnection<String, String> connection = client.connect()) {
      assertThat(connection.sync().set("a:3", "x")).isEqualTo("OK");
    }
    try (RedisClusterClient client = RedisClusterClient.create(uri());
        StatefulRedisClusterConnection<String, String> connection = client.connect()) {
      assertThat(connection.sync().get("a:3")).isEqualTo("x");
    }
  }
}
