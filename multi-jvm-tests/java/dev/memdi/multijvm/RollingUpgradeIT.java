package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

/**
 * Three nodes of the last release are upgraded to this build, one after the other and under load.
 * HTTP clients, {@link Payments} and a program with the Java client of that release work all the
 * time. At the end, the shards are merged into one, and all data is checked.
 */
@Tag("long")
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RollingUpgradeIT {
  private static final Path TYPES = Path.of("multi-jvm-tests/projects/ReleasedTypes.java");
  private static final Path WATCHES = Path.of("multi-jvm-tests/projects/ReleasedWatches.java");
  private static final int PATIENCE_MILLIS = 60_000;
  private static final String CREATE_INDEX = "FT.CREATE shops PREFIX 1 shop: SCHEMA city TAG";

  @RegisterExtension
  final RealCluster cluster =
      RealCluster.direct(2)
          .on(new PlainDisks())
          .outwaitingStalls()
          .with(
              "memdi.keyspaces", "[{name=default},{name=presence,mode=leaderless,durability=sync}]")
          .preparing(node -> {
            node.install(Optional.of(Release.LAST));
            node.serveResp();
          });

  /** The keys that the search index must have. */
  private final List<String> shops = new ArrayList<>();

  @BeforeAll
  void buildRelease() throws Exception {
    Release.LAST.build();
  }

  @Test
  void upgradeLosesNoWriteAndFailsNoClientOfTheRelease() throws Exception {
    List<Node> nodes = cluster.nodes();
    create(nodes.getFirst(), "orders", "shards=1");
    create(nodes.getFirst(), "carts", "mode=leaderless&durability=sync&copies=3");
    UpgradedSessions sessions = new UpgradedSessions(nodes);
    try (Application application = new Application();
        HttpClients clients = HttpClients.start(cluster);
        Payments payments = new Payments(nodes, Duration.ofSeconds(3))) {
      application.ask("work");
      sessions.openUnused(nodes.getFirst());
      for (Node node : nodes) {
        upgrade(node, application, clients);
        useFeatures(node, application);
        payments.awaitProgress();
        sessions.openAndUseAll(node);
        TestCommand.run(Release.LAST.client(TYPES, addresses()));
      }
      // The check of their history assumes a fixed number of shards.
      clients.stop();
      mergeShardsBesideIdleClient();
      payments.awaitProgress();
      application.ask("features after-" + nodes.getLast() + " merged/");
      application.ask("check");
      payments.judge();
      clients.judge();
      assertThat(clients.troubles()).isEmpty();
    }
  }

  private void upgrade(Node node, Application application, HttpClients clients) throws Exception {
    assertThat(version(node)).isEqualTo(Release.LAST.version());
    node.terminate();
    clients.awaitProgress();
    application.ask("work");

    node.install(Optional.empty());
    clients.startAgain(node);
    cluster.awaitWhole();
    assertThat(version(node)).isEqualTo(System.getProperty("test.version"));

    // Until the last round, each version leads a shard that has a follower of the other one.
    lead(0, node);
    lead(1, cluster.nodes().getLast());
    clients.awaitProgressAt(List.of(node));
  }

  /** What the release has works at once. */
  private void useFeatures(Node upgraded, Application application) throws Exception {
    Node last = cluster.nodes().getLast();
    boolean isFirst = upgraded == cluster.nodes().getFirst();
    // The catalog works between the versions, whichever of them takes the order.
    String created = "after-" + upgraded;
    create(isFirst ? upgraded : last, created, "shards=1");
    application.ask("features %1$s %1$s/".formatted(created));
    useSeveralShards(upgraded);
    useSearchOptions(upgraded);
    useDocuments(upgraded);
    useSearch(upgraded);
    if (isFirst) {
      reshardingWaits(upgraded, last);
    }
  }

  private List<String> addresses() {
    return cluster.nodes().stream().map(node -> "127.0.0.1:" + node.respPort()).toList();
  }

  private void useSeveralShards(Node node) {
    try (Jedis redis = new Jedis("127.0.0.1", node.respPort(), PATIENCE_MILLIS)) {
      redis.mset("{a}from", "1", "{b}to", "2");
      redis.rename("{a}from", "{b}to");
      assertThat(redis.mget("{a}from", "{b}to")).containsExactly(null, "1");
      redis.clientNoTouchOn();
      String copy = "return redis.call('SET', '{a}from', redis.call('GET', '{b}to'))";
      assertThat(redis.eval(copy)).isEqualTo("OK");
      assertThat(redis.strlen("{a}from")).isOne();
      redis.clientNoTouchOff();
      assertThat(redis.eval(copy)).isEqualTo("OK");
    }
    String file = cluster.logs().resolve("upgrade.backup").toString();
    for (Node asked : List.of(node, cluster.nodes().getLast())) {
      Commands.Said said = Commands.memdi(asked, "backup", "--overwrite", file);
      assertThat(said.exitCode()).as(said.text()).isZero();
      assertThat(said.text()).doesNotContain("from different moments");
    }
  }

  private static void useDocuments(Node node) {
    String script = "return redis.call('JSON.SET', KEYS[1], '$', '[]')";
    try (Jedis redis = new Jedis("127.0.0.1", node.respPort(), PATIENCE_MILLIS)) {
      for (String key : List.of("{a}document", "{b}document")) {
        redis.eval(script, 1, key);
        assertThat(redis.type(key)).isEqualTo("ReJSON-RL");
      }
    }
  }

  /** Nodes of both versions must use the language of an index that the upgraded node creates. */
  private void useSearchOptions(Node upgraded) {
    String create = "FT.CREATE german-" + upgraded + " PREFIX 1 de: LANGUAGE german SCHEMA t TEXT";
    assertThat(call(upgraded, create)).isEqualTo("+OK");
    List<String> books = List.of("de:{a}", "de:{b}");
    books.forEach(
        book -> assertThat(call(upgraded, "HSET " + book + " t Kindern")).startsWith(":"));
    for (Node node : cluster.nodes()) {
      assertThat(filterLists(node)).as("at %s", node).isEqualTo("[[1,2],[1]]");
      assertFinds(node, "german-" + upgraded, "Kinder LANGUAGE german", books);
      assertFinds(node, "german-" + upgraded, "* INKEYS 1 de:{b}", List.of("de:{b}"));
    }
  }

  private static String filterLists(Node node) {
    assertThat(call(node, "JSON.SET lists $ [[1,2],[1]]")).isEqualTo("+OK");
    return call(node, "JSON.GET lists $[?@[*]==1]");
  }

  /** Adds a shop to each of two shards. The first call also creates the index. */
  private void useSearch(Node node) {
    if (shops.isEmpty()) {
      assertThat(call(node, CREATE_INDEX)).isEqualTo("+OK");
    }
    for (String tag : List.of("{a}", "{b}")) {
      String shop = "shop:" + tag + node;
      assertThat(call(node, "HSET " + shop + " city Bonn")).isEqualTo(":1");
      shops.add(shop);
    }
    assertShopsAreFound();
  }

  private void assertShopsAreFound() {
    cluster.nodes().forEach(node -> assertFinds(node, "shops", "@city:{Bonn}", shops));
  }

  private static void assertFinds(Node node, String index, String query, List<String> keys) {
    String command = "FT.SEARCH %s %s NOCONTENT".formatted(index, query);
    try (RawRespClient client = new RawRespClient(node.respPort())) {
      WireReply found = client.exactly(List.of(command.split(" ")));
      assertThat(found.items().stream().skip(1).map(WireReply::text))
          .as("%s at %s", found, node)
          .containsExactlyInAnyOrderElementsOf(keys);
    }
  }

  private static String call(Node node, String command) {
    try (RawRespClient client = new RawRespClient(node.respPort())) {
      return client.call(command.split(" "));
    }
  }

  /** Both versions can reshard, but they don't do it together. */
  private void reshardingWaits(Node upgraded, Node old) throws Exception {
    ReshardingCommands.command(upgraded, "reshard", "--shards", "1");
    ReshardingCommands.await(
        upgraded,
        "the reason for waiting",
        status -> status.path("obstacle").asText().contains("finish the upgrade"));
    ReshardingCommands.command(old, "reshard", "--cancel");
    ReshardingCommands.await(
        upgraded, "the cancellation", status -> status.path("phase").asText().equals("idle"));
    assertIsNotResharded(upgraded);
  }

  private void assertIsNotResharded(Node node) throws Exception {
    JsonNode status = ReshardingCommands.status(node);
    assertThat(status.path("phase").asText()).as("%s", status).isEqualTo("idle");
    assertThat(status.path("shards").asInt()).as("%s", status).isEqualTo(cluster.shards());
  }

  private void mergeShardsBesideIdleClient() throws IOException {
    Process client = Release.LAST.client(WATCHES, addresses()).start();
    try {
      assertWatchesWork(client, "two shards:");
      mergeShards();
      assertWatchesWork(client, "one shard:");
    } finally {
      client.destroyForcibly();
    }
  }

  private static void assertWatchesWork(Process client, String prefix) throws IOException {
    client.outputWriter().append(prefix).append('\n').flush();
    assertThat(client.inputReader().readLine()).isEqualTo(prefix);
  }

  private void mergeShards() {
    ReshardingCommands.command(cluster.nodes().getLast(), "reshard", "--shards", "1", "--wait");
    for (Node node : cluster.nodes()) {
      ReshardingCommands.await(
          node, "one shard at " + node, status -> status.path("shards").asInt() == 1);
    }
    assertShopsAreFound();
    assertThat(call(cluster.nodes().getFirst(), "JSON.GET {b}document")).isEqualTo("[]");
  }

  private static String version(Node node) throws Exception {
    return node.status().path("version").asText();
  }

  private void create(Node node, String keyspace, String settings) {
    String command = "/cluster/keyspaces/%s?timeout=25s&%s".formatted(keyspace, settings);
    awaitStatus(node, "PUT", command, 202);
    for (Node each : cluster.nodes()) {
      awaitStatus(each, "GET", "/kv/missing?keyspace=" + keyspace, 404);
    }
  }

  private void awaitStatus(Node node, String method, String target, int status) {
    Await.until(
        "%s %s at %s".formatted(method, target, node),
        () -> {
          var answer = node.send(method, target);
          return Await.unless(answer.statusCode() == status, answer.body());
        });
  }

  private void lead(int shard, Node node) {
    String command = "/cluster/shards/%d/leader?node=%s".formatted(shard, node);
    Await.until(
        node + " leads shard " + shard,
        () ->
            cluster.leads(node, shard)
                ? Optional.empty()
                : Optional.of(node.send("POST", command).body()));
  }

  /** The process of {@code ReleasedClient.java}, which describes the requests. */
  private final class Application implements AutoCloseable {
    private static final Path SOURCE = Path.of("multi-jvm-tests/projects/ReleasedClient.java");

    private final Path log = cluster.logs().resolve("client.log");
    private final Process process;
    private int asked;

    Application() throws IOException {
      process = Release.LAST.client(SOURCE, addresses()).redirectOutput(log.toFile()).start();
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
