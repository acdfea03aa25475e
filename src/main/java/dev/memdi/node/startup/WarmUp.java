package dev.memdi.node.startup;

import dev.memdi.api.Durability;
import dev.memdi.config.Settings;
import dev.memdi.node.logging.LogSilence;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the JVM compile the code of requests before a node starts ({@code memdi.node.warm-up}). A
 * temporary cluster runs that code, so the node's own data and cluster notice nothing.
 */
public final class WarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

  /** Runs the temporary cluster under load. */
  public interface Training {
    void run(Durability durability, Duration time) throws IOException, InterruptedException;
  }

  private WarmUp() {}

  /** Warms up if the settings ask for it. A failure is logged: the node works without. */
  public static void before(Settings node, Training training) {
    Duration time = node.node().warmUp();
    if (time.isZero()) {
      return;
    }
    LOG.info("warming up for {} ms before this node starts (memdi.node.warm-up)", time.toMillis());
    long begun = System.nanoTime();
    try {
      runUnlogged(training, node.cluster().keyspaces().byDefault().durability(), time);
      LOG.info("warmed up after {} ms", Duration.ofNanos(System.nanoTime() - begun).toMillis());
    } catch (IOException | RuntimeException e) {
      LOG.warn("the warm-up failed, so this node is slower at first: {}", e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Operators would mistake the log lines of the training run for those of their node. */
  private static void runUnlogged(Training training, Durability durability, Duration time)
      throws IOException, InterruptedException {
    Runnable resume = LogSilence.begin();
    try {
      training.run(durability, time);
    } finally {
      resume.run();
    }
  }
}
