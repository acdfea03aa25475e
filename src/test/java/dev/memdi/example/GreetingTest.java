package dev.memdi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.memdi.testkit.MemdiCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

@Tag("cluster")
@Tag("long")
class GreetingTest {
  @RegisterExtension static final MemdiCluster memdi = MemdiCluster.ofNodes(1);

  @Test
  void javaReadsWhatARedisClientWrote() {
    try (Jedis redis = new Jedis(memdi.redisUri(0), 30_000)) {
      redis.set("greeting", "hello");
    }
    assertEquals("hello", memdi.keyValues(0).texts().get("greeting").orElseThrow());
  }
}
