package dev.memdi.cli.migration;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import java.util.Set;
import java.util.TreeSet;

/** Collects the lines of one error message. Beyond the first hundred it only counts them. */
final class ImportProblems {
  private static final int MAX_LINES = 100;

  private final Set<String> lines = new TreeSet<>();
  private long more;

  static String key(long database, Bytes name) {
    return "key '%s' in database %d".formatted(name, database);
  }

  static String key(Key stored) {
    return key(Database.of(stored), Database.name(stored));
  }

  void add(String line) {
    if (lines.size() < MAX_LINES) {
      lines.add(line);
    } else {
      more++;
    }
  }

  void requireNone(String headline, String advice) {
    if (!lines.isEmpty()) {
      String rest = more == 0 ? "" : "\n  and " + more + " more";
      throw new ImportException(
          headline + ":\n  " + String.join("\n  ", lines) + rest + "\n" + advice);
    }
  }
}
