package dev.memdi.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.Memdi;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.api.resharding.ShardGeneration;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A memdi cluster in this JVM, for tests with any framework. With JUnit, use {@link MemdiCluster}.
 * The nodes are real: actor systems that connect over loopback, on free ports.
 *
 * <pre>{@code
 * try (MemdiTestKit cluster = MemdiTestKit.start(3)) {
 *   cluster.keyValues(0).set(key, value).toCompletableFuture().join();
 *   cluster.kill(0);
 *   cluster.keyValues(1).get(key).toCompletableFuture().join();
 * }
 * }</pre>
 *
 * <p>The nodes read {@code application.conf}, but ignore its directories, ports and seeds. Their
 * temporary directories are deleted by {@link #close}.
 *
 * <p>Nodes are numbered from 0. Not thread-safe.
 */
public final class MemdiTestKit implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration ROUND = Duration.ofSeconds(1);
  private static final int USUAL_REPLICAS = 3;

  private final IntFunction<Config> settings;
  private final boolean fullyEquipped;
  private final Consumer<Memdi> onStart;
  private final List<TestNode> nodes = new ArrayList<>();
  private final Set<Protocol> requested = EnumSet.noneOf(Protocol.class);

  /**
   * @param fullyEquipped see {@link Sandbox#configure}
   * @param onStart runs each time that a node has become ready
   */
  MemdiTestKit(IntFunction<Config> settings, boolean fullyEquipped, Consumer<Memdi> onStart) {
    this.settings = settings;
    this.fullyEquipped = fullyEquipped;
    this.onStart = onStart;
  }

  /**
   * Starts a cluster of {@code nodes} nodes, and returns when all are ready and have the catalog.
   * Fails if a node stops, or if no node makes progress for a minute.
   */
  public static MemdiTestKit start(int nodes) {
    return start(nodes, ConfigFactory.empty());
  }

  /**
   * Starts a cluster with other settings on every node, such as {@code memdi.cluster.shards = 1}.
   * The test kit itself sets names, addresses and seeds. Directories and client ports in {@code
   * settings} are used as given.
   */
  public static MemdiTestKit start(int nodes, Config settings) {
    return start(nodes, _ -> settings);
  }

  /**
   * Starts a cluster with different settings for each node, such as the port of HTTP. An enabled
   * client port with its own number opens whenever its node starts.
   */
  public static MemdiTestKit start(int nodes, IntFunction<Config> settings) {
    MemdiTestKit kit = new MemdiTestKit(settings, /* fullyEquipped= */ false, _ -> {});
    kit.startNodes(nodes);
    return kit;
  }

  /** The first start. A failure leaves nothing running. */
  void startNodes(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("a cluster has at least one node: " + count);
    }
    QuietLogs.unlessConfigured();
    try {
      for (int i = 0; i < count; i++) {
        nodes.add(new TestNode("node-" + i));
      }
      launch(nodes);
    } catch (Throwable e) { // also a failed assertion in onStart, and Pekko's checked exceptions
      close();
      throw e;
    }
  }

  public int size() {
    return nodes.size();
  }

  /** Returns a node, which must be running. */
  public Memdi node(int index) {
    return nodes.get(index).memdi();
  }

  /** Returns the store of a node, for its default keyspace. */
  public KeyValues keyValues(int index) {
    return node(index).keyValues();
  }

  /**
   * Returns a node's address for Redis clients, such as {@code redis://127.0.0.1:12345}. The first
   * call opens the port on all nodes. It reopens with the same number after a restart.
   *
   * @throws IllegalStateException unless {@code memdi.node.resp.enabled} is on
   */
  public URI redisUri(int index) {
    return uri(index, Protocol.RESP, "redis");
  }

  /**
   * Returns a node's address for HTTP clients, in the same way as {@link #redisUri}.
   *
   * @throws IllegalStateException unless the kit's settings enable HTTP or set its port
   */
  public URI httpUri(int index) {
    return uri(index, Protocol.HTTP, "http");
  }

  /** All nodes open the port, because clients discover the other nodes through the first. */
  private synchronized URI uri(int index, Protocol protocol, String scheme) {
    requested.add(protocol);
    runningNodes().forEach(node -> node.serve(protocol));
    return nodes.get(index).uri(protocol, scheme);
  }

  /**
   * Returns the node that leads the shard of {@code key}. Waits while there is no leader, or while
   * the leader is isolated from the other running nodes.
   */
  public int leaderOf(Key key) {
    List<TestNode> connected = runningNodes().stream().filter(node -> !node.isIsolated()).toList();
    List<TestNode> candidates = connected.isEmpty() ? runningNodes() : connected;
    Memdi any = candidates.getFirst().memdi();

    long begun = System.nanoTime();
    while (System.nanoTime() - begun < TIMEOUT.toNanos()) {
      ShardGeneration serving = ShardGeneration.of(any.routers().byDefault().keyspace());
      int number = serving.first() + serving.shardOf(key);
      Optional<String> leader =
          await(any.clusterAdministration().cluster()).shards().stream()
              .filter(shard -> shard.shard() == number)
              .findFirst()
              .flatMap(Status.Shard::leader)
              .map(NodeId::name);
      for (TestNode node : candidates) {
        if (leader.equals(Optional.of(node.name))) {
          return nodes.indexOf(node);
        }
      }
    }
    throw new IllegalStateException("the shard of " + key + " has no leader after " + TIMEOUT);
  }

  /** Stops a node as planned: it transfers its leaderships and leaves the cluster first. */
  public void stop(int index) {
    ActorSystem<?> system = node(index).system();
    await(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));
    await(system.getWhenTerminated());
    nodes.get(index).end();
  }

  /** Ends a node without notice to the others, as if its process had been killed. */
  public void kill(int index) {
    nodes.get(index).end();
  }

  /**
   * Restarts a node that has ended, with its old name and ports, and its data on disk. Waits until
   * it is ready, for which it needs a majority.
   */
  public void restart(int index) {
    TestNode node = nodes.get(index);
    if (node.isRunning()) {
      throw new IllegalStateException(node.name + " runs: stop or kill it before a restart");
    }
    launch(List.of(node));
  }

  /** Kills the running nodes, and then restarts all nodes together, as after a power failure. */
  public void restartAll() {
    killAll();
    launch(nodes);
  }

  /**
   * Cuts a node off from all others, until {@link #heal} or its restart. Messages are dropped in
   * both directions, also those of the application's actors. Clients still reach the node.
   */
  public void isolate(int index) {
    nodes.get(index).setIsolated(true, nodes);
  }

  /** Ends the isolation of all nodes. Does not wait until they have caught up. */
  public void heal() {
    runningNodes().stream()
        .filter(TestNode::isIsolated)
        .forEach(node -> node.setIsolated(false, nodes));
  }

  /** Ends all nodes, as {@link #kill} does, and deletes their temporary directories. */
  @Override
  public void close() {
    try {
      killAll();
    } finally {
      nodes.forEach(node -> node.sandbox.close());
    }
  }

  private void killAll() {
    List<TestNode> running = runningNodes();
    running.forEach(node -> node.memdi().system().terminate()); // side by side
    running.forEach(TestNode::end);
  }

  private List<TestNode> runningNodes() {
    return nodes.stream().filter(TestNode::isRunning).toList();
  }

  private void launch(List<TestNode> starting) {
    for (TestNode node : starting) {
      node.launch(settingsOf(node), runningNodes(), fullyEquipped);
    }
    awaitReady(starting);
    for (TestNode node : starting) {
      for (Protocol protocol : Protocol.values()) {
        if (requested.contains(protocol) || hasOwnPort(node, protocol)) {
          node.serve(protocol);
        }
      }
    }
    starting.forEach(node -> onStart.accept(node.memdi()));
  }

  private Config settingsOf(TestNode node) {
    int expect = Math.min(nodes.size(), USUAL_REPLICAS);
    return settings
        .apply(nodes.indexOf(node))
        .withFallback(ConfigFactory.parseString("memdi.cluster.expect = " + expect))
        .withFallback(ConfigFactory.parseResources(MemdiTestKit.class, "testkit.conf"));
  }

  /** If several nodes were given the same port, the test chooses the node that opens it. */
  private boolean hasOwnPort(TestNode node, Protocol protocol) {
    OptionalInt port = node.explicitPort(protocol);
    return port.isPresent()
        && nodes.stream().filter(other -> other.explicitPort(protocol).equals(port)).count() == 1;
  }

  /** Waits for as long as any node makes progress. */
  private void awaitReady(List<TestNode> starting) {
    StartProgress progress = new StartProgress(TIMEOUT, ROUND);
    Map<String, String> readiness = new ConcurrentSkipListMap<>();
    CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    AtomicInteger missing = new AtomicInteger(starting.size());
    for (TestNode node : starting) {
      readiness.put(node.name, "does not answer");
      var _ =
          node.memdi()
              .whenReady()
              .whenComplete((_, failure) -> {
                if (failure != null) {
                  outcome.completeExceptionally(
                      new IllegalStateException(
                          node.name + " stopped before it was ready: see its log", failure));
                } else if (missing.decrementAndGet() == 0) {
                  outcome.complete(true);
                }
              });
    }
    while (!isReadyWithinRound(outcome)) {
      runningNodes().forEach(node -> observe(node, progress, readiness));
      if (progress.endRound()) {
        throw new IllegalStateException(
            "the nodes are not ready, and have made no progress for %d s: %s"
                .formatted(TIMEOUT.toSeconds(), readiness));
      }
    }
  }

  private static boolean isReadyWithinRound(CompletableFuture<Boolean> outcome) {
    try {
      return outcome
          .copy()
          .completeOnTimeout(false, ROUND.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IllegalStateException stopped ? stopped : e;
    }
  }

  private static void observe(
      TestNode node, StartProgress progress, Map<String, String> readiness) {
    var _ =
        node.memdi()
            .clusterAdministration()
            .cluster()
            .thenAccept(
                cluster -> cluster.nodes().forEach(it -> progress.note(node.name, it.address())));
    var _ =
        node.memdi()
            .clusterAdministration()
            .node()
            .thenAccept(status -> {
              readiness.put(node.name, status.readiness());
              progress.note(status);
            });
  }

  static <T> T await(CompletionStage<T> stage) {
    return stage
        .toCompletableFuture()
        .copy()
        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
  }
}
