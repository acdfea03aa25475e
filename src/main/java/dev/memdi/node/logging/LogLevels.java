package dev.memdi.node.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import dev.memdi.config.LiveSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Gives the loggers the levels that are set for the cluster. The loggers keep the levels of their
 * own configuration as long as there are none.
 */
public final class LogLevels implements Consumer<LiveSettings> {
  private static final String LOGBACK = "ch.qos.logback.classic.LoggerContext";

  /** As in dev/memdi/logback.xml. */
  private static final Map<String, List<String>> LOGGERS =
      Map.of(
          "memdi.log.level",
          List.of("dev.memdi"),
          "memdi.log.pekko.level",
          List.of(
              "org.apache.pekko",
              "org.apache.pekko.stream.Materializer",
              "org.apache.pekko.remote.artery.Association",
              "org.apache.pekko.cluster.Cluster"));

  private final LoggerContext context;
  private final Map<String, Optional<Level>> before = new HashMap<>();

  private LogLevels(LoggerContext context) {
    this.context = context;
  }

  /** Does nothing if the application uses another logger than Logback. */
  public static Consumer<LiveSettings> ofProcess() {
    return isLogback() ? new LogLevels((LoggerContext) LoggerFactory.getILoggerFactory()) : _ -> {};
  }

  static boolean isLogback() {
    return LoggerFactory.getILoggerFactory().getClass().getName().equals(LOGBACK);
  }

  @Override
  public void accept(LiveSettings settings) {
    LOGGERS.forEach((key, names) -> {
      Optional<String> level = settings.ofCluster(key);
      for (String name : names) {
        Logger logger = context.getLogger(name);
        if (level.isPresent()) {
          before.putIfAbsent(name, Optional.ofNullable(logger.getLevel()));
          logger.setLevel(Level.valueOf(level.get()));
        } else if (before.containsKey(name)) {
          logger.setLevel(before.remove(name).orElse(null));
        }
      }
    });
  }
}
