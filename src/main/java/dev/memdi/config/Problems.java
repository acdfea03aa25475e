package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Collects all problems of a configuration, to report them together. A key with an unreadable value
 * is reported once; checks that need the value are skipped.
 */
final class Problems {
  private static final ConfigRenderOptions CONCISE = ConfigRenderOptions.concise();

  private final Config source;
  private final List<String> found = new ArrayList<>();
  private final Set<String> unreadable = new HashSet<>();

  /** Each problem includes the file and the line of its key in {@code source}. */
  Problems(Config source) {
    this.source = source;
  }

  /** Reports that the value of {@code key} has the wrong type or format. */
  void unreadable(String key, String message) {
    if (unreadable.add(key)) {
      found.add(key + ": " + message + origin(key));
    }
  }

  /** Skips checks of {@code key}, whose problem was already reported. */
  void skipChecks(String key) {
    unreadable.add(key);
  }

  /** Reports a key that does not exist. */
  void unknown(String key, String message) {
    found.add(key + ": " + message + origin(key));
  }

  /**
   * Reports {@code message} about {@code key} and its value if {@code holds} is false. Does nothing
   * if this key, or one of the {@code others} in the comparison, could not be read.
   */
  void expect(boolean holds, String key, String message, String... others) {
    expectInherited(holds, key, "nothing", message, others);
  }

  /**
   * Like {@link #expect}, for an optional key. Without it, the {@code inherited} value is shown.
   */
  void expectInherited(
      boolean holds, String key, String inherited, String message, String... others) {
    if (holds
        || unreadable.contains(key)
        || Set.of(others).stream().anyMatch(unreadable::contains)) {
      return;
    }
    String shown = value(key).map(written -> written.render(CONCISE)).orElse(inherited);
    found.add(key + " = " + shown + ": " + message + origin(key));
  }

  /** Whether the user has set {@code key}, even if to its default. */
  boolean isSet(String key) {
    return value(key).filter(v -> !"reference.conf".equals(v.origin().resource())).isPresent();
  }

  boolean none() {
    return found.isEmpty();
  }

  void throwIfAny() {
    if (!found.isEmpty()) {
      throw new InvalidConfigException(found);
    }
  }

  private String origin(String key) {
    return value(key).map(ConfigValue::origin).map(Problems::place).orElse("");
  }

  /** The file and the line, or the option. HOCON adds a line number to options too: remove it. */
  static String place(ConfigOrigin origin) {
    String place = origin.description();
    return " (" + (place.startsWith("--") ? place.replaceFirst(": 1$", "") : place) + ")";
  }

  private Optional<ConfigValue> value(String key) {
    return source.hasPath(key) ? Optional.of(source.getValue(key)) : Optional.empty();
  }
}
