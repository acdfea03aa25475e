package dev.memdi.cli.local;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports on nodes that start slowly. In the first minute, it only counts the ready nodes. Then it
 * prints what each node waits for, and less and less often that nothing has changed.
 */
final class StartupReport {
  private static final Duration PAUSE = Duration.ofSeconds(10);
  private static final Duration USUAL = Duration.ofMinutes(1);

  private final int nodes;
  private List<String> printed = List.of();
  private Duration printedAt = Duration.ZERO;

  StartupReport(int nodes) {
    this.nodes = nodes;
  }

  /**
   * The lines to print now, if any.
   *
   * @param answers one for each node that is not ready
   */
  List<String> lines(Duration elapsed, List<String> answers) {
    boolean isNew = !answers.equals(printed);
    Duration due = isNew ? printedAt.plus(PAUSE) : printedAt.multipliedBy(2);
    if (elapsed.compareTo(due) < 0) {
      return List.of();
    }
    printedAt = elapsed;
    if (elapsed.compareTo(USUAL) < 0) {
      return List.of(
          "still starting after %d s: %d of %d ready"
              .formatted(elapsed.toSeconds(), nodes - answers.size(), nodes));
    }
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
