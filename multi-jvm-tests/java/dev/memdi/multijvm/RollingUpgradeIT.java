package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.Ports;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/**
 * Three nodes of the last release are upgraded to this build, one after the other and under load.
 * HTTP clients and a program with the Java client of that release work all the time.
 */
@Tag("long")
class RollingUpgradeIT {
  private static final Release RELEASE = Release.V0_1_0;
  private static final List<String> CLIENT_ADDRESSES = new ArrayList<>();

  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(2)
          .on(new PlainDisks())
          .with(
              "memdi.keyspaces", "[{name=default},{name=presence,mode=leaderless,durability=sync}]")
          .preparing(RollingUpgradeIT::prepare);

  private static void prepare(Node node) {
    int port = Ports.free();
    node.install(Optional.of(RELEASE));
    node.set("memdi.node.resp.enabled", "on");
    node.set("memdi.node.resp.port", port);
    CLIENT_ADDRESSES.add("127.0.0.1:" + port);
  }

  @BeforeAll
  static void buildRelease() throws Exception {
    RELEASE.build();
  }

  @Test
  void upgradeLosesNoWriteAndFailsNoClientOfTheRelease() throws Exception {
    List<Node> nodes = CLUSTER.nodes();
    create(nodes.getFirst(), "orders", "shards=1");
    create(nodes.getFirst(), "carts", "mode=leaderless&durability=sync&copies=3");
    try (Application application = new Application();
        HttpClients clients = HttpClients.start(CLUSTER)) {
      application.ask("work");
      for (Node node : nodes) {
        assertThat(version(node)).isEqualTo(RELEASE.version());
        node.terminate();
        clients.awaitProgress();
        application.ask("work");

        node.install(Optional.empty());
        clients.startAgain(node);
        CLUSTER.awaitWhole();
        assertThat(version(node)).isEqualTo(System.getProperty("memdi.version"));

        // Until the last round, each version leads a shard that has a follower of the other one.
        lead(0, node);
        lead(1, nodes.getLast());
        clients.awaitProgressAt(List.of(node));
        // The catalog works between the versions, whichever of them takes the order.
        String created = "after-" + node;
        create(node == nodes.getFirst() ? node : nodes.getLast(), created, "shards=1");
        application.ask("features " + created);
        useSeveralShards(node, node == nodes.getLast());
      }
      application.ask("check");
      clients.judge();
      assertThat(clients.troubles()).isEmpty();
    }
  }

  /** Transactions and backups span shards as soon as no node of the release is left. */
  private static void useSeveralShards(Node node, boolean upgraded) {
    try (Jedis redis =
        new Jedis(HostAndPort.from(CLIENT_ADDRESSES.get(CLUSTER.nodes().indexOf(node))))) {
      redis.mset("{a}from", "1", "{b}to", "2");
      if (upgraded) {
        Await.success("the level of transactions", () -> redis.rename("{a}from", "{b}to"));
        assertThat(redis.mget("{a}from", "{b}to")).containsExactly(null, "1");
      } else {
        assertThatThrownBy(() -> redis.rename("{a}from", "{b}to"))
            .hasMessageContaining("CROSSSLOT");
        assertThat(redis.mget("{a}from", "{b}to")).containsExactly("1", "2");
      }
    }
    String file = CLUSTER.logs().resolve("upgrade.backup").toString();
    for (Node asked : List.of(node, CLUSTER.nodes().getLast())) {
      Commands.Said said = Commands.memdi(asked, "backup", "--overwrite", file);
      assertThat(said.exitCode()).as(said.text()).isZero();
      assertThat(said.text().contains("from different moments"))
          .as(said.text())
          .isEqualTo(!upgraded);
    }
  }

  private static String version(Node node) throws Exception {
    return node.status().path("version").asText();
  }

  /** Repeats the order: the catalog of a ready node of 0.1.0 may not have a leader yet. */
  private static void create(Node node, String keyspace, String settings) {
    String command = "/cluster/keyspaces/%s?timeout=10s&%s".formatted(keyspace, settings);
    awaitStatus(node, "PUT", command, 202);
    for (Node each : CLUSTER.nodes()) {
      awaitStatus(each, "GET", "/kv/missing?keyspace=" + keyspace, 404);
    }
  }

  private static void awaitStatus(Node node, String method, String target, int status) {
    Await.until(
        "%s %s at %s".formatted(method, target, node),
        () -> {
          var answer = node.send(method, target);
          return Await.unless(answer.statusCode() == status, answer.body());
        });
  }

  private static void lead(int shard, Node node) {
    String command = "/cluster/shards/%d/leader?node=%s".formatted(shard, node);
    Await.until(
        node + " leads shard " + shard,
        () ->
            CLUSTER.leads(node, shard)
                ? Optional.empty()
                : Optional.of(node.send("POST", command).body()));
  }

  /** The process of {@code ReleasedClient.java}, which describes the requests. */
  private static final class Application implements AutoCloseable {
    private static final Path SOURCE = Path.of("multi-jvm-tests/projects/ReleasedClient.java");

    private final Path log = CLUSTER.logs().resolve("client.log");
    private final Process process;
    private int asked;

    Application() throws IOException {
      process = RELEASE.client(SOURCE, CLIENT_ADDRESSES).redirectOutput(log.toFile()).start();
    }

    void ask(String request) throws IOException {
      assertIsAlive();
      asked++;
      process.outputWriter().append(request).append('\n').flush();
      Await.until(
          "the release's client: " + request,
          () -> {
            assertIsAlive();
            List<String> lines = Files.readAllLines(log);
            long done = lines.stream().filter(line -> line.startsWith("done: ")).count();
            return Await.unless(done == asked, String.join("\n", lines));
          });
    }

    private void assertIsAlive() throws IOException {
      if (!process.isAlive()) {
        throw new AssertionError("the release's client has failed:\n" + Files.readString(log));
      }
    }

    @Override
    public void close() {
      process.destroyForcibly().onExit().join();
    }
  }
}
