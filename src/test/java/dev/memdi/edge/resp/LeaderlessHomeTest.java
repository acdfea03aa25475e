package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that know nothing of keyspaces can use one without leaders. */
@Timeout(120)
@Tag("cluster")
@Tag("long")
class LeaderlessHomeTest {
  @Test
  void connectionsBeginInAKeyspaceWithoutLeaders() {
    String config =
        """
        memdi.keyspaces = [ { name = default }, { name = carts, mode = leaderless } ]
        memdi.node.resp { keyspace = carts, notify-keyspace-events = "KA" }
        """;
    try (RespNode nodes = RespNode.start(1, config);
        RawRespClient client = nodes.raw(0);
        RawRespClient listener = nodes.raw(0)) {
      listener.call("SUBSCRIBE", "__keyspace@0__:a");
      assertThat(client.call("SET", "a", "1")).isEqualTo("+OK");
      assertThat(client.call("CLIENT", "KEYSPACE")).isEqualTo("carts");
      assertThat(client.call("GET", "a")).isEqualTo("1");
      assertThat(client.call("DBSIZE")).isEqualTo(":1");
      assertThat(listener.read()).isEqualTo("[message, __keyspace@0__:a, set]");
      client.call("DEL", "a");
      client.call("HSET", "a", "f", "1", "g", "2");
      client.call("HINCRBYFLOAT", "a", "f", "0.5");
      client.call("HDEL", "a", "f", "g");
      client.call("SADD", "a", "x", "y");
      client.call("SPOP", "a");
      for (String event : List.of("del", "hset", "hincrbyfloat", "hdel", "del", "sadd", "spop")) {
        assertThat(listener.read()).isEqualTo("[message, __keyspace@0__:a, " + event + "]");
      }
    }
  }
}
