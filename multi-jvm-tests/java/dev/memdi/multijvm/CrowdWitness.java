package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Fills a keyspace, writes and probes beside a crowd, and then finds each acknowledged write. */
final class CrowdWitness {
  private static final String FILL = SmallHeaps.randomText(100_000);
  private static final int BATCH = 10;
  private static final Duration BETWEEN_WRITES = Duration.ofMillis(20);
  private static final Duration BETWEEN_PROBES = Duration.ofMillis(500);

  private final String keyspace;
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private final Queue<String> failedProbes = new ConcurrentLinkedQueue<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private volatile boolean stopping;
  private int fillKeys;

  CrowdWitness(String keyspace) {
    this.keyspace = keyspace;
  }

  /** Adds values until the data take that share of the node's limit, or the node is full. */
  void fill(Node node, int percent) throws IOException {
    long missing = CrowdCluster.limitBytes(node) * percent / 100 - CrowdCluster.dataBytes(node);
    long values = percent == 100 ? Long.MAX_VALUE : missing / FILL.length();
    for (boolean full = false; !full && acknowledged.size() < values; fillKeys += BATCH) {
      full = Await.success("the fill to be written", () -> writeFill(node, fillKeys));
    }
  }

  /** Overwrites the fill with that many bytes. The logs grow, and the data hardly do. */
  void rewrite(Node node, long bytes) {
    for (int i = 0; i < bytes / FILL.length(); i += BATCH) {
      int first = i % Math.max(BATCH, fillKeys);
      var _ = Await.success("the fill to be rewritten", () -> writeFill(node, first));
    }
  }

  /** Returns whether the node is full. A node closes its connections while it reaches no leader. */
  private boolean writeFill(Node node, int first) {
    try (RawRespClient client = CrowdCluster.client(node, keyspace)) {
      List<String> errors = writeFill(client, first);
      boolean full = errors.stream().anyMatch(error -> error.startsWith("OOM"));
      assertThat(full || errors.size() < BATCH).as("a write of the fill: %s", errors).isTrue();
      return full;
    }
  }

  /** Returns the errors. */
  private List<String> writeFill(RawRespClient client, int first) {
    List<List<String>> commands =
        IntStream.range(first, first + BATCH)
            .mapToObj(i -> List.of("SET", "fill" + i, FILL))
            .toList();
    List<WireReply> replies = client.pipeline(commands);
    List<String> errors = new ArrayList<>();
    for (int i = 0; i < BATCH; i++) {
      if (replies.get(i).kind() == '+') {
        acknowledged.put(commands.get(i).get(1), FILL);
      } else {
        errors.add(replies.get(i).text());
      }
    }
    return errors;
  }

  /** Starts a writer and health checks for this node. */
  void watch(Node node) {
    writeAt(node);
    threads.execute(() -> probe(node, "/health/live"));
    threads.execute(() -> probe(node, "/metrics"));
  }

  /** Starts only a writer, for a node that will stop. */
  void writeAt(Node node) {
    threads.execute(() -> write(node));
  }

  private void write(Node node) {
    for (int number = 0; !stopping && node.isAlive(); ) {
      try (RawRespClient client = CrowdCluster.client(node, keyspace)) {
        while (!stopping) {
          String key = "witness." + node + "." + number++;
          String reply = client.call("SET", key, key);
          if (reply.equals("+OK")) {
            acknowledged.put(key, key);
          }
          LockSupport.parkNanos(BETWEEN_WRITES.toNanos());
        }
      } catch (UncheckedIOException | AssertionError closedOrRefused) {
        LockSupport.parkNanos(BETWEEN_WRITES.toNanos());
      }
    }
  }

  private void probe(Node node, String target) {
    while (!stopping && node.isAlive()) {
      try {
        CrowdSocket.probe(node, target);
      } catch (IOException e) {
        failedProbes.add("%s of %s: %s".formatted(target, node, e));
      }
      LockSupport.parkNanos(BETWEEN_PROBES.toNanos());
    }
  }

  /** Returns when the writes and probes in flight have ended. */
  void stop() {
    stopping = true;
    threads.close();
  }

  int writes() {
    return acknowledged.size();
  }

  void assertProbesAnswered() {
    assertThat(failedProbes.stream().distinct()).as("failed health checks").isEmpty();
  }

  void assertNothingLost(Node node, boolean leaderless) {
    List<String> keys = List.copyOf(acknowledged.keySet());
    List<String> lost = new ArrayList<>();
    for (int from = 0; from < keys.size(); from += BATCH) {
      List<String> batch = keys.subList(from, Math.min(from + BATCH, keys.size()));
      List<WireReply> replies =
          Await.success("reads to be served", () -> read(node, leaderless, batch));
      IntStream.range(0, batch.size())
          .filter(i -> !replies.get(i).text().equals(acknowledged.get(batch.get(i))))
          .forEach(i -> lost.add(batch.get(i)));
    }
    assertThat(lost).as("lost writes, of %d acknowledged ones", keys.size()).isEmpty();
  }

  /** Has its own connection, since a node closes these while it reaches no leader. */
  private List<WireReply> read(Node node, boolean leaderless, List<String> keys) {
    try (RawRespClient client = CrowdCluster.client(node, keyspace)) {
      if (leaderless) {
        assertThat(client.call("CLIENT", "READ", "quorum")).isEqualTo("+OK");
      }
      List<WireReply> replies =
          client.pipeline(keys.stream().map(key -> List.of("GET", key)).toList());
      assertThat(replies.stream().filter(reply -> reply.kind() == '-')).isEmpty();
      return replies;
    }
  }
}
