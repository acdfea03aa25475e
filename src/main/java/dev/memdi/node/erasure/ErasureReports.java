package dev.memdi.node.erasure;

import dev.memdi.api.Bytes;
import dev.memdi.statistics.ErasureStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** How far each node has come in one erasure. Not thread-safe. */
final class ErasureReports {
  /** A node is down after this many polls without an answer. */
  static final int MAX_SILENCE = 30;

  enum Stage {
    PREPARING,
    ERASING,
    DONE,
    FAILED
  }

  /**
   * @param text follows the node's name in a sentence
   */
  record Report(Stage stage, String text) {
    Bytes encode() {
      return Bytes.utf8(stage + " " + text);
    }

    /** A node that does not know the question answers nothing. */
    static Report decode(Bytes answer) {
      String[] parts = answer.utf8().split(" ", 2);
      return parts.length < 2
          ? new Report(Stage.FAILED, "runs an older release: upgrade it")
          : new Report(Stage.valueOf(parts[0]), parts[1]);
    }

    boolean hasReached(Stage other) {
      return stage.compareTo(other) >= 0;
    }
  }

  private final SortedMap<String, Report> byNode = new TreeMap<>();
  private final Map<String, Integer> silence = new HashMap<>();

  /**
   * @param nodes all that may have files, also those that are down
   */
  ErasureReports(Collection<String> nodes) {
    nodes.forEach(node -> byNode.put(node, new Report(Stage.PREPARING, "has not answered")));
  }

  void polled(Map<String, Report> answers) {
    byNode.putAll(answers);
    byNode.keySet().forEach(node -> silence.merge(node, 1, Integer::sum));
    answers.keySet().forEach(node -> silence.put(node, 0));
    byNode.replaceAll((node, report) ->
        silence.getOrDefault(node, 0) > MAX_SILENCE && !report.hasReached(Stage.DONE)
            ? new Report(Stage.FAILED, "is down: start it, or remove it and wipe its disk")
            : report);
  }

  /** A node that has failed has reached every stage. */
  boolean allHaveReached(Stage stage) {
    return byNode.values().stream().allMatch(report -> report.hasReached(stage));
  }

  boolean hasFailure() {
    return byNode.values().stream().anyMatch(report -> report.stage == Stage.FAILED);
  }

  ErasureStatus status() {
    if (!allHaveReached(Stage.DONE)) {
      return new ErasureStatus(ErasureStatus.State.RUNNING, lines(_ -> true));
    }
    return new ErasureStatus(
        hasFailure() ? ErasureStatus.State.FAILED : ErasureStatus.State.DONE,
        lines(report -> report.stage == Stage.FAILED));
  }

  private List<String> lines(Predicate<Report> wanted) {
    return byNode.entrySet().stream()
        .filter(it -> wanted.test(it.getValue()))
        .map(it -> "node " + it.getKey() + " " + it.getValue().text)
        .toList();
  }
}
