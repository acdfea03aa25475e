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

  private List<String> told = List.of();
  private Duration toldAt = Duration.ZERO;

  /** The lines to print now, if any. */
  List<String> lines(Duration elapsed, List<String> answers) {
    boolean isNew = !answers.equals(told);
    Duration due = isNew ? toldAt.plus(PAUSE) : toldAt.multipliedBy(2);
    if (elapsed.compareTo(due) < 0) {
      return List.of();
    }
    toldAt = elapsed;
    told = List.copyOf(answers);
    if (!isNew) {
      return List.of("no change after " + elapsed.toSeconds() + " s");
    }
    List<String> lines = new ArrayList<>();
    lines.add("not ready after " + elapsed.toSeconds() + " s:");
    lines.addAll(answers);
    return lines;
  }
}
