package dev.memdi.node.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.typesafe.config.ConfigFactory;
import dev.memdi.config.LiveSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LogLevelsTest {
  private static final String LEVEL = "memdi.log.pekko.level";

  private static Level level(String logger) {
    return ((Logger) LoggerFactory.getLogger(logger)).getLevel();
  }

  @Test
  void loggersHaveTheLevelOfTheClusterUntilItIsTakenBack() {
    String general = "org.apache.pekko";
    String special = "org.apache.pekko.cluster.Cluster";
    List<Level> before = List.of(level(general), level(special));
    LiveSettings settings = LiveSettings.of(ConfigFactory.empty());
    Consumer<LiveSettings> levels = LogLevels.ofProcess();

    for (String wanted : List.of("ERROR", "OFF")) {
      settings.follow(new TreeMap<>(Map.of(LEVEL, wanted)), List.of(), Map.of());
      levels.accept(settings);
      assertThat(level(general)).isEqualTo(Level.valueOf(wanted));
      assertThat(level(special)).isEqualTo(Level.valueOf(wanted));
    }

    settings.follow(new TreeMap<>(), List.of(), Map.of());
    levels.accept(settings);
    assertThat(List.of(level(general), level(special))).isEqualTo(before);
  }

  @Test
  void loggerWithoutALevelInheritsOneAgain() {
    Logger logger = (Logger) LoggerFactory.getLogger("dev.memdi");
    Level configured = logger.getLevel();
    LiveSettings settings = LiveSettings.of(ConfigFactory.empty());
    Consumer<LiveSettings> levels = LogLevels.ofProcess();
    logger.setLevel(null);
    try {
      settings.follow(new TreeMap<>(Map.of("memdi.log.level", "ERROR")), List.of(), Map.of());
      levels.accept(settings);
      levels.accept(settings); // as for a change of any other setting

      settings.follow(new TreeMap<>(), List.of(), Map.of());
      levels.accept(settings);

      assertThat(logger.getLevel()).isNull();
    } finally {
      logger.setLevel(configured);
    }
  }
}
