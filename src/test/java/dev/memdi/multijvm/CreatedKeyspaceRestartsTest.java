package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.Ports;
import dev.memdi.api.Keyspaces;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Keyspaces are created and dropped while clients read and write, and while nodes are away. */
@Tag("cluster")
@Tag("long")
class CreatedKeyspaceRestartsTest {
  @RegisterExtension
  static final RealCluster CLUSTER =
      RealCluster.direct(1).on(new PlainDisks()).preparing(EmbeddedNode::embed);

  private static void create(Node node, String name, String settings) {
    CatalogCommands.create(node, name, settings, CLUSTER.nodes());
  }

  private static void drop(Node node, String name) {
    CatalogCommands.delete(node, "/cluster/keyspaces/" + name + "?timeout=10s");
  }

  private static String count(Node node, String keyspace) throws Exception {
    return node.send("GET", "/kv?count=true&timeout=20s&keyspace=" + keyspace).body().strip();
  }

  /** Sends these commands over one connection, and returns the lines of the answers. */
  private static List<String> redis(int port, String... commands) throws IOException {
    try (Socket connection = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String request = String.join("\r\n", commands) + "\r\nQUIT\r\n";
      connection.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      byte[] answers = connection.getInputStream().readAllBytes();
      return new String(answers, StandardCharsets.UTF_8).lines().toList();
    }
  }

  /** The first conditional write to a leaderless keyspace creates the shard that decides them. */
  private static void awaitSequencer(int port, String keyspace) {
    Await.until(
        "the sequencer of " + keyspace,
        () -> {
          String answer = redis(port, "CLIENT KEYSPACE " + keyspace, "SET first x NX").get(1);
          return Await.unless(!answer.startsWith("-"), answer);
        });
  }

  private static HttpResponse<String> watch(Node node, String keyspace) {
    try {
      return node.send("GET", "/watch?keyspace=" + keyspace);
    } catch (IOException | InterruptedException e) {
      throw new CompletionException(e);
    }
  }

  private static boolean hasCreatedShards(Node node) throws Exception {
    return node.status()
        .path("shards")
        .valueStream()
        .anyMatch(shard -> shard.path("shard").asInt() >= Keyspaces.FIRST_CREATED);
  }

  /** Writes each key once, to any node, and keeps what was acknowledged. */
  private static final class Writer implements AutoCloseable {
    private final String keyspace;
    private final SortedSet<String> acknowledged = new ConcurrentSkipListSet<>();
    private final AtomicInteger last = new AtomicInteger();
    private final Thread thread = Thread.ofVirtual().unstarted(this::run);
    private final ClientThrottle pace = new ClientThrottle();
    private volatile boolean over;

    Writer(String keyspace) {
      this.keyspace = keyspace;
      thread.start();
    }

    private void run() {
      List<Node> nodes = CLUSTER.nodes();
      while (!over) {
        pace.pause();
        String key = "%06d".formatted(last.incrementAndGet());
        try {
          HttpResponse<String> answer =
              nodes
                  .get(last.get() % nodes.size())
                  .send(
                      "PUT",
                      "/kv/%s?timeout=5s&keyspace=%s".formatted(key, keyspace),
                      BodyPublishers.ofString(key));
          if (answer.statusCode() / 100 == 2) {
            acknowledged.add(key);
          }
        } catch (Exception e) {
          Thread.onSpinWait(); // the node is down: the next one gets the next key
        }
      }
    }

    void awaitProgress() {
      int before = acknowledged.size();
      Await.until(
          "writes to " + keyspace,
          () -> {
            pace.hurry();
            return Await.unless(acknowledged.size() > before + 20, acknowledged.size() + " writes");
          });
    }

    @Override
    public void close() {
      over = true;
      boolean interrupted = false;
      while (thread.isAlive()) {
        try {
          thread.join();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    /** Returns the acknowledged writes that a node lacks. */
    Set<String> missing(Node node) throws Exception {
      Set<String> missing = new TreeSet<>(acknowledged);
      JsonNode page = null;
      do {
        String after = page == null ? "" : "&after=" + page.path("next").asText();
        page =
            new ObjectMapper()
                .readTree(
                    node.send("GET", "/kv?limit=1000&timeout=20s&keyspace=" + keyspace + after)
                        .body());
        for (JsonNode entry : page.path("entries")) {
          if (entry.path("value").equals(entry.path("key"))) {
            missing.remove(entry.path("key").asText());
          }
        }
      } while (page.hasNonNull("next"));
      return missing;
    }
  }

  @Test
  void everyAcknowledgedWriteIsThereAfterRestartsOfNodesAndOfTheWholeCluster() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    Node last = CLUSTER.nodes().getLast();
    try (HttpClients clients = HttpClients.start(CLUSTER)) {
      last.kill();
      create(first, "orders", "shards=2&durability=sync");
      create(first, "carts", "shards=1&durability=memory");
      create(first, "always", "mode=leaderless&durability=sync");
      Writer writer = new Writer("orders");
      Writer always = new Writer("always");
      try (writer;
          always) {
        writer.awaitProgress();
        last.start();
        CLUSTER.awaitWhole();
        for (Node node : CLUSTER.nodes()) {
          node.kill();
          writer.awaitProgress();
          node.start();
          CLUSTER.awaitWhole();
        }
        assertThat(first.send("POST", "/kv/n/incr?keyspace=carts").statusCode()).isEqualTo(200);

        CLUSTER.killAndStart(CLUSTER.nodes());
        writer.awaitProgress();
        always.awaitProgress();
      }
      for (Node node : CLUSTER.nodes()) {
        assertThat(writer.missing(node)).isEmpty();
        Await.until(
            "all writes to always at " + node,
            () -> Await.unless(always.missing(node).isEmpty(), always.missing(node).toString()));
        assertThat(count(node, "carts")).isEqualTo("{\"count\":0}");
      }
      clients.awaitProgress();
      clients.judge();
    }
    drop(last, "orders");
    drop(first, "carts");
    drop(first, "always");
  }

  @Test
  void aNodeThatWasAwayDeletesADroppedKeyspaceWhenItReturns() throws Exception {
    Node first = CLUSTER.nodes().getFirst();
    Node last = CLUSTER.nodes().getLast();
    create(first, "brief", "shards=2&durability=sync");
    CLUSTER.awaitWhole();
    assertThat(last.send("POST", "/kv/n/incr?keyspace=brief").statusCode()).isEqualTo(200);

    int port = Ports.free();
    last.set("memdi.node.resp.enabled", true);
    last.set("memdi.node.resp.port", port);

    CompletableFuture<HttpResponse<String>> watch =
        CompletableFuture.supplyAsync(() -> watch(first, "brief"));
    Await.until("the watch", () -> Await.unless(first.metric("memdi_http_watches") > 0, "none"));

    last.kill();
    drop(first, "brief");
    last.start();
    assertThat(watch.get().statusCode()).as("a watch that has ended").isEqualTo(200);

    for (Node node : CLUSTER.nodes()) {
      Await.until(
          node + " has nothing of it", () -> Await.unless(!hasCreatedShards(node), "has shards"));
      assertThat(count(node, "brief")).contains("urn:memdi:no-such-keyspace");
    }
    assertThat(last.said()).contains("keyspace brief was dropped: deleting its data");
    create(last, "brief", "shards=2&durability=sync");
    CLUSTER.awaitWhole();
    for (Node node : CLUSTER.nodes()) {
      assertThat(count(node, "brief")).isEqualTo("{\"count\":0}");
    }

    assertThat(redis(port, "CLIENT KEYSPACE brief", "SET k v", "GET k", "DBSIZE"))
        .containsExactly("+OK", "+OK", "$1", "v", ":1", "+OK");
    assertThat(first.send("GET", "/kv/k?keyspace=brief").body()).isEqualTo("v");
    assertThat(redis(port, "GET k")).containsExactly("$-1", "+OK");
    create(last, "presence", "mode=leaderless");
    awaitSequencer(port, "presence");
    assertThat(
            redis(
                port,
                "CLIENT KEYSPACE presence",
                "SADD s a b",
                "SCARD s",
                "HSET h f 1",
                "INCR n",
                "SET lock x NX",
                "SET lock y NX"))
        .containsExactly("+OK", ":2", ":2", ":1", ":1", "+OK", "$-1", "+OK");
    drop(first, "presence");
    drop(first, "brief");
    Await.until(
        "the drop at " + last,
        () -> {
          List<String> answers = redis(port, "CLIENT KEYSPACE brief");
          return Await.unless(
              answers.getFirst().equals("-ERR there is no keyspace 'brief'"), answers.toString());
        });
  }
}
