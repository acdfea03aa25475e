package dev.memdi.node;

import dev.memdi.api.Finding;
import java.util.List;
import java.util.function.Consumer;

/** Logs a finding when it appears, and when no finding of its kind is left. */
final class FindingLog {
  private final Consumer<String> appeared;
  private final Consumer<String> ended;
  private List<Finding> logged = List.of();

  FindingLog(Consumer<String> appeared, Consumer<String> ended) {
    this.appeared = appeared;
    this.ended = ended;
  }

  void seen(List<Finding> current) {
    current.stream()
        .filter(finding -> !logged.contains(finding))
        .forEach(finding -> appeared.accept(finding.text()));
    logged.stream()
        .filter(earlier -> current.stream().noneMatch(now -> now.kind() == earlier.kind()))
        .forEach(earlier -> ended.accept("resolved: " + earlier.text()));
    logged = current;
  }
}
