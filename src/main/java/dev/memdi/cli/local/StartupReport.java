package dev.memdi.cli.local;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports on nodes that start slowly. Prints each change, and less and less often that nothing has
 * changed.
 */
final class StartupReport {
  private static final Duration PAUSE = Duration.ofSeconds(10);

  private List<String> printed = List.of();
  private Duration printedAt = Duration.ZERO;

  /** The lines to print now, if any. */
  List<String> lines(Duration elapsed, List<String> answers) {
    boolean isNew = !answers.equals(printed);
    Duration due = isNew ? printedAt.plus(PAUSE) : printedAt.multipliedBy(2);
    if (elapsed.compareTo(due) < 0) {
      return List.of();
    }
    printedAt = elapsed;
    printed = List.copyOf(answers);
    if (!isNew) {
      return List.of("no change after " + elapsed.toSeconds() + " s");
    }
    List<String> lines = new ArrayList<>();
    lines.add("not ready after " + elapsed.toSeconds() + " s:");
    lines.addAll(answers);
    return lines;
  }
}
