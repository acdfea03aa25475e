package dev.memdi.edge.resp;

import dev.memdi.edge.resp.client.Client;
import dev.memdi.testing.Await;
import dev.memdi.testing.LiveHeap;
import io.netty.channel.group.ChannelGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares what connections are charged with the live heap, which includes what they add to shared
 * objects. {@link ConnectionMemoryTest} finds the commands that leave a state.
 */
@Tag("cluster")
@Tag("long")
class ConnectionFootprintTest {
  private static final int CONNECTIONS = 10;

  /** The start of a command, and the words before each of its items. */
  private static final Map<String, List<String>> ROWS =
      new TreeMap<>(
          Map.of(
              "SUBSCRIBE", List.of(),
              "PSUBSCRIBE", List.of(),
              "SSUBSCRIBE", List.of(),
              "WATCH", List.of(),
              "CLIENT TRACKING ON BCAST", List.of("PREFIX")));

  private final LiveHeap heap = new LiveHeap();

  @Test
  void liveHeapIsNearTheChargeForManySmallAndFewLargeItems() throws Exception {
    LiveHeap.check(ConnectionFootprintTest.class);
  }

  public static void main(String[] unused) {
    ConnectionFootprintTest test = new ConnectionFootprintTest();
    try (RespNode node = RespNode.start(1, "")) {
      RespEdge edge = RespNode.edgeOf(node.cluster().node(0), "");
      int port =
          edge.listen(node.cluster().node(0).system()).toCompletableFuture().join().getPort();
      ChannelGroup channels = (ChannelGroup) RetainedHeap.field(edge, "connections");
      try (RawRespClient first = new RawRespClient(port)) {
        exchange(first, List.of("CLIENT", "TRACKING", "ON")); // starts the table that all share
        for (String command : ROWS.keySet()) {
          test.measure(command, 500, 1, port, channels);
          test.measure(command, 12, 12_000, port, channels);
        }
      }
    }
    test.heap.report();
    System.exit(0);
  }

  private void measure(String command, int items, int padding, int port, ChannelGroup channels) {
    List<RawRespClient> clients = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      clients.add(new RawRespClient(port));
      exchange(clients.getLast(), List.of("PING"));
    }
    long before = LiveHeap.bytes();
    for (int i = 0; i < CONNECTIONS; i++) {
      List<String> request = new ArrayList<>(List.of(command.split(" ")));
      for (int item = 0; item < items; item++) {
        request.addAll(ROWS.get(command));
        request.add("{t}" + i + ":" + item + ":" + "x".repeat(padding));
      }
      exchange(clients.get(i), request);
    }
    long charged =
        channels.stream()
            .map(channel -> channel.pipeline().get(Connection.class))
            .mapToLong(it -> ((Client) RetainedHeap.field(it, "client")).memory().bytes())
            .sum();
    heap.compare("%s, %d items".formatted(command, items), before, charged);
    clients.forEach(RawRespClient::close);
    Await.that("the end of the connections", () -> channels.size() == 1);
  }

  private static void exchange(RawRespClient client, List<String> request) {
    client.send(request.toArray(String[]::new));
    client.send("PING", "the end");
    for (String reply = client.read(); !reply.contains("the end"); reply = client.read()) {
      if (reply.startsWith("-") || reply.equals("closed")) {
        throw new AssertionError(request.getFirst() + ": " + reply);
      }
    }
  }
}
