package dev.memdi;

import com.typesafe.config.Config;
import dev.memdi.cli.local.TrainingLoad;
import dev.memdi.cli.server.NodeOptions;
import dev.memdi.config.NodeSettings;
import dev.memdi.node.ScratchNode;
import dev.memdi.node.startup.HostLoad;
import dev.memdi.node.startup.WarmUpPace;
import dev.memdi.recovery.replay.ScratchDirectory;
import dev.memdi.routing.Latencies;
import dev.memdi.statistics.NodeStatistics;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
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
  private static final double MAX_HEAP_USE = 0.7;
  private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));
  private static final Duration SLICE = Duration.ofMillis(50);
  private static final Duration LONG_PAUSE = Duration.ofMillis(200);

  private final Memdi node;
  private final WarmUpPace pace = new WarmUpPace();
  private final HostLoad host = new HostLoad(Path.of("/proc/stat"));
  private long readyAt;
  private long sampledAt;
  private long sampledCpuNanos;

  private BackgroundWarmUp(Memdi node) {
    this.node = node;
  }

  /**
   * Starts it if the settings ask for it. On one CPU, each compilation would delay clients.
   *
   * @param isWarm whether the node has trained before its start, so that it only has to announce
   *     that
   */
  static void start(Memdi node, NodeSettings settings, boolean isWarm) {
    Runtime jvm = Runtime.getRuntime();
    if (isWarm
        || (settings.warmUp().isEmpty()
            && settings.resp().enabled()
            && jvm.availableProcessors() > 1
            && jvm.maxMemory() >= MIN_HEAP_BYTES)) {
      Thread.ofPlatform()
          .daemon()
          .name("memdi-warm-up")
          .start(() -> new BackgroundWarmUp(node).run(isWarm));
    }
  }

  private void run(boolean isWarm) {
    try {
      while (!node.isReady().toCompletableFuture().join()) {
        LockSupport.parkNanos(LONG_PAUSE.toNanos());
      }
      if (isWarm) {
        node.catalog()
            .warmedUp(); // not earlier: a node that catches up must not become the primary
        return;
      }
      if (!Files.isWritable(TEMPORARY)) {
        LOG.info("no warm-up, because java.io.tmpdir ({}) is not writable", TEMPORARY);
        return;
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
        LOG.info("the warm-up has ended unfinished, because too little CPU time or heap was spare");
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
      try (var directory = ScratchDirectory.below(TEMPORARY)) {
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
    for (Duration pause = SLICE;
        !pace.isOver() && !isStopping() && hasSpareHeap();
        pause = LONG_PAUSE) {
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

  private static boolean hasSpareHeap() {
    Runtime jvm = Runtime.getRuntime();
    return jvm.totalMemory() - jvm.freeMemory() < MAX_HEAP_USE * jvm.maxMemory();
  }

  /** Of the machine, or of this process within its CPU limit, since the last call. */
  private double cpuLoad() {
    long now = System.nanoTime();
    long cpuNanos =
        ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    double cores = (double) (cpuNanos - sampledCpuNanos) / (now - sampledAt);
    sampledAt = now;
    sampledCpuNanos = cpuNanos;
    return Math.max(cores / Runtime.getRuntime().availableProcessors(), host.sample());
  }

  private boolean isStopping() {
    return CoordinatedShutdown.get(node.system()).getShutdownReason().isPresent();
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
