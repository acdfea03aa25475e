package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/**
 * A machine or a link drops all packets. The nodes that are left serve all commands. {@code
 * PrimarySimulationTest} limits the time of the recovery from a broken link.
 */
@Tag("long")
class PartialOutageIT {
  private static final CuttableWiring WIRING = new CuttableWiring();
  private static final int TIMEOUT_MILLIS = 30_000;

  /** Several times as long as Pekko takes to call a node unreachable. */
  private static final Duration LONG_CUT = Duration.ofSeconds(10);

  /** Leaves most of the CPU to the nodes during the cut. */
  private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(1);

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.through(WIRING, 4)
          .noticingSplits()
          .with("memdi.raft.suspect-after.min", "3s")
          .with("memdi.raft.suspect-after.max", "3500ms")
          .with("memdi.requests.timeout", "20s")
          .on(new PlainDisks())
          .preparing(Node::serveResp);

  @Test
  void restartedNodesServeAllCommandsWhileTheFirstSeedIsOff() throws Exception {
    Node off = node(0);
    List<Node> left = CLUSTER.without(off);
    WIRING.isolate(off);
    off.kill();

    for (List<Node> restarted : List.of(left.subList(0, 1), left)) {
      Node.killAtOnce(restarted);
      Node.startAtOnce(restarted);
      awaitServing(left);
      serveAllCommands(left);
    }

    WIRING.heal();
    off.start();
    CLUSTER.awaitWhole();
  }

  @Test
  void nodeThatWasCutOffWhileAllOthersRestartedRejoinsWithoutARestart() throws Exception {
    Node cutOff = node(2);
    List<Node> others = CLUSTER.without(cutOff);
    WIRING.isolate(cutOff);
    Await.until(
        cutOff + " to fail its health check because of its links",
        () -> {
          String answer = cutOff.send("GET", "/health/serving").body();
          return Await.unless(answer.contains("reaches no majority of any shard"), answer);
        });

    Node.killAtOnce(others);
    Node.startAtOnce(others);
    awaitServing(others);
    serveAllCommands(others);

    WIRING.heal();
    CLUSTER.awaitWhole();
    for (Node node : CLUSTER.nodes()) {
      awaitHealth(node, "All is well: 3 nodes");
    }
    awaitEndOfOutage(cutOff);
    serveAllCommands(CLUSTER.nodes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"spread", "auto"})
  void brokenLinkStopsNothingAndAllNodesNameIt(String leaders) throws Exception {
    String named = "Not well: a and b can't reach each other: check the network between them. All";
    placeLeadersAtTheLink(leaders);
    WIRING.cut(node(0), node(1));
    awaitRelay();
    for (Node node : CLUSTER.nodes()) {
      Await.value(
          "the link in the status at " + node,
          () -> Commands.memdi(node, "status").text(),
          status -> status.contains("a and b can't reach each other"));
    }

    long end = System.nanoTime() + LONG_CUT.toNanos();
    do {
      LockSupport.parkNanos(BETWEEN_ROUNDS.toNanos());
      serveAllCommands(CLUSTER.nodes());
      for (Node node : CLUSTER.nodes()) {
        assertThat(node.send("GET", "/health/serving").statusCode()).isEqualTo(200);
      }
    } while (System.nanoTime() < end);
    for (Node node : CLUSTER.nodes()) {
      awaitHealth(node, named);
      assertThat(node.metric("memdi_problems{kind=\"broken-link\"}")).isEqualTo(1);
    }

    CLUSTER.killAndStart(List.of(node(1)));
    awaitRelay();
    serveAllCommands(CLUSTER.nodes());

    WIRING.heal();
    for (Node node : CLUSTER.nodes()) {
      awaitHealth(node, "All is well: 3 nodes");
    }
  }

  /** Makes a the primary, and waits until it leads all shards or each node leads some. */
  private static void placeLeadersAtTheLink(String leaders) {
    assertThat(Commands.memdi(node(0), "set", "memdi.cluster.leaders", leaders).exitCode())
        .isZero();
    assertThat(Commands.memdi(node(0), "primary", "a").exitCode()).isZero();
    Set<String> expected = leaders.equals("spread") ? Set.of("a", "b", "c") : Set.of("a");
    Await.until(
        "leaders at " + expected,
        () -> {
          List<String> found =
              node(0)
                  .cluster()
                  .path("shards")
                  .valueStream()
                  .map(shard -> shard.path("leader").path("node").asText())
                  .toList();
          return Await.unless(expected.equals(Set.copyOf(found)), found.toString());
        });
  }

  private static Node node(int index) {
    return CLUSTER.nodes().get(index);
  }

  private static String health(Node node) throws Exception {
    return node.send("GET", "/cluster/health").body();
  }

  private static void awaitHealth(Node node, String text) {
    Await.until(
        "'%s' at %s".formatted(text, node),
        () -> {
          String health = health(node);
          return Await.unless(health.contains(text), health);
        });
  }

  private static void awaitServing(List<Node> nodes) {
    Await.until(
        nodes + " to be ready",
        () -> {
          for (Node node : nodes) {
            HttpResponse<String> answer = node.send("GET", "/health/ready");
            if (answer.statusCode() != 200) {
              return Optional.of(node + ": " + answer.body());
            }
          }
          return Optional.empty();
        });
    nodes.forEach(node -> awaitHealth(node, "All keys are still served"));
    nodes.forEach(PartialOutageIT::awaitEndOfOutage);
  }

  /** A node that has shed its Redis clients takes new ones a moment after its health returns. */
  private static void awaitEndOfOutage(Node node) {
    var _ =
        Await.success(
            node + " to answer PING",
            () -> {
              try (Jedis redis = new Jedis("127.0.0.1", node.respPort(), TIMEOUT_MILLIS)) {
                return redis.ping();
              }
            });
  }

  /** Both ends must notice the broken link, also after one of them has restarted. */
  private static void awaitRelay() {
    var _ = Await.success("writes and messages at all nodes", PartialOutageIT::writeAndPublish);
  }

  /** A command that the cut has caught may fail, and a new subscriber may miss its message. */
  private static boolean writeAndPublish() {
    for (Node node : CLUSTER.nodes()) {
      try (Jedis redis = new Jedis("127.0.0.1", node.respPort(), TIMEOUT_MILLIS)) {
        for (String key : List.of("a", "b", "c", "d")) {
          assertThat(redis.set(key, "0")).isEqualTo("OK");
        }
        assertThat(redis.mset("a", "1", "b", "2", "c", "3", "d", "4")).isEqualTo("OK");
        assertThat(redis.eval("return redis.call('incr', KEYS[2])", 2, "a", "b")).isEqualTo(3L);
        CLUSTER.nodes().forEach(other -> publish(redis, other, "relayed", 2_000));
      }
    }
    return true;
  }

  /** Each node takes commands of every feature, on all shards, and publishes to all the others. */
  private static void serveAllCommands(List<Node> nodes) throws Exception {
    for (Node node : nodes) {
      try (Jedis redis = new Jedis("127.0.0.1", node.respPort(), TIMEOUT_MILLIS)) {
        for (int i = 0; i < 8; i++) {
          redis.hset("hash" + i, "node", node.name());
          assertThat(redis.hget("hash" + i, "node")).isEqualTo(node.name());
        }
        assertThat(redis.lpush("list", "x")).isPositive();
        assertThat(redis.blpop(TIMEOUT_MILLIS / 1000, "list")).containsExactly("list", "x");
        assertThat(redis.mset("a", "1", "b", "2", "c", "3", "d", "4")).isEqualTo("OK");
        assertThat(redis.eval("return redis.call('get', KEYS[2])", 2, "a", "b")).isEqualTo("2");
        for (String value : List.of("small", "large".repeat(60_000))) {
          redis.set("value", value);
          assertThat(redis.get("value").equals(value)).isTrue();
          for (Node other : nodes) {
            publish(redis, other, value, TIMEOUT_MILLIS);
          }
        }
      }
    }
  }

  private static void publish(Jedis publisher, Node to, String message, int timeoutMillis) {
    try (Jedis subscriber = new Jedis("127.0.0.1", to.respPort(), timeoutMillis)) {
      Connection connection = subscriber.getConnection();
      connection.sendCommand(Protocol.Command.SUBSCRIBE, message.length() + "-at-" + to);
      connection.getOne();
      publisher.publish(message.length() + "-at-" + to, message);
      assertThat(((List<?>) connection.getOne()).getLast()).isEqualTo(message.getBytes(UTF_8));
    }
  }
}
