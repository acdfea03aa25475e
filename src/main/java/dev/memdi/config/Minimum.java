package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongBiFunction;

/**
 * The smallest value that a setting can have for a whole running cluster. With less, requests would
 * fail, or leaders and replicas would move without end. Most such values lack their unit. The
 * configuration of a node may have them, because a restart can correct it.
 *
 * @param example a usual value
 * @param unit that of a plain number, or empty
 */
public record Minimum(
    String least, String example, String unit, ToLongBiFunction<Config, String> reader) {
  static Minimum duration(String least, String example) {
    return new Minimum(
        least, example, "milliseconds", (c, key) -> Durations.read(c, key).toNanos());
  }

  /** Why the cluster can't have the value that the valid {@code config} has. */
  Optional<String> problem(Config config, String key) {
    Config ofLeast = ConfigFactory.parseMap(Map.of(key, least));
    String given = config.getString(key).strip();
    if (given.equals("auto")
        || reader.applyAsLong(config, key) >= reader.applyAsLong(ofLeast, key)) {
      return Optional.empty();
    }
    boolean lacksUnit = !unit.isEmpty() && given.matches("[0-9.]+");
    return Optional.of(
        "%s = \"%s\": must be at least %s, as in %s".formatted(key, given, least, example)
            + (lacksUnit ? "; a number without a unit is in " + unit : ""));
  }
}
