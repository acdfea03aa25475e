package dev.memdi.cli.migration;

import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.rdb.RdbKey;

/** Names the keys that an import or an export can't carry. They stop it, or are skipped. */
final class UnsupportedKeys {
  static final String OPTION = "--skip-unsupported";

  private final boolean skips;
  private final ProgressPrinter progress;
  private final ImportProblems found = new ImportProblems();
  private final ImportProblems modules = new ImportProblems();

  UnsupportedKeys(boolean skips, ProgressPrinter progress) {
    this.skips = skips;
    this.progress = progress;
  }

  static String describe(RdbKey key) {
    return "%s has the type '%s'"
        .formatted(ImportProblems.key(key.database(), key.name()), key.type());
  }

  boolean areSkipped() {
    return skips;
  }

  void add(String line) {
    found.add(line);
  }

  void addModule(String name) {
    modules.add(name);
  }

  /** If there are any, warns that they are skipped, or throws. */
  void report(String headline) {
    if (!modules.isEmpty()) {
      progress.print(
          "memdi: warning: search indexes are copied only from a running server. Any data of these modules outside of keys is left out of the snapshot:");
      modules.lines().forEach(progress::print);
    }
    if (!skips) {
      found.requireNone(headline, "Leave them out with " + OPTION);
    } else if (!found.isEmpty()) {
      progress.print("memdi: warning: these are left out, since " + headline + ":");
      found.lines().forEach(progress::print);
    }
  }
}
