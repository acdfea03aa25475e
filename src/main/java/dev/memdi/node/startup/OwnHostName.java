package dev.memdi.node.startup;

import dev.memdi.api.Clock;
import dev.memdi.node.parts.SystemClock;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until this machine's host name can be resolved. Kubernetes, for example, registers the name
 * of a pod after it has started.
 */
record OwnHostName(Predicate<String> isKnown, Clock clock, Pause pause) {
  private static final Logger LOG = LoggerFactory.getLogger(OwnHostName.class);

  /** Name services cache the absence of a name for up to half a minute. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Sleeps, or pretends to in tests. */
  interface Pause {
    void last(Duration time) throws InterruptedException;
  }

  static OwnHostName ofThisMachine() {
    return new OwnHostName(
        host -> !new InetSocketAddress(host, 0).isUnresolved(), new SystemClock(), Thread::sleep);
  }

  /** Returns when {@code host} can be resolved, or after a minute. */
  void await(String host) {
    if (isKnown.test(host)) {
      return;
    }
    LOG.info(
        "cannot resolve this node's own host name {} (memdi.cluster.host); retrying for up to {} s",
        host,
        TIMEOUT.toSeconds());
    long begun = clock.nanos();
    try {
      do {
        pause.last(PAUSE);
      } while (!isKnown.test(host) && clock.nanos() - begun < TIMEOUT.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
