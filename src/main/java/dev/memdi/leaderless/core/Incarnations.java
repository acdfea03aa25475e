package dev.memdi.leaderless.core;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Maps writers to the processes of the cluster. A new process uses its incarnation as its writer.
 * Each time that its replica is reset, it derives the next writer from the previous one.
 *
 * @param processes the incarnations of each node that is in the cluster
 */
public record Incarnations(Map<String, List<Long>> processes) {
  /** For a replica that has no view of the cluster yet. */
  public static final Incarnations UNKNOWN = new Incarnations(Map.of());

  private static final long STEP = 0x9E3779B97F4A7C15L;

  /** The number that gives 1 when it is multiplied by {@link #STEP}. */
  private static final long BACK = 0xF1DE83E19937733DL;

  private static final long MAX_STEPS = 1L << 32;

  /** The writer that follows a reset in the same process. */
  static long next(long writer) {
    return writer + STEP;
  }

  /** Whether a writer equals an earlier one, or follows it in the same process. */
  private static boolean follows(long writer, long earlier) {
    long steps = (writer - earlier) * BACK;
    return steps >= 0 && steps < MAX_STEPS;
  }

  /** Whether a writer will write no more, since its process is not in the cluster. */
  boolean hasEnded(long writer) {
    for (List<Long> ofNode : processes.values()) {
      for (long process : ofNode) {
        if (follows(writer, process) || follows(ProposedWrites.writer(writer), process)) {
          return false;
        }
      }
    }
    return !processes.isEmpty();
  }

  /**
   * Whether a writer has been replaced, so that its messages are stale.
   *
   * @param known the last writer that the node has reported
   */
  public boolean isSuperseded(String node, long writer, Optional<Long> known) {
    List<Long> now = processes.getOrDefault(node, List.of());
    return known.filter(later -> follows(later, writer)).isPresent()
        || (!now.isEmpty() && now.stream().noneMatch(process -> follows(writer, process)));
  }
}
