package dev.memdi.testkit;

import dev.memdi.api.Status;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Tells a slow start from one that is stuck. Progress is a state that a node has not had before.
 * There are only so many, so a start that goes round in circles ends too. Thread-safe.
 */
final class StartProgress {
  private final long patience; // in rounds
  private final Set<String> seen = new HashSet<>();
  private long idleRounds;

  /** Rounds are counted in place of time, so that a pause of the JVM counts as one. */
  StartProgress(Duration patience, Duration round) {
    this.patience = patience.dividedBy(round);
  }

  /** Leaves out terms, indexes and other numbers that may grow forever. */
  void note(Status.Node node) {
    String name = node.id().name();
    note(name, node.readiness().replaceAll("\\d+", ""));
    for (Status.Replica replica : node.replicas()) {
      note(name, replica.shard() + " " + replica.role() + " " + replica.leader().isPresent());
    }
  }

  synchronized void note(String node, String state) {
    if (seen.add(node + " " + state)) {
      idleRounds = 0;
    }
  }

  /** Ends a round, and returns whether the start is stuck. */
  synchronized boolean endRound() {
    return ++idleRounds > patience;
  }
}
