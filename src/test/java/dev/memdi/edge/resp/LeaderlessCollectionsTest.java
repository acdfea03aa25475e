package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hashes and sets of a keyspace without leaders, changed at several nodes. */
@SharesClusters
@Tag("cluster")
class LeaderlessCollectionsTest {
  @Test
  void changesAtAllNodesAddUpAndShowEverywhere() {
    try (RespNode nodes = RespNode.sharedThree()) {
      List<RawRespClient> clients = IntStream.range(0, 3).mapToObj(nodes::raw).toList();
      for (RawRespClient client : clients) {
        assertThat(client.call("CLIENT", "KEYSPACE", "carts")).isEqualTo("+OK");
        assertThat(client.call("CLIENT", "ACK", "all")).isEqualTo("+OK");
      }
      for (int node = 0; node < 3; node++) { // all of them, so that nobody answers too early
        clients.get(node).send("SADD", "s", "all", "of" + node);
        clients.get(node).send("HINCRBY", "h", "visits", Integer.toString(node + 1));
        clients.get(node).send("HSET", "h", "f" + node, "v" + node);
      }
      for (RawRespClient client : clients) {
        for (int reply = 0; reply < 3; reply++) {
          assertThat(client.read()).startsWith(":");
        }
      }
      for (RawRespClient client : clients) {
        assertThat(client.call("SMEMBERS", "s")).isEqualTo("[all, of0, of1, of2]");
        assertThat(client.call("HGETALL", "h")).isEqualTo("[f0, v0, f1, v1, f2, v2, visits, 6]");
      }
      assertThat(clients.get(0).call("EXPIRE", "h", "100")).isEqualTo(":1");
      clients.get(1).assertTtl("h", 100);
      assertThat(clients.get(1).call("SREM", "s", "all", "of0")).isEqualTo(":2");
      assertThat(clients.get(2).call("SMEMBERS", "s")).isEqualTo("[of1, of2]");
      assertThat(clients.get(2).call("DEL", "s", "h")).isEqualTo(":2");
      for (RawRespClient client : clients) {
        assertThat(client.call("EXISTS", "s", "h")).isEqualTo(":0");
        assertThat(client.call("SMEMBERS", "s")).isEqualTo("[]");
        client.close();
      }
    }
  }
}
