package dev.memdi.multijvm;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Restarts a full node with an index, whose memory looks free until the index is built again. */
final class FullRestart {
  private static final int TEXTS = 40_000;
  private static final String LARGE = SmallHeaps.randomText(2_000_000);

  private FullRestart() {}

  static void assertNoWriteTakesTheMemoryOfTheIndex(CrowdCluster cluster) throws Exception {
    Node node = cluster.nodes.getFirst();
    addTexts(node);
    CrowdWitness witness = new CrowdWitness("default");
    // An index shrinks when a search flushes its buffer, and when its segments are merged.
    for (int written = -1; written < witness.writes(); ) {
      written = witness.writes();
      assertThat(search(node)).isEqualTo("[:" + TEXTS + "]");
      witness.fill(node, 100);
    }
    assertThat(set(node, "large")).startsWith("-OOM");
    String before = usage(node);

    node.terminate();
    node.start();
    AtomicBoolean built = new AtomicBoolean();
    CompletableFuture<CrowdAnswers> writes =
        CompletableFuture.supplyAsync(() -> keepWriting(node, built), Thread::startVirtualThread);
    String found;
    try {
      cluster.awaitServing("default");
      found = search(node); // waits for the build
    } finally {
      built.set(true);
    }

    System.out.printf("restart: %s | before: %s | after: %s%n", writes.get(), before, usage(node));
    assertThat(writes.get().counts()).as("writes during the restart").doesNotContainKey("+OK");
    assertThat(found).isEqualTo("[:" + TEXTS + "]");
    assertThat(CrowdCluster.metric(node, "memdi_index_failed\\{.*")).isZero();
    try (RawRespClient client = new RawRespClient(node.respPort())) {
      assertThat(client.call("KEYS", "large*")).isEqualTo("[]");
    }
    witness.assertNothingLost(node, false);
  }

  private static String usage(Node node) throws IOException {
    return "%d of %d KiB, with an index of %d"
        .formatted(
            CrowdCluster.dataBytes(node) >> 10,
            CrowdCluster.limitBytes(node) >> 10,
            CrowdCluster.metric(node, "memdi_index_bytes\\{.*") >> 10);
  }

  private static void addTexts(Node node) {
    Random random = new Random(1);
    try (RawRespClient client = new RawRespClient(node.respPort())) {
      assertThat(client.call("FT.CREATE texts PREFIX 1 text: SCHEMA t TEXT".split(" ")))
          .isEqualTo("+OK");
      ManyConnections.call(
          client,
          TEXTS,
          i -> {
            String words =
                random.ints(100, 0, 20_000).mapToObj(word -> "w" + word).collect(joining(" "));
            return List.of("HSET", "text:" + i, "t", words);
          });
    }
  }

  private static CrowdAnswers keepWriting(Node node, AtomicBoolean built) {
    CrowdAnswers answers = new CrowdAnswers();
    int[] attempts = {0};
    Await.that(
        "the index to be built",
        () -> {
          answers.add(set(node, "large" + attempts[0]++));
          return built.get();
        });
    return answers;
  }

  private static String set(Node node, String key) {
    try (RawRespClient client = new RawRespClient(node.respPort())) {
      return client.call("SET", key, LARGE);
    } catch (UncheckedIOException notListening) {
      return "closed";
    }
  }

  private static String search(Node node) {
    try (RawRespClient client = new RawRespClient(node.respPort())) {
      return client.call("FT.SEARCH texts * LIMIT 0 0".split(" "));
    }
  }
}
