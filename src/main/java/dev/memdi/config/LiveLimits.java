package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The smallest values that settings can have for a whole running cluster. With less, its requests
 * would fail or its leaders and replicas would move without end. Most such values lack their unit.
 * The configuration of a node may have them, because a restart can correct it.
 */
final class LiveLimits {
  /**
   * @param least the smallest value
   * @param example a usual one
   */
  private record Limit(Kind kind, String least, String example) {}

  /** How a value is read, and what a number without a unit means. */
  private enum Kind {
    DURATION("; a number without a unit is in milliseconds"),
    SIZE("; a number without a unit is in bytes"),
    COUNT("");

    private final String withoutUnit;

    Kind(String withoutUnit) {
      this.withoutUnit = withoutUnit;
    }

    long read(Config config, String path) {
      return switch (this) {
        case DURATION -> Durations.read(config, path).toNanos();
        case SIZE -> Sizes.read(config, path);
        case COUNT -> config.getLong(path);
      };
    }
  }

  private static final Map<String, Limit> LIMITS =
      Map.of(
          "memdi.requests.timeout", new Limit(Kind.DURATION, "100ms", "5s"),
          "memdi.cluster.rebalance-after", new Limit(Kind.DURATION, "1s", "2s"),
          "memdi.limits.value", new Limit(Kind.SIZE, "1KiB", "16MiB"),
          "memdi.limits.scan", new Limit(Kind.COUNT, "10", "1000"));

  private static final Pattern NUMBER = Pattern.compile("[0-9.]+");

  private LiveLimits() {}

  /**
   * Why the cluster can't have that value.
   *
   * @param config valid, with the value
   */
  static Optional<String> problem(Config config, String key) {
    Limit limit = LIMITS.get(key);
    if (limit == null || limit.kind.read(config, key) >= limit.kind.read(ofLeast(limit), "least")) {
      return Optional.empty();
    }
    String given = config.getString(key).strip();
    return Optional.of(
        "%s = \"%s\": must be at least %s, as in %s%s"
            .formatted(
                key,
                given,
                limit.least,
                limit.example,
                NUMBER.matcher(given).matches() ? limit.kind.withoutUnit : ""));
  }

  private static Config ofLeast(Limit limit) {
    return ConfigFactory.parseMap(Map.of("least", limit.least));
  }
}
