package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Reports every unknown key under {@code memdi}. Otherwise a mistyped setting would silently have
 * no effect.
 */
final class UnknownKeys {
  /** Read by dev/memdi/logback.xml before the configuration, so only from system properties. */
  static final List<String> LOGGING =
      SettingTable.in(SettingRow.Scope.LOG).map(SettingRow::key).toList();

  /** The origin of settings that were given as {@code -Dkey=value}. */
  static final String SYSTEM_PROPERTIES = "system properties";

  /** Configurations of 0.6.0 may have this key. What it turned on is now the rule. */
  private static final String RETIRED = "memdi.access.required";

  private final Set<String> known;
  private final Problems problems;

  UnknownKeys(Set<String> known, Problems problems) {
    this.known = new TreeSet<>(known);
    this.known.addAll(LOGGING);
    this.problems = problems;
  }

  void report(Config config) {
    if (config.withoutPath(RETIRED).root().get("memdi") instanceof ConfigObject memdi) {
      descend("memdi", memdi);
    }
  }

  private void descend(String path, ConfigObject object) {
    for (Map.Entry<String, ConfigValue> entry : new TreeMap<>(object).entrySet()) {
      String key = path + "." + ConfigUtil.joinPath(entry.getKey());
      if (known.contains(key)) { // its type was checked when it was read
        boolean given = entry.getValue().origin().description().equals(SYSTEM_PROPERTIES);
        if (LOGGING.contains(key) && !given) {
          problems.unknown(key, "works as a system property only: -D" + key + "=…");
        }
        continue;
      }
      boolean section = known.stream().anyMatch(k -> k.startsWith(key + "."));
      if (!section) {
        problems.unknown(key, "unknown key" + nearest(key));
      } else if (entry.getValue() instanceof ConfigObject inner) {
        descend(key, inner);
      } // else it is a value where a section belongs: already reported by ConfigReader
    }
  }

  /** Suggests the known key that is closest to a mistyped one, if it is close enough. */
  private String nearest(String key) {
    Optional<String> nearest = known.stream().min(Comparator.comparingInt(k -> likeness(key, k)));
    return nearest
        .filter(k -> likeness(key, k) <= 2 + lastName(key).length() / 3)
        .map(k -> "; did you mean " + k + "?")
        .orElse("");
  }

  /** The distance between two keys. The right name in the wrong section counts as close. */
  private static int likeness(String key, String known) {
    return Math.min(distance(key, known), distance(lastName(key), lastName(known)) + 1);
  }

  private static String lastName(String key) {
    return key.substring(key.lastIndexOf('.') + 1);
  }

  /** The Levenshtein distance. */
  static int distance(String a, String b) {
    int[] row = IntStream.rangeClosed(0, b.length()).toArray();
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, Math.min(row[j - 1], row[j]) + 1);
      }
    }
    return row[b.length()];
  }
}
