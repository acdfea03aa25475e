package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.Ports;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.testing.Await;
import dev.memdi.testing.EventLoopChoice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The node processes that serve crowds, and the checks of their health and memory. */
final class CrowdCluster {
  /** The children of a node's memory account that hold nothing when no client is connected. */
  private static final List<String> TRANSIENT_CHILDREN =
      List.of(
          "requests",
          "replies",
          "replication",
          "snapshots",
          "searches",
          "pipelines",
          "conditions",
          "scripts",
          "tracking",
          "anonymous");

  /** Only ends a wait that would never end. */
  private static final Duration UNTIL_RESHARDED = Duration.ofMinutes(10);

  private static final Duration BETWEEN_POLLS = Duration.ofMillis(200);

  static final int LOOPS = EventLoopChoice.of("CrowdsIT");

  /**
   * The kind of a cluster.
   *
   * @param patient whether timeouts outwait a busy machine, for tests that demand no failed request
   */
  record Shape(int nodes, int heapMib, boolean patient) {}

  final Shape shape;
  final List<Node> nodes = new ArrayList<>();
  private final Map<Node, Integer> grpcPorts = new HashMap<>();
  private final Path folder;
  private int keyspaces;

  CrowdCluster(Shape shape) throws IOException {
    this.shape = shape;
    Path parent = Files.createDirectories(Path.of("target", "multi-jvm", "CrowdsIT"));
    folder = Files.createTempDirectory(parent, "cluster-").toAbsolutePath();
    List<String> jvm = new ArrayList<>(List.of("-XX:-UseSerialGC", "-XX:+UseG1GC"));
    jvm.add("-Xmx" + shape.heapMib() + "m");
    if (Boolean.getBoolean("crowd.dump")) {
      jvm.addAll(List.of("-XX:+HeapDumpOnOutOfMemoryError", "-XX:HeapDumpPath=" + folder));
    }
    List<String> seeds =
        IntStream.range(0, shape.nodes()).mapToObj(_ -> "127.0.0.1:" + Ports.free()).toList();
    for (int i = 0; i < shape.nodes(); i++) {
      Node node = new Node("n" + i, seeds.get(i), seeds, settings(), "dev.memdi.Main", jvm, folder);
      node.serveResp();
      node.keepIn(folder.resolve("data" + i));
      grpcPorts.put(node, Ports.free());
      node.set("memdi.node.grpc.port", grpcPorts.get(node));
      nodes.add(node);
    }
  }

  private Map<String, String> settings() {
    Map<String, String> settings = new TreeMap<>();
    settings.put("memdi.cluster.expect", Integer.toString(Math.min(3, shape.nodes())));
    settings.put("memdi.node.grpc.enabled", "on");
    settings.put(EventLoopChoice.SETTING, Integer.toString(LOOPS));
    if (shape.patient()) {
      settings.put("memdi.requests.timeout", "60s");
      settings.put("pekko.http.server.idle-timeout", "10m");
    }
    if (shape.patient() && shape.nodes() > 1) {
      settings.put("memdi.raft.suspect-after.min", "10s");
      settings.put("memdi.raft.suspect-after.max", "11s");
    }
    return settings;
  }

  void start() throws IOException {
    Node.startAtOnce(nodes);
    awaitOnEachNode("be ready", node -> CrowdSocket.probe(node, "/health/ready"));
  }

  /** Kills the nodes, and deletes their data. Logs and heap dumps stay after a failure. */
  void stop(boolean failed) throws IOException {
    if (failed && Boolean.getBoolean("crowd.dump")) {
      nodes.stream().filter(Node::isAlive).forEach(this::dumpHeap);
    }
    Node.killAtOnce(nodes);
    for (Path root : failed ? nodes.stream().map(Node::data).toList() : List.of(folder)) {
      try (Stream<Path> all = Files.exists(root) ? Files.walk(root) : Stream.empty()) {
        for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  private void dumpHeap(Node node) {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String file = folder.resolve(node.name() + ".hprof").toString();
    try {
      var _ =
          new ProcessBuilder(jcmd, Long.toString(node.pid()), "GC.heap_dump", file)
              .start()
              .onExit()
              .join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path folder() {
    return folder;
  }

  int grpcPort(Node node) {
    return grpcPorts.get(node);
  }

  /** Returns the name of a new keyspace, when each node serves it. */
  String createKeyspace(Crowd.Layout layout) {
    String name = "crowd" + ++keyspaces;
    operate(("keyspace create " + name + " " + layout.options).split(" "));
    awaitServing(name);
    return name;
  }

  /** Returns when the nodes have freed the keyspace's memory. */
  void dropKeyspace(String name) {
    operate("keyspace", "drop", name, "--yes");
    awaitOnEachNode(
        "free " + name,
        node -> assertThat(dataBytes(node) + loanBytes(node)).isLessThan(limitBytes(node) / 50));
  }

  /**
   * Starts a copy into four shards, and returns its status when it has come that far, or failed.
   */
  JsonNode reshard(String keyspace, Predicate<JsonNode> reached) {
    operate("keyspace", "reshard", keyspace, "--shards", "4");
    return Await.success(
        "the copy of " + keyspace,
        () -> {
          JsonNode status = reshardingOf(keyspace);
          assertThat(reached.test(status) || status.path("failures").asInt() > 0)
              .as("%s", status)
              .isTrue();
          return status;
        });
  }

  /** Returns the status when four shards serve the keyspace, after any number of attempts. */
  JsonNode finishResharding(String keyspace) throws IOException, InterruptedException {
    long end = System.nanoTime() + UNTIL_RESHARDED.toNanos();
    JsonNode status = reshard(keyspace, _ -> true);
    while (status.path("shards").asInt() != 4) {
      assertAlive();
      assertThat(end - System.nanoTime()).as("the resharding ends: %s", status).isPositive();
      Thread.sleep(BETWEEN_POLLS);
      status = Await.success("the status of " + keyspace, () -> reshardingOf(keyspace));
    }
    return status;
  }

  private JsonNode reshardingOf(String keyspace) throws IOException, InterruptedException {
    return nodes
        .getFirst()
        .json("/cluster/reshardings")
        .path("keyspaces")
        .valueStream()
        .filter(it -> it.path("keyspace").asText().equals(keyspace))
        .findFirst()
        .orElseThrow();
  }

  private void operate(String... arguments) {
    Commands.Said said = Commands.memdi(nodes.getFirst(), arguments);
    assertThat(said.exitCode()).as("%s: %s", List.of(arguments), said).isZero();
  }

  static RawRespClient client(Node node, String keyspace) {
    RawRespClient client = new RawRespClient(node.respPort());
    try {
      assertThat(client.call("CLIENT", "KEYSPACE", keyspace)).isEqualTo("+OK");
      return client;
    } catch (RuntimeException | AssertionError e) {
      client.close();
      throw e;
    }
  }

  /** Waits until each node is ready, and has written to each shard. A full node can delete. */
  void awaitServing(String keyspace) {
    awaitOnEachNode(
        "serve " + keyspace,
        node -> {
          CrowdSocket.probe(node, "/health/ready");
          try (RawRespClient client = client(node, keyspace)) {
            for (int i = 0; i < 32; i++) {
              assertThat(client.call("DEL", "absent" + i)).isEqualTo(":0");
            }
          }
        });
  }

  /** Checks that the nodes live without their heap guards, and hold nothing for past clients. */
  void assertRecovered() throws IOException {
    assertAlive();
    for (Node node : nodes) {
      assertThat(metric(node, "memdi_heap_guard_disconnects_total"))
          .as("connections that the heap guard of %s has closed", node)
          .isZero();
    }
    for (Node node : nodes) {
      awaitQueuedRequests(node);
    }
    awaitOnEachNode(
        "release the memory of its clients",
        node -> {
          String metrics = CrowdSocket.probe(node, "/metrics");
          for (String child : TRANSIENT_CHILDREN) {
            String series = "memdi_account_used_bytes\\{.*child=\"" + child + "\".*";
            assertThat(metrics).containsPattern(series);
            assertThat(sum(metrics, series)).as("bytes of %s", child).isZero();
          }
        });
  }

  /** Requests of clients that have left still run, and large ones take turns. */
  private void awaitQueuedRequests(Node node) throws IOException {
    String series =
        "(memdi_account_used_bytes\\{.*child=\"requests\"|memdi_client_memory_waiting_reads).*";
    for (long left = metric(node, series); left > 0; left = metric(node, series)) {
      long before = left;
      Await.success(
          node + " to finish a request",
          () -> assertThat(node.isAlive() ? metric(node, series) : 0).isLessThan(before));
      assertAlive();
    }
  }

  void assertAlive() throws IOException {
    List<String> faults = new ArrayList<>();
    for (Node node : nodes) {
      if (!node.isAlive() && !node.isStopped()) {
        faults.add(node + " has ended with exit code " + node.exitCode());
      }
      node.said()
          .lines()
          .filter(line -> line.matches(".*(OutOfMemoryError|StackOverflowError| ERROR ).*"))
          .findFirst()
          .ifPresent(line -> faults.add("%s has logged: %.300s".formatted(node, line)));
    }
    if (!faults.isEmpty()) {
      throw new AssertionError(String.join("; ", faults));
    }
  }

  /** A check of one node, which throws an exception or fails an assertion. */
  interface Check {
    void of(Node node) throws Exception;
  }

  /** Waits until each node passes the check, but not for a node that has ended. */
  void awaitOnEachNode(String what, Check check) {
    for (Node node : nodes) {
      Await.success(
          node + " to " + what,
          () -> {
            if (nodes.stream().allMatch(Node::isAlive)) {
              check.of(node);
            }
            return node;
          });
    }
    assertThat(nodes).as("nodes that should %s live", what).allMatch(Node::isAlive);
  }

  static long limitBytes(Node node) throws IOException {
    return metric(node, "memdi_memory_limit_bytes");
  }

  static long dataBytes(Node node) throws IOException {
    return metric(node, "memdi_memory_used_bytes");
  }

  static long loanBytes(Node node) throws IOException {
    return metric(node, "memdi_account_used_bytes\\{.*child=\"resharding\".*");
  }

  /** Returns the sum of the series whose names and labels match the pattern. */
  static long metric(Node node, String series) throws IOException {
    return sum(CrowdSocket.probe(node, "/metrics"), series);
  }

  private static long sum(String metrics, String series) {
    return metrics
        .lines()
        .filter(line -> line.startsWith("memdi_") && line.matches("(" + series + ") \\S+"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }
}
