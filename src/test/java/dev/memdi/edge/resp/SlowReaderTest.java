package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.testing.Await;
import java.util.concurrent.CompletableFuture;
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

  /** Far more than the sockets' buffers and {@code session-pending-bytes} take. */
  private static final int SWAPS = 4000;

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

  private static void writeSwaps(RawRespClient client, String key, int swaps) {
    assertThat(client.call("SET", key, page(0))).isEqualTo("+OK");
    for (int i = 1; i <= swaps; i++) {
      client.send("SET", key, page(i), "GET");
    }
  }

  private static String page(int number) {
    return number + "v".repeat(10_000);
  }

  @Test
  void aClientMayWriteALongPipelineBeforeItReads() {
    try (RespNode node = started.server("");
        RawRespClient client = node.raw(0)) {
      swapAndThenRead(client, "page", SWAPS);
    }
  }

  private static void swapAndThenRead(RawRespClient client, String key, int swaps) {
    writeSwaps(client, key, swaps);
    for (int i = 0; i < swaps; i++) {
      assertThat(client.read()).isEqualTo(page(i));
    }
    assertThat(client.call("PING")).isEqualTo("+PONG");
  }

  @Test
  void pipelinesWithinTheLimitOfAConnectionTakeTurnsWithoutFreeMemory() {
    Reservation others =
        MemoryAccount.of(started.cluster().node(0).system()).reserve(Use.PIPELINES);
    others.set(others.child().limit());
    try (RespNode node = started.server(LARGE);
        RawRespClient first = node.raw(0);
        RawRespClient second = node.raw(0)) {
      var beside = CompletableFuture.runAsync(() -> swapAndThenRead(first, "first", 2500));
      swapAndThenRead(second, "second", 2500);
      beside.join();
    } finally {
      others.close();
    }
  }

  @Test
  void pipelineWithoutFreeMemoryEndsWithAnErrorAfterTheRepliesOfAllThatRan() {
    Reservation others =
        MemoryAccount.of(started.cluster().node(0).system()).reserve(Use.PIPELINES);
    others.set(others.child().limit() - (2 << 20));
    try (RespNode node = started.server("");
        RawRespClient client = node.raw(0);
        RawRespClient other = node.raw(0)) {
      writeSwaps(client, "refused", SWAPS);
      int answered = 0;
      String reply = client.read();
      for (; reply.equals(page(answered)); reply = client.read()) {
        answered++;
      }

      assertThat(reply).startsWith("-ERR the pipeline");
      assertThat(client.read()).isEqualTo("closed");
      assertThat(other.call("GET", "refused")).isEqualTo(page(answered));
    } finally {
      others.close();
    }
  }

  @Test
  void commandsWithShortRepliesRunBeforeTheClientReads() {
    try (RespNode node = started.server("");
        RawRespClient client = node.raw(0);
        RawRespClient other = node.raw(0)) {
      client.write("ECHO 123456789\r\n".repeat(600_000) + "SET last done\r\n");

      Await.that("the last command", () -> other.call("GET", "last").equals("done"));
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
