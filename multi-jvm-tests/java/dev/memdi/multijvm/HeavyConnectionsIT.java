package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Many connections, or heavy ones, do not end a node with a small heap. The tests whose requests
 * must pass the heap guard run before those that fill the heap.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HeavyConnectionsIT {
  private static final int SENTINEL_PORT = Ports.free();

  @RegisterExtension
  static final SmallHeaps cluster =
      SmallHeaps.onDisk(1, ShardChoice.USUALLY_EIGHT.shards())
          .with("memdi.node.sentinel.enabled", "on")
          .with("memdi.node.sentinel.port", SENTINEL_PORT);

  private final List<RawRespClient> clients = new ArrayList<>();
  private Node node;

  @BeforeEach
  void findNode() {
    node = cluster.nodes.getFirst();
  }

  @AfterEach
  void closeClients() {
    clients.forEach(RawRespClient::close);
  }

  /** Opens connections that stay open, unless the node closes them. */
  private void connect(int count, int port, BiConsumer<Integer, RawRespClient> each) {
    for (int i = 0; i < count && node.isAlive(); i++) {
      clients.add(new RawRespClient(port));
      try {
        each.accept(i, clients.getLast());
      } catch (UncheckedIOException closed) {
        clients.removeLast().close();
      }
    }
  }

  private void disconnect(String after) throws IOException {
    cluster.assertAlive(after);
    clients.forEach(RawRespClient::close);
    clients.clear();
  }

  @Test
  void anonymousClientsGetLittleMemory() throws Exception {
    cluster.fill(SmallHeaps.Fill.FULL);
    String text = "x".repeat(16_000);
    try (RawRespClient user = cluster.client(0)) {
      assertThat(user.call("CONFIG", "SET", "requirepass", "secret")).isEqualTo("+OK");
      assertThat(user.call("AUTH", "secret")).isEqualTo("+OK");

      connect(
          4500,
          SENTINEL_PORT,
          (_, client) -> {
            assertThat(client.call("CLIENT", "SETNAME", text)).startsWith("-");
            client.call("CLIENT", "SETINFO", "LIB-NAME", text);
            IntStream.range(0, 64).forEach(i -> client.send("SUBSCRIBE", i + "c".repeat(250)));
          });
      disconnect("names and subscriptions");
      for (int port : List.of(SENTINEL_PORT, node.respPort())) {
        connect(4500, port, (_, client) -> client.write("*2\r\n$4\r\nAUTH\r\n$16001\r\n" + text));
      }

      assertThat(user.call("ECHO", text.repeat(64))).hasSize(64 * text.length());
      disconnect("incomplete requests");
      assertThat(user.call("CONFIG", "SET", "requirepass", "")).isEqualTo("+OK");
    }
  }

  @Test
  void stateOfConnectionsIsBounded() throws Exception {
    cluster.fill(SmallHeaps.Fill.FULL);
    String name = "x".repeat(8 << 20);
    connect(25, node.respPort(), (_, client) -> client.call("CLIENT", "SETNAME", name));
    disconnect("names");
    for (String start : List.of("SUBSCRIBE", "CLIENT TRACKING ON BCAST PREFIX")) {
      connect(
          8,
          node.respPort(),
          (i, client) ->
              IntStream.range(0, 12)
                  .mapToObj(j -> start + " " + i + "." + j + name.substring(0, 4 << 20))
                  .forEach(line -> client.call(line.split(" "))));
      disconnect(start);
    }
    for (String command : List.of("SSUBSCRIBE", "WATCH")) {
      connect(
          20,
          node.respPort(),
          (i, client) ->
              client.call(
                  IntStream.range(0, 70_000)
                      .mapToObj(j -> j == 0 ? command : i + "." + j)
                      .toArray(String[]::new)));
      disconnect(command);
    }
  }

  @Order(1)
  @Test
  void reportsBehindAWriteAreBuiltAsTheClientReads() throws Exception {
    cluster.fill(SmallHeaps.Fill.TWO_THIRDS);
    for (String report : List.of("COMMAND", "COMMAND DOCS", "INFO everything")) {
      connect(
          4,
          node.respPort(),
          (_, client) -> {
            IntStream.range(0, 4).forEach(_ -> client.call("PING")); // so that batches grow
            client.write("SET k v\r\n" + (report + "\r\n").repeat(1023));
          });
      clients.forEach(client -> assertThat(client.read()).isEqualTo("+OK"));
      disconnect(report);
    }
  }

  /** Together they would take the whole heap. */
  @Test
  void accountBoundsManySmallConnectionsWithoutTheHeapGuard() throws Exception {
    cluster.fill(SmallHeaps.Fill.FULL);
    String text = "x".repeat(15_000);
    long closed = node.metric("memdi_heap_guard_disconnects_total");
    try (RawRespClient modest = cluster.client(0)) {
      connect(
          9000,
          node.respPort(),
          (_, client) -> {
            client.call("CLIENT", "SETNAME", text);
            client.write("*2\r\n$4\r\nECHO\r\n$15001\r\n" + text);
          });

      assertThat(modest.call("PING")).isEqualTo("+PONG");
      assertThat(node.metric("memdi_heap_guard_disconnects_total")).isEqualTo(closed);
      assertThat(node.said()).contains("the memory for requests is full");
      disconnect("many small connections");
      Await.until(
          "large requests to be served again",
          () -> Await.unless(!modest.call("ECHO", text.repeat(64)).startsWith("-"), "refused"));
    }
  }

  @Order(2)
  @Test
  void jsonWithWideTextIsRefusedIfItsCopiesDoNotFit() throws Exception {
    cluster.fill(SmallHeaps.Fill.FULL);
    for (int bytes : new int[] {16_000_000, 7_500_000}) {
      String body = "{\"keys\": [\"€" + "x".repeat(bytes) + "\"]}";

      assertThat(node.send("POST", "/mget", BodyPublishers.ofString(body)).body())
          .contains(bytes > 8_000_000 ? "memdi.limits.command-memory" : "memdi.limits.key");
    }
  }
}
