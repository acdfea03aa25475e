package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.client.protocol.ClusterMap;
import dev.memdi.edge.resp.ExampleRequests.Example;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.memory.Use;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.Router;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.testing.Await;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a connection retains is charged to it, whatever its commands were. */
@Tag("cluster")
@Tag("long")
@Tag("ci")
class ConnectionMemoryTest {
  /** The objects that a connection shares with the others. */
  private static final Set<String> SHARED =
      Set.of(
          ("RespBackend UnguardedNode LiveSettings ClientMemory MemoryAccount ChildAccount HeapGuard"
                  + " Command CommandTable SetRuns TrackingTable Redirects Peers NodeStatistics"
                  + " AuditTrail DenialLog ErrorCounts CatalogAdministration Channels Clients"
                  + " Routers Settings Keyspace ConnectionAccounts")
              .split(" "));

  /** The state that any command may leave, such as the size of its last batch. */
  private static final int SLACK = 2 << 10;

  private static RespNode node;
  private static RespEdge edge;
  private static int port;

  @BeforeAll
  static void start() {
    node = RespNode.start(1, "memdi.node.client-memory = 1MiB");
    edge = RespNode.edgeOf(node.cluster().node(0), "memdi.node.client-memory = 1MiB");
    port = edge.listen(node.cluster().node(0).system()).toCompletableFuture().join().getPort();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private record Sizes(long retained, long charged) {}

  private static boolean isShared(Object object) {
    return SHARED.contains(object.getClass().getSimpleName())
        || (object instanceof Router && !(object instanceof GuardedRouter));
  }

  private static List<Channel> connections() {
    return List.copyOf((ChannelGroup) RetainedHeap.field(edge, "connections"));
  }

  private static Sizes measure(RawRespClient client) throws Exception {
    client.send("PING", "the end");
    for (String reply = ""; !reply.contains("the end") && !reply.contains("not executed"); ) {
      reply = client.read();
      assertThat(reply).isNotEqualTo("closed");
    }
    Await.until("one connection", () -> Await.unless(connections().size() == 1, "others are open"));
    Channel channel = connections().getFirst();
    Connection connection = channel.pipeline().get(Connection.class);
    Client state = (Client) RetainedHeap.field(connection, "client");
    return channel
        .eventLoop()
        .submit(() ->
            new Sizes(
                RetainedHeap.of(connection, ConnectionMemoryTest::isShared),
                state.memory().bytes()))
        .get();
  }

  private static Stream<List<String>> requests(Example example) {
    return example.hasArguments() && !example.command().name().equals("quit")
        ? Stream.of(example.longest(12_000, 12_000), example.most(200))
        : Stream.empty();
  }

  /** A new command that fails here needs its place in {@code Retention}. */
  @Test
  void eachCommandIsChargedWhatItRetains() throws Exception {
    List<String> retaining = new ArrayList<>();
    for (Example example : ExampleRequests.all()) {
      for (List<String> request : requests(example).toList()) {
        try (RawRespClient client = new RawRespClient(port)) {
          long before = measure(client).retained();
          client.send(request.toArray(String[]::new));
          Sizes after = measure(client);
          long retained = Math.max(0, after.retained() - before);
          String name = example.command().name();

          assertThat(retained).as("%s retains", name).isLessThan(after.charged() + SLACK);
          // most of a subscription is in shared objects
          assertThat(after.charged()).as("%s is charged", name).isLessThan(16 * retained + SLACK);
          if (retained > SLACK) {
            retaining.add(name);
          }
        }
      }
    }
    assertThat(retaining)
        .contains("hello", "client|setinfo", "client|tracking", "watch", "subscribe");
  }

  @Test
  void stateOfAllConnectionsIsBoundedUntilItEnds() throws Exception {
    String large = "x".repeat(600_000);
    ClientMemory memory = ((RespBackend) RetainedHeap.field(edge, "backend")).memory();
    try (RawRespClient heavy = new RawRespClient(port);
        RawRespClient other = new RawRespClient(port)) {
      assertThat(heavy.call("SUBSCRIBE", "a" + large)).endsWith(":1]");
      assertThat(heavy.call("SUBSCRIBE", "b" + large)).endsWith(":2]");

      for (String start : List.of("PSUBSCRIBE", "WATCH", "CLIENT TRACKING ON BCAST PREFIX")) {
        try (RawRespClient refused = new RawRespClient(port)) {
          assertThat(refused.call((start + " " + "y".repeat(20_000)).split(" ")))
              .startsWith("-BUSY the memory for the state of all connections");
        }
      }
      assertThat(other.call(("BLPOP" + " key".repeat(100) + " 0").split(" "))).startsWith("-BUSY");
      assertThat(other.call("WATCH", "small")).isEqualTo("+OK");
      assertThat(other.call("ECHO", large)).isEqualTo(large);

      assertThat(heavy.call("UNSUBSCRIBE", "a" + large)).endsWith(":1]");
      assertThat(heavy.call("PING")).contains("pong");
      assertThat(other.call("PSUBSCRIBE", large)).endsWith(":1]");
    }
    Await.until(
        "the release",
        () -> Await.unless(memory.account().child(Use.STATE).used() == 0, "some is held"));
  }

  /** Otherwise the client would wait for ever, if it took the error for the reply to a PING. */
  @Test
  void skippedRequestEndsTheConnectionOfAJavaClient() {
    try (RawRespClient client = node.raw(0)) {
      client.call("MEMDI", "HELLO", "" + ClusterMap.VERSION);

      assertThat(client.call("MEMDI", "DO", "x".repeat(2 << 20))).contains("over the limit");
      assertThat(client.read()).isEqualTo("closed");
    }
  }

  @Test
  void shortRequestsGetNoHugeReplies() {
    try (RawRespClient client = new RawRespClient(port)) {
      assertThat(client.call(("COMMAND INFO" + " client".repeat(30_000)).split(" ")))
          .startsWith("-ERR the reply would describe over");

      assertThat(client.call("MULTI")).isEqualTo("+OK");
      client.pipeline(Collections.nCopies(2000, List.of("COMMAND")));
      client.pipeline(List.of(List.of("SET", "k", "v")));
      assertThat(client.call("EXEC"))
          .hasSizeLessThan(8 << 20)
          .endsWith("have replied with over 4 MiB, +OK]");
    }
  }
}
