package dev.memdi.statistics;

import java.util.List;

/**
 * The latest erasure of deleted values, as one node knows it.
 *
 * @param nodes the progress of each node while it runs, and the problems after a failure
 */
public record ErasureStatus(State state, List<String> nodes) {
  public static final ErasureStatus NONE = new ErasureStatus(State.NONE, List.of());

  public enum State {
    NONE,
    RUNNING,
    DONE,
    FAILED
  }
}
