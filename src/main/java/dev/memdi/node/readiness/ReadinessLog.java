package dev.memdi.node.readiness;

import dev.memdi.api.Status;
import dev.memdi.cluster.StartupGrace;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** Logs why a node is not ready, if that lasts. Its only clock is the node's uptime. */
final class ReadinessLog {
  /** The time between two lines while a start makes progress. */
  private static final Duration PERIOD_OF_PROGRESS = Duration.ofSeconds(5);

  private final BiConsumer<Level, String> log;
  private boolean hasBeenReady;

  /** The uptime until which nothing is logged. Null while the node is ready. */
  private @Nullable Duration quietUntil;

  private String logged = "";

  ReadinessLog(BiConsumer<Level, String> log) {
    this.log = log;
  }

  void seen(Status.Node node) {
    Duration uptime = node.uptime();
    if (node.ready()) {
      if (hasBeenReady && !logged.isEmpty()) {
        log.accept(Level.INFO, "this node can serve again");
      }
      hasBeenReady = true;
      quietUntil = null;
      logged = "";
      return;
    }
    boolean isProgress = !hasBeenReady && node.readiness().contains(" %");
    Level level = StartupGrace.level(uptime);
    String line = (hasBeenReady ? "can't serve: " : "not ready yet: ") + node.readiness();
    if (quietUntil == null) {
      quietUntil = uptime.plus(ReadinessMonitor.PERIOD);
    } else if (uptime.compareTo(quietUntil) >= 0 && !logged.equals(level + line)) {
      log.accept(level, line);
      logged = level + line;
      quietUntil = uptime.plus(isProgress ? PERIOD_OF_PROGRESS : ReadinessMonitor.PERIOD);
    }
  }
}
