package dev.memdi.multijvm;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Counts the answers of a crowd by their kind, and keeps the first error of each kind. */
final class CrowdAnswers {
  static final String INTERNAL_ERROR = "internal-error";

  private final Map<String, Integer> counts = new TreeMap<>();
  private final Map<String, String> examples = new TreeMap<>();
  private long succeededAt = System.nanoTime();
  private long longestSilence;

  /** The first word of an answer is its kind. */
  synchronized void add(String answer) {
    String kind = answer.split("[ :]", 2)[0];
    if (answer.contains("internal error") || kind.equals("HTTP-500")) {
      kind = INTERNAL_ERROR;
    } else if (kind.equals("ERR") && answer.contains("memdi.limits.")) {
      kind = "over-a-limit";
    }
    if (kind.equals(CrowdSocket.OK)) {
      longestSilence = longestSilence().toNanos();
      succeededAt = System.nanoTime();
    }
    counts.merge(kind, 1, Integer::sum);
    if (!kind.equals(answer)) {
      examples.putIfAbsent(kind, "%.160s".formatted(answer));
    }
  }

  /** The longest time without a success, since {@link #forgetSilence}. */
  synchronized Duration longestSilence() {
    return Duration.ofNanos(Math.max(longestSilence, System.nanoTime() - succeededAt));
  }

  synchronized void forgetSilence() {
    longestSilence = 0;
  }

  synchronized Map<String, Integer> counts() {
    return new TreeMap<>(counts);
  }

  @Override
  public synchronized String toString() {
    return counts + (examples.isEmpty() ? "" : " such as " + examples.values());
  }
}
