package dev.memdi.multijvm;

import static java.util.stream.Collectors.toSet;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.api.Ack;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.ReplicaIdentity;
import dev.memdi.testing.Await;
import dev.memdi.testing.EventLoopChoice;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Node processes for the tests of one class. A test finds all of them up and voters of every shard:
 * those that the test before it left or, if it failed, new ones. After each test, the {@link
 * HealthInvariant} must hold. Register it in a static field.
 */
final class RealCluster
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private static final List<String> FIRST_NODES = List.of("a", "b", "c");

  /** A poll has up to three requests for each node, which take CPU time from starting nodes. */
  private static final Duration BETWEEN_POLLS = Duration.ofMillis(100);

  private final Map<String, String> settings = new TreeMap<>();
  private final List<String> jvmOptions = new ArrayList<>();
  private final Wiring wiring;
  private final int shards;
  private final List<Node> nodes = new ArrayList<>();
  private Path folder = Path.of("");
  private Path logs = Path.of("");
  private int clusters;
  private boolean failed;
  private Duration requestTimeout = Duration.ofSeconds(5);
  private String mainClass = "dev.memdi.Main";
  private Optional<String> triggerProperty = Optional.empty();
  private Optional<Disks> disks = Optional.empty();
  private Optional<SSLContext> tls = Optional.empty();
  private Consumer<Node> preparation = _ -> {};

  private RealCluster(Wiring wiring, int shards) {
    this.wiring = wiring;
    this.shards = shards;
    with("memdi.cluster.shards", shards);
    // A stall of the machine should move no leader. A closed connection still does so at once.
    // The longest wait stays below the timeout of requests, since it also limits a transfer.
    with("memdi.raft.suspect-after.min", "3s");
    with("memdi.raft.suspect-after.max", "3500ms");
  }

  /** Three nodes that reach each other directly. */
  static RealCluster direct(int shards) {
    return new RealCluster(new DirectWiring(), shards);
  }

  /** Three nodes that reach each other through {@code wiring}. */
  static RealCluster through(Wiring wiring, int shards) {
    return new RealCluster(wiring, shards);
  }

  /** Adds a setting for every node. */
  RealCluster with(String key, Object value) {
    settings.put(key, value.toString());
    return this;
  }

  /** Adds options for the JVM of every node. They override the usual ones. */
  RealCluster withJvmOptions(String... options) {
    jvmOptions.addAll(List.of(options));
    return this;
  }

  /**
   * Lets nodes suspect a silent leader as soon as they do by default. After a restart of all nodes,
   * the first election waits for this time too.
   */
  RealCluster noticingSilence() {
    settings.keySet().removeIf(key -> key.startsWith("memdi.raft.suspect-after"));
    return this;
  }

  /** Lets the membership report a silent node as unreachable after 3 seconds, not 15. */
  RealCluster noticingSplits() {
    return noticingSilence()
        .with("pekko.cluster.failure-detector.heartbeat-interval", "500ms")
        .with("pekko.cluster.failure-detector.acceptable-heartbeat-pause", "2s")
        .with("pekko.cluster.unreachable-nodes-reaper-interval", "500ms");
  }

  /**
   * For tests that demand no failed request: elections and {@link HttpClients} outwait the stalls
   * of a busy machine. After a restart of all nodes, the first election waits as long.
   */
  RealCluster outwaitingStalls() {
    requestTimeout = Duration.ofSeconds(25);
    with("memdi.requests.timeout", "25s"); // also limits the wait of a starting node for its users
    return with("memdi.raft.suspect-after.min", "10s").with("memdi.raft.suspect-after.max", "11s");
  }

  /** Returns the timeout of the requests of {@link HttpClients}. */
  Duration requestTimeout() {
    return requestTimeout;
  }

  /** Lets the balancer use a new node, and miss a silent one, after 6 seconds, not 30. */
  RealCluster balancingSoon() {
    return with("memdi.placement.report-interval", "2s");
  }

  /** Uses nodes that are configured for TLS, and clients with this context. */
  RealCluster withTls(SSLContext clients) {
    tls = Optional.of(clients);
    return this;
  }

  /** Lets {@code each} change every node before its first start. */
  RealCluster preparing(Consumer<Node> each) {
    preparation = each;
    return this;
  }

  /** For clients of these nodes. */
  HttpClient.Builder httpClient() {
    HttpClient.Builder client = HttpClient.newBuilder();
    return tls.map(client::sslContext).orElse(client);
  }

  /**
   * Keeps the nodes' logs on these disks. Segments and snapshot intervals are so small that a test
   * sees many of them.
   */
  RealCluster on(Disks where) {
    return withDefaultsOn(where)
        .with("memdi-journal.segment-bytes", "64KiB")
        .with("memdi-snapshot-store.keep-free", "16KiB")
        .with("memdi.raft.snapshot.log-bytes", "64KiB")
        .with("memdi.raft.snapshot.log-entries", 250);
  }

  /** Keeps the nodes' logs on these disks, with segments and snapshots of the default sizes. */
  RealCluster withDefaultsOn(Disks where) {
    disks = Optional.of(where);
    return this;
  }

  /** Keeps the default keyspace in RocksDB. Its replicas flush often. */
  RealCluster inRocksDb() {
    return with("memdi.keyspaces", RocksStores.KEYSPACES)
        .with("memdi.raft.snapshot.log-entries", RocksStores.ENTRIES_PER_FLUSH);
  }

  /** Lets the nodes acknowledge a write before it is on disk ({@code async}). */
  RealCluster lagging() {
    return with("memdi.cluster.durability", "async");
  }

  /**
   * Runs the nodes with another main class, which waits for a {@linkplain #trigger trigger}.
   *
   * @param property the system property that names a node's trigger file
   */
  RealCluster running(Class<?> other, String property) {
    mainClass = other.getName();
    triggerProperty = Optional.of(property);
    return this;
  }

  /** Activates the special behaviour of a node that runs another main class. */
  void trigger(Node node) throws IOException {
    Files.createFile(triggerFile(node.name()));
  }

  /** Removes the trigger, so the node behaves normally again. */
  void removeTrigger(Node node) throws IOException {
    Files.delete(triggerFile(node.name()));
  }

  private Path triggerFile(String node) {
    return logs.resolve(node + ".trigger").toAbsolutePath();
  }

  @Override
  public void beforeAll(ExtensionContext tests) throws Exception {
    String name = tests.getRequiredTestClass().getSimpleName();
    settings.putIfAbsent(EventLoopChoice.SETTING, Integer.toString(EventLoopChoice.of(name)));
    folder = Path.of("target", "multi-jvm", name);
    delete(folder);
  }

  @Override
  public void beforeEach(ExtensionContext test) throws Exception {
    if (nodes.isEmpty()) {
      clusters++;
      logs = Files.createDirectories(folder.resolve("cluster-" + clusters));
      wiring.open(FIRST_NODES, logs);
      if (disks.isPresent()) {
        disks.get().open(FIRST_NODES, logs);
      }
      FIRST_NODES.forEach(this::add);
      Node.startAtOnce(nodes);
    }
    awaitWhole();
  }

  @Override
  public void afterEach(ExtensionContext test) throws Exception {
    boolean passed = false;
    try {
      if (test.getExecutionException().isEmpty()) {
        nodes.stream()
            .filter(node -> node.isAlive() && !node.isStopped())
            .findFirst()
            .ifPresent(HealthInvariant::checkIfWell);
        passed = true;
      }
    } finally {
      if (!passed) {
        failed = true;
        stop();
      }
    }
  }

  @Override
  public void afterAll(ExtensionContext test) throws Exception {
    stop();
    if (!failed) {
      delete(folder);
    }
  }

  private void stop() throws IOException, InterruptedException {
    nodes.forEach(Node::kill);
    nodes.clear();
    wiring.close();
    if (disks.isPresent()) {
      disks.get().close();
    }
  }

  private static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> all = Files.walk(folder)) {
        for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  /** A further node, which is not started yet. */
  Node add(String name) {
    List<String> seeds = FIRST_NODES.stream().map(wiring::address).toList();
    Map<String, String> all = new TreeMap<>(settings);
    all.putAll(wiring.settings());
    List<String> options = new ArrayList<>(wiring.jvmOptions(name));
    options.addAll(jvmOptions);
    triggerProperty.ifPresent(
        property -> options.add("-D%s=%s".formatted(property, triggerFile(name))));
    Node node = new Node(name, wiring.address(name), seeds, all, mainClass, options, logs);
    disks.ifPresent(disk -> node.keepIn(disk.of(name)));
    tls.ifPresent(node::useTls);
    preparation.accept(node);
    nodes.add(node);
    return node;
  }

  /** Kills these nodes at once, starts them again, and returns when the cluster is whole. */
  void killAndStart(List<Node> some) throws IOException {
    Node.killAtOnce(some);
    Node.startAtOnce(some);
    awaitWhole();
  }

  /** Returns the replicas of all shards with their incarnations, as {@code witness} sees them. */
  List<String> members(Node witness) throws IOException, InterruptedException {
    List<String> members = new ArrayList<>();
    for (JsonNode shard : witness.cluster().path("shards")) {
      for (JsonNode replica : shard.path("replicas")) {
        members.add(
            "%s: %s/%s"
                .formatted(
                    shard.path("shard"),
                    replica.path("node").asText(),
                    replica.path("incarnation").asText()));
      }
    }
    members.sort(String::compareTo);
    return members;
  }

  void forget(Node node) {
    nodes.remove(node);
  }

  /** Returns the ack with which a write survives the faults of these tests. */
  Ack ack() {
    boolean onDisk = disks.isPresent() && !settings.containsKey("memdi.cluster.durability");
    return onDisk ? Ack.DISK : Ack.QUORUM;
  }

  int shards() {
    return shards;
  }

  /** Returns the directory with the logs that are kept if a test fails. */
  Path logs() {
    return logs;
  }

  List<Node> nodes() {
    return List.copyOf(nodes);
  }

  List<Node> without(Node node) {
    return nodes.stream().filter(n -> n != node).toList();
  }

  /** Whether a node takes itself for the leader of a shard. */
  boolean leads(Node node, int shard) throws IOException, InterruptedException {
    JsonNode replica = node.status().path("shards").path(shard);
    return replica.path("role").asText().equals("leader");
  }

  /** The one of {@code witnesses} that leads a shard, as soon as one does. */
  Node awaitLeader(int shard, List<Node> witnesses) {
    Node[] found = new Node[1];
    Await.until(
        "a leader of shard " + shard + " among " + witnesses,
        () -> {
          for (Node witness : witnesses) {
            if (leads(witness, shard)) {
              found[0] = witness;
              return Optional.empty();
            }
          }
          return Optional.of("none of them leads it");
        });
    return found[0];
  }

  /**
   * Waits until all nodes are ready and are voters of every shard. Without disks, the voters must
   * belong to the current processes.
   */
  void awaitWhole() {
    AtomicBoolean first = new AtomicBoolean(true);
    Await.until(
        "a whole cluster of " + nodes,
        () -> {
          if (!first.getAndSet(false)) {
            LockSupport.parkNanos(BETWEEN_POLLS.toNanos());
          }
          return missing();
        });
  }

  private Optional<String> missing() throws Exception {
    Map<String, NodeId> processes = new TreeMap<>();
    for (Node node : nodes) {
      if (!node.isAlive()) {
        throw new AssertionError(node + " has ended; see " + logs);
      }
      HttpResponse<String> readiness = node.send("GET", "/health/ready");
      if (readiness.statusCode() != 200) {
        return Optional.of(node + " is not ready: " + readiness.body());
      }
    }
    for (Node node : nodes) {
      processes.put(node.name(), identity(node.name(), node.status()));
    }
    for (Node node : nodes) {
      JsonNode cluster = node.cluster();
      for (JsonNode shard : cluster.path("shards")) {
        JsonNode replicas = shard.path("replicas");
        Set<String> voters =
            replicas.valueStream().map(replica -> voter(replica, processes)).collect(toSet());
        if (!voters.equals(processes.keySet())
            || replicas.size() != nodes.size()
            || shard.path("leader").isNull()) {
          return Optional.of(
              "%s sees %s, expected %s; its view: %s"
                  .formatted(node, shard, processes.values(), cluster.path("nodes")));
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the voter's node. A replica counts only if the node's current process created it. */
  private String voter(JsonNode replica, Map<String, NodeId> processes) {
    String name = replica.path("node").asText();
    NodeId identity = identity(name, replica);
    boolean counts =
        disks.isPresent()
            || processes.containsKey(name) && ReplicaIdentity.isOf(processes.get(name), identity);
    return replica.path("voter").asBoolean() && counts ? name : "no voter: " + identity;
  }

  private static NodeId identity(String name, JsonNode node) {
    return new NodeId(name, Long.parseUnsignedLong(node.path("incarnation").asText(), 16));
  }
}
