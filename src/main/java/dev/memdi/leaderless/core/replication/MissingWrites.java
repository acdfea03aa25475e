package dev.memdi.leaderless.core.replication;

import dev.memdi.leaderless.core.MissedKeys;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides which missing writes this replica resends to another one in anti-entropy. */
final class MissingWrites {
  /** The number of rounds without progress after which every replica resends the missing writes. */
  private static final int MAX_STALLED = 6;

  /** The progress of a replica that gets its missing writes piece by piece. */
  private static final class Receiver {
    private final long writer;
    private DotSet lacked = DotSet.NONE; // at the last look
    private DotSet late = DotSet.NONE; // what it had lacked for longer then
    private int stalled; // looks since it got any of that
    private Optional<MissedKeys> keys = Optional.empty();
    private DotSet last = DotSet.NONE;
    private ResendBackoff backoff = new ResendBackoff();

    private Receiver(long writer) {
      this.writer = writer;
    }

    /** Returns what it has lacked for some time. */
    private DotSet check(DotSet lacks) {
      stalled = late.isEmpty() || !lacks.containsAll(late) ? 0 : stalled + 1;
      late = lacks.intersect(lacked);
      lacked = lacks;
      if (lacks.isEmpty()) {
        backoff = new ResendBackoff();
      }
      return late;
    }

    private boolean isAwaited() {
      return keys.isPresent() && !backoff.isDue();
    }

    private Put next(MissedKeys missed, int limit) {
      Put put = missed.next(limit);
      keys = Optional.of(missed);
      last = put.brings();
      return put;
    }
  }

  private final PartitionState state;
  private final Map<String, Receiver> receivers = new HashMap<>();

  MissingWrites(PartitionState state) {
    this.state = state;
  }

  private Receiver receiver(String node, ReplicaStatus other) {
    Receiver known = receivers.get(node);
    if (known == null || known.writer != other.writer()) {
      known = new Receiver(other.writer());
      receivers.put(node, known);
    }
    return known;
  }

  /**
   * See {@link OtherReplicas#repair}.
   *
   * @param statuses the last status of each other replica
   */
  Optional<Repair> repair(
      String node,
      Map<String, ReplicaStatus> statuses,
      Set<String> reachable,
      boolean isInSync,
      int limit) {
    ReplicaStatus other = statuses.get(node);
    if (other == null) {
      return Optional.empty();
    }
    Receiver to = receiver(node, other);
    DotSet late = to.check(state.versionVector().without(other.versionVector()));
    if (to.isAwaited()) {
      return Optional.empty();
    }
    to.keys = Optional.empty();
    DotSet due = to.stalled < MAX_STALLED ? mine(late, node, statuses, reachable) : late;
    if (!due.isEmpty()) {
      return Optional.of(repair(state.keysOf(due).map(missed -> to.next(missed, limit))));
    }
    boolean differs = other.versionVector().equals(state.versionVector()) && !isInSync;
    return differs
        ? Optional.of(repair(state.lackedBy(other.versionVector(), other.openHash(), limit)))
        : Optional.empty();
  }

  private static Repair repair(Optional<Put> put) {
    return put.<Repair>map(Repair.Send::new).orElseGet(Repair.SyncAll::new);
  }

  /** The next piece for a replica that has acknowledged the previous one, if it lacks more. */
  Optional<Put> next(String node, ReplicaStatus other, int limit) {
    Receiver to = receiver(node, other);
    if (to.keys.isEmpty() || !other.versionVector().containsAll(to.last)) {
      return Optional.empty();
    }
    to.backoff.answered();
    to.keys = to.keys.filter(missed -> !missed.isOver());
    return to.keys.map(missed -> to.next(missed, limit));
  }

  /** The writes that this replica has to send: of those that have a write, the first one does. */
  private DotSet mine(
      DotSet lacks, String to, Map<String, ReplicaStatus> statuses, Set<String> reachable) {
    DotSet[] mine = {DotSet.NONE};
    lacks.forEachRun((writer, first, last) -> {
      DotSet run = DotSet.ofRun(writer, first, last);
      boolean another =
          statuses.entrySet().stream()
              .filter(other -> !other.getKey().equals(to) && reachable.contains(other.getKey()))
              .anyMatch(other -> precedes(other.getValue(), run));
      if (!another) {
        mine[0] = mine[0].union(run);
      }
    });
    return mine[0];
  }

  private boolean precedes(ReplicaStatus other, DotSet writes) {
    return other.writer() < state.writer() && other.versionVector().containsAll(writes);
  }
}
