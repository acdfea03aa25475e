package dev.memdi.node.readiness;

import dev.memdi.api.Finding;
import java.util.List;
import java.util.function.Consumer;

/**
 * Logs a finding when it appears, and when no finding of its kind is left. Every start has a moment
 * without a quorum, so that is logged only if it lasts until the next look.
 */
final class FindingLog {
  private final Consumer<String> appeared;
  private final Consumer<String> ended;
  private List<Finding> seen = List.of();
  private List<Finding> logged = List.of();

  FindingLog(Consumer<String> appeared, Consumer<String> ended) {
    this.appeared = appeared;
    this.ended = ended;
  }

  void seen(List<Finding> now) {
    List<Finding> current =
        now.stream()
            .filter(finding -> finding.kind() != Finding.Kind.NO_QUORUM || seen.contains(finding))
            .toList();
    seen = now;
    current.stream()
        .filter(finding -> logged.stream().noneMatch(finding::isLike))
        .forEach(finding -> appeared.accept(finding.text()));
    logged.stream()
        .filter(earlier -> current.stream().noneMatch(left -> left.kind() == earlier.kind()))
        .forEach(earlier -> ended.accept("resolved: " + earlier.text()));
    logged = current;
  }
}
