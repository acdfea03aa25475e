package dev.memdi.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.KeyValues;
import dev.memdi.Memdi;
import dev.memdi.api.Key;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit Jupiter extension that runs a memdi cluster in the test's JVM. In a static field, the
 * tests of a class share one cluster. In an instance field, each test gets its own.
 *
 * <pre>
 * &#64;RegisterExtension static final MemdiCluster memdi = MemdiCluster.ofNodes(3);
 *
 * &#64;Test
 * void valueSurvivesItsNode() {
 *   memdi.keyValues(0).texts().set("greeting", "hello");
 *   memdi.kill(0);
 *   try (Jedis redis = new Jedis(memdi.redisUri(1))) {
 *     assertEquals("hello", redis.get("greeting"));
 *   }
 * }
 * </pre>
 *
 * <p>The nodes are those of a {@link MemdiTestKit}, with the Redis protocol and HTTP enabled. They
 * are numbered from 0. Tests that run in parallel must not stop, restart or isolate shared nodes.
 */
public final class MemdiCluster
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private final int size;
  private final IntFunction<Config> settings;
  private final Consumer<Memdi> onStart;

  /** Pekko allows one test kit for each actor system. */
  private final Map<Memdi, ActorTestKit> actorTestKits = new ConcurrentHashMap<>();

  private volatile @Nullable Running running;

  /**
   * @param owner the ID of the class or test whose end stops the cluster
   */
  private record Running(MemdiTestKit kit, String owner) {}

  private MemdiCluster(int size, IntFunction<Config> settings, Consumer<Memdi> onStart) {
    this.size = size;
    this.settings = settings;
    this.onStart = onStart;
  }

  /** Returns an extension for a cluster of that many nodes. Three survive the loss of one. */
  public static MemdiCluster ofNodes(int nodes) {
    return new MemdiCluster(nodes, _ -> ConfigFactory.empty(), _ -> {});
  }

  /** Returns a copy with more settings in HOCON, such as {@code memdi.cluster.shards = 1}. */
  public MemdiCluster withSettings(String hocon) {
    return withSettings(ConfigFactory.parseString(hocon));
  }

  /**
   * Returns a copy with more settings, which override earlier ones and {@code application.conf}.
   */
  public MemdiCluster withSettings(Config more) {
    return withSettings(_ -> more);
  }

  /** Returns a copy with more settings for each node, such as its zone or its roles. */
  public MemdiCluster withSettings(IntFunction<Config> more) {
    return new MemdiCluster(
        size,
        node -> Sandbox.withoutInherited(more.apply(node)).withFallback(settings.apply(node)),
        onStart);
  }

  /** Returns a copy whose nodes keep their data in temporary directories, across restarts. */
  public MemdiCluster withDataOnDisk() {
    return withSettings("memdi.cluster.durability = sync");
  }

  /**
   * Returns a copy that also calls {@code hook} with each node that has started or restarted, when
   * it is ready. Start the application's actors there, in {@link Memdi#system}.
   */
  public MemdiCluster onStart(Consumer<Memdi> hook) {
    return new MemdiCluster(size, settings, onStart.andThen(hook));
  }

  public int size() {
    return size;
  }

  /** Returns a node, which must be running. A restart replaces it. */
  public Memdi node(int index) {
    return kit().node(index);
  }

  /** Returns the store of a node, for its default keyspace. A restart replaces it. */
  public KeyValues keyValues(int index) {
    return kit().keyValues(index);
  }

  /** Returns a node's address for Redis clients. It stays the same after a restart. */
  public URI redisUri(int index) {
    return kit().redisUri(index);
  }

  /** Returns a node's address for HTTP clients. It stays the same after a restart. */
  public URI httpUri(int index) {
    return kit().httpUri(index);
  }

  /**
   * Returns Pekko's test kit for the actor system of a node. It ends with the node, so do not shut
   * it down. Only this method needs the dependency {@code pekko-actor-testkit-typed}.
   */
  public ActorTestKit actorTestKit(int index) {
    return actorTestKits.computeIfAbsent(node(index), node -> ActorTestKit.create(node.system()));
  }

  /** Returns the node that leads the shard of a key: see {@link MemdiTestKit#leaderOf}. */
  public int leaderOf(String key) {
    return kit().leaderOf(Key.utf8(key));
  }

  /** Stops a node gracefully: see {@link MemdiTestKit#stop}. */
  public void stop(int index) {
    kit().stop(index);
  }

  /** Ends a node as in a crash: see {@link MemdiTestKit#kill}. */
  public void kill(int index) {
    kit().kill(index);
  }

  /** Restarts a node that has ended: see {@link MemdiTestKit#restart}. */
  public void restart(int index) {
    kit().restart(index);
  }

  /** Kills and restarts the whole cluster: see {@link MemdiTestKit#restartAll}. */
  public void restartAll() {
    kit().restartAll();
  }

  /** Cuts a node off from all others: see {@link MemdiTestKit#isolate}. */
  public void isolate(int index) {
    kit().isolate(index);
  }

  /** Ends the isolation of all nodes: see {@link MemdiTestKit#heal}. */
  public void heal() {
    kit().heal();
  }

  private MemdiTestKit kit() {
    Running now = running;
    if (now == null) {
      throw new IllegalStateException(
          "the cluster is not running: annotate its field with @RegisterExtension, and use it in"
              + " tests and their lifecycle methods; @BeforeAll needs a static field");
    }
    return now.kit();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    startFor(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    startFor(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    stopFor(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    stopFor(context);
  }

  /** The outermost context owns the cluster, so nested classes share that of a static field. */
  private synchronized void startFor(ExtensionContext context) {
    if (running == null) {
      MemdiTestKit kit = new MemdiTestKit(settings, /* fullyEquipped= */ true, onStart);
      running = new Running(kit, context.getUniqueId()); // first, since hooks may use it
      kit.startNodes(size);
    }
  }

  private synchronized void stopFor(ExtensionContext context) {
    Running now = running;
    if (now != null && now.owner().equals(context.getUniqueId())) {
      running = null;
      actorTestKits.clear();
      now.kit().close();
    }
  }
}
