package dev.memdi;

import com.typesafe.config.Config;
import dev.memdi.cli.local.TrainingLoad;
import dev.memdi.cli.server.NodeOptions;
import dev.memdi.config.NodeSettings;
import dev.memdi.node.NodeStart;
import dev.memdi.node.ScratchNode;
import dev.memdi.node.startup.HostLoad;
import dev.memdi.node.startup.WarmUpPace;
import dev.memdi.replay.ScratchDirectory;
import dev.memdi.routing.Latencies;
import dev.memdi.statistics.NodeStatistics;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the JVM compile the code of a primary while a server runs. It sends a {@link TrainingLoad}
 * to a {@link ScratchNode} in short slices, whenever the {@link WarmUpPace} allows one.
 */
final class BackgroundWarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundWarmUp.class);
  private static final long MIN_HEAP_BYTES = 400L << 20;
  private static final Duration SLICE = Duration.ofMillis(50);
  private static final Duration LONG_PAUSE = Duration.ofMillis(200);

  private final Memdi node;
  private final WarmUpPace pace = new WarmUpPace();
  private final HostLoad host = new HostLoad(Path.of("/proc/stat"));
  private long readyAt;

  private BackgroundWarmUp(Memdi node) {
    this.node = node;
  }

  /** Starts it if the settings ask for it. On one CPU, each compilation would delay clients. */
  static void start(Memdi node, NodeSettings settings) {
    Runtime jvm = Runtime.getRuntime();
    if (settings.warmUp().isEmpty()
        && settings.resp().enabled()
        && jvm.availableProcessors() > 1
        && jvm.maxMemory() >= MIN_HEAP_BYTES) {
      Thread.ofPlatform().daemon().name("memdi-warm-up").start(new BackgroundWarmUp(node)::run);
    }
  }

  private void run() {
    try {
      while (!node.isReady().toCompletableFuture().join()) {
        LockSupport.parkNanos(LONG_PAUSE.toNanos());
      }
      readyAt = System.nanoTime();
      var _ = cpuLoad(); // begins the first interval
      if (awaitTurn()) {
        LOG.info("warming up while CPU time is spare (memdi.node.warm-up)");
        train(pace, this::awaitTurn);
      }
      if (pace.isWarm()) {
        node.catalog().warmedUp();
        LOG.info("warmed up after {} ms", since(readyAt).toMillis());
      } else if (!isStopping()) {
        LOG.info("the warm-up has ended unfinished, because too little CPU time was spare");
      }
    } catch (IOException | RuntimeException e) {
      if (!isStopping()) {
        LOG.warn("the warm-up failed, so this node is slower at first: {}", e.toString());
      }
    }
  }

  /** Runs a slice, and another one each time that {@code next} returns true. */
  static void train(WarmUpPace pace, BooleanSupplier next) throws IOException {
    Config config = new NodeOptions().with(ScratchNode.SETTINGS, "the warm-up").readOverDefaults();
    try (ScratchNode scratch = new ScratchNode(config);
        TrainingLoad load = new TrainingLoad()) {
      // Only this user can reach the socket, and nobody once the load has connected.
      try (var directory = ScratchDirectory.below(Path.of(System.getProperty("java.io.tmpdir")))) {
        Path socket = directory.path().resolve("s");
        scratch.serve(socket);
        load.addRedis(UnixDomainSocketAddress.of(socket));
      }
      do {
        long begun = System.nanoTime();
        pace.trained(load.sendFor(SLICE), since(begun));
      } while (next.getAsBoolean());
    }
  }

  /** Returns false if the warm-up is over. */
  private boolean awaitTurn() {
    for (Duration pause = SLICE; !pace.isOver() && !isStopping(); pause = LONG_PAUSE) {
      LockSupport.parkNanos(pause.toNanos());
      boolean isPrimary = node.catalog().primary().name().orElse("").equals(node.id().name());
      var latencies = NodeStatistics.of(node.system()).snapshot().latencies();
      long served = latencies.values().stream().mapToLong(Latencies.Counts::total).sum();
      if (pace.allows(since(readyAt), cpuLoad(), isPrimary, served)) {
        return true;
      }
    }
    return false;
  }

  private double cpuLoad() {
    return Math.max(NodeStart.cpuLoad(), host.sample());
  }

  private boolean isStopping() {
    return CoordinatedShutdown.get(node.system()).getShutdownReason().isPresent();
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
