package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("cluster")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SlowReaderTest {
  private static final String LARGE = "memdi.limits.session-pending-bytes = 32MiB";

  private RespNode started;

  RespNode start(String settings) {
    return RespNode.start(1, settings);
  }

  @BeforeAll
  void startNode() {
    started = start(LARGE);
  }

  @AfterAll
  void stopNode() {
    started.close();
  }

  @Test
  void aClientMayWriteALongPipelineBeforeItReads() {
    String key = "k".repeat(1000);
    String value = "v".repeat(1000);
    int requests = 25_000; // both they and their answers are more than the sockets' buffers take
    try (RespNode node = started.server(LARGE);
        RawRespClient client = node.raw(0)) {
      assertThat(client.call("SET", key, value)).isEqualTo("+OK");
      client.write(("GET " + key + "\r\n").repeat(requests));
      for (int i = 0; i < requests; i++) {
        assertThat(client.read()).isEqualTo(value);
      }
      assertThat(client.call("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void aClientThatSendsNoMoreGetsAllItsAnswers() {
    String value = "v".repeat(1_000_000);
    int requests = 20; // more than any socket's buffers take
    try (RespNode node = started.server("");
        RawRespClient client = node.raw(0)) {
      assertThat(client.call("SET", "k", value)).isEqualTo("+OK");
      client.write("WAIT 9 100\r\n" + "GET k\r\n".repeat(requests));
      client.sendNoMore(); // which the node hears before it has anything to say
      assertThat(client.read()).isEqualTo(":0");
      for (int i = 0; i < requests; i++) {
        assertThat(client.read()).isEqualTo(value);
      }
      assertThat(client.read()).isEqualTo("closed");
    }
  }

  @Test
  void clientThatReadsNoRepliesIsDisconnected() {
    try (RespNode node = started.server("memdi.node.resp.slow-reader = 100ms");
        RawRespClient slow = node.raw(0);
        RawRespClient other = node.raw(0)) {
      assertThat(slow.call("SET", "k", "x".repeat(1_000_000))).isEqualTo("+OK");
      slow.write("GET k\r\n".repeat(200)); // more than any socket's buffers take
      Await.value(
          "a client is cut off",
          () -> other.call("INFO", "stats"),
          stats -> stats.contains("memdi_clients_cut_off:1"));
      String clients =
          Await.value(
              "it has left", () -> other.call("CLIENT", "LIST"), list -> list.lines().count() == 1);
      assertThat(clients).contains("cmd=client|list");
      assertThat(other.call("STRLEN", "k")).isEqualTo(":1000000");
    }
  }

  @Test
  void clientsBeyondTheLimitAreRejected() {
    try (RespNode node = started.server("memdi.node.resp.max-clients = 1");
        RawRespClient first = node.raw(0)) {
      assertThat(first.call("PING")).isEqualTo("+PONG");
      try (RawRespClient second = node.raw(0)) {
        assertThat(second.read()).isEqualTo("-ERR max number of clients reached");
        assertThat(second.read()).isEqualTo("closed");
      }
    }
  }
}
