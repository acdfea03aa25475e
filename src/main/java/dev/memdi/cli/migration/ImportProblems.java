package dev.memdi.cli.migration;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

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

  boolean isEmpty() {
    return lines.isEmpty();
  }

  /** The indented lines. */
  List<String> lines() {
    Stream<String> rest = more == 0 ? Stream.of() : Stream.of("and " + more + " more");
    return Stream.concat(lines.stream(), rest).map(line -> "  " + line).toList();
  }

  void requireNone(String headline, String advice) {
    if (!isEmpty()) {
      throw new ImportException(headline + ":\n" + String.join("\n", lines()) + "\n" + advice);
    }
  }
}
