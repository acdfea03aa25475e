package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.memdi.Ports;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with a small heap refuses what it has no free memory for, and serves everything else. */
@Tag("long")
class FullMemoryIT {
  private static final byte[] VALUE = new byte[200_000];

  static {
    SplittableRandom random = new SplittableRandom(1); // or the log would be small, compressed
    for (int i = 0; i < VALUE.length; i++) {
      VALUE[i] = (byte) random.nextInt(128); // a letter each
    }
  }

  private final HttpClient http = HttpClient.newHttpClient();

  private static Node node(Path folder) {
    String address = "127.0.0.1:" + Ports.free();
    Map<String, String> settings =
        Map.of(
            "memdi.cluster.expect",
            "1",
            "memdi.cluster.replicas",
            "1",
            "memdi.cluster.shards",
            Integer.toString(ShardChoice.USUALLY_ONE.shards()),
            "memdi.cluster.durability",
            "async");
    Node node =
        new Node(
            "a",
            address,
            List.of(address),
            settings,
            "dev.memdi.Main",
            List.of("-Xmx100m"),
            folder);
    node.keepIn(folder.resolve("data"));
    return node;
  }

  private int put(Node node, String key) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(node.url("/kv/" + key))
            .PUT(BodyPublishers.ofByteArray(VALUE))
            .build();
    return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  /** Adds keys until one is refused as full; returns how many were not. */
  private int fill(Node node, String prefix) throws IOException, InterruptedException {
    int added = 0;
    int status = put(node, prefix + added);
    while (status == 201) {
      added++;
      status = put(node, prefix + added);
    }
    assertThat(status).isEqualTo(507);
    return added;
  }

  private static void start(Node node) throws IOException {
    node.start();
    Await.until(node + " to be ready", () -> Await.unless(node.isReady(), "it is not"));
  }

  @Test
  void aFullNodeServesOnAndStartsAgain(@TempDir Path folder) throws Exception {
    Node node = node(folder);
    try {
      start(node);
      int held = fill(node, "first-");
      assertThat(held).isBetween(100, 200); // of 34 MB
      assertThat(node.send("GET", "/kv/first-0").body()).hasSize(VALUE.length);
      assertThat(put(node, "first-0")).as("a value of the same size").isEqualTo(200);
      HealthInvariant.checkWhatIsServed(node);
      assertThat(node.metric("memdi_problems{kind=\"memory-full\"}")).isEqualTo(1);

      node.terminate();
      start(node);
      assertThat(put(node, "second-0")).isEqualTo(507);
      for (int i = 0; i < held; i++) {
        assertThat(node.send("DELETE", "/kv/first-" + i).statusCode()).isEqualTo(204);
      }
      assertThat(fill(node, "second-")).isCloseTo(held, within(10));
    } finally {
      node.kill();
    }
  }
}
