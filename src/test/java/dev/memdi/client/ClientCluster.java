package dev.memdi.client;

import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.Ports;
import dev.memdi.api.Key;
import dev.memdi.testkit.MemdiTestKit;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Real nodes in this JVM that serve clients over the network, each through a {@link Relay}. */
public record ClientCluster(MemdiTestKit nodes, List<Integer> ports, List<Relay> relays)
    implements AutoCloseable {
  private static final String SETTINGS =
      """
      memdi.cluster { shards = 4, leaders = spread, rebalance-after = 10m }
      memdi.node.resp { enabled = on, port = %d, advertise = "127.0.0.1:%d" }
      memdi.limits { key = 1KiB, value = 1MiB, session-pending-bytes = 4MiB }
      """;

  static ClientCluster start(int count) {
    return start(count, "");
  }

  /** Starts nodes with further settings. */
  public static ClientCluster start(int count, String more) {
    List<Integer> inner = Stream.generate(Ports::free).limit(count).toList();
    List<Integer> ports = Stream.generate(Ports::free).limit(count).toList();
    MemdiTestKit nodes =
        MemdiTestKit.start(
            count,
            node ->
                ConfigFactory.parseString(
                    SETTINGS.formatted(inner.get(node), ports.get(node)) + more));
    IntStream.range(0, count).forEach(node -> nodes.node(node).serveResp());
    return new ClientCluster(
        nodes,
        ports,
        IntStream.range(0, count)
            .mapToObj(node -> new Relay(ports.get(node), inner.get(node)))
            .toList());
  }

  MemdiClient client() {
    return MemdiClient.connect(
        ports.stream()
            .map(port -> "127.0.0.1:" + port)
            .collect(Collectors.joining(",", "memdi://", "")));
  }

  /** A client that has only the address of one node. */
  public MemdiClient client(int node) {
    return MemdiClient.connect("memdi://127.0.0.1:" + ports.get(node));
  }

  /**
   * The node that gets the requests of a client for a keyspace without leaders. The key is long,
   * since the client may tell the others something else meanwhile.
   */
  int used(KeyValues leaderless) {
    Key any = Key.utf8("any".repeat(300));
    List<Long> before = received();
    leaderless.get(any).toCompletableFuture().join();
    List<Long> after = received();
    return IntStream.range(0, ports.size())
        .filter(node -> after.get(node) - before.get(node) > any.bytes().length())
        .findFirst()
        .orElseThrow();
  }

  private List<Long> received() {
    return relays.stream().map(Relay::received).toList();
  }

  /** Ends a node as if its process had been killed. */
  void kill(int node) {
    relays.get(node).close();
    nodes.kill(node);
  }

  @Override
  public void close() {
    relays.forEach(Relay::close);
    nodes.close();
  }
}
