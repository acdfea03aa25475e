package dev.memdi.raft;

import static org.slf4j.event.Level.WARN;

import dev.memdi.durable.DamagedLog;
import dev.memdi.durable.DurableLog;
import java.io.IOException;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Discards a replica's log. For a damaged log, this must run to its end. A failure or a stop of the
 * process halfway may leave what looks like an intact log, but lacks entries that the replica has
 * acknowledged. So the start is noted on disk, until the new log records that the replica holds no
 * data.
 */
final class LogDiscard {
  private final ReplicaContext replica;
  private boolean removed;

  LogDiscard(ReplicaContext replica) {
    this.replica = replica;
  }

  /**
   * Whether a discard was interrupted, so that the rest of the log must not be read.
   *
   * @throws IOException if that can't be determined at the moment
   */
  boolean isUnfinished() throws IOException {
    return !removed && isNoted();
  }

  private boolean isNoted() throws IOException {
    return DamagedLog.isBeingDiscarded(replica.actor.getSystem(), replica.logName(), plugins());
  }

  private DurableLog.Plugins plugins() {
    return replica.environment.log().orElseThrow();
  }

  /** Starts to discard the log. {@link #over} must be called with the answer. */
  void begin(boolean damaged) {
    ActorRef<DurableLog.Discarded> told =
        replica.actor.messageAdapter(DurableLog.Discarded.class, ShardReplica.Discarded::new);
    replica.actor.spawnAnonymous(
        damaged
            ? DurableLog.quarantine(replica.logName(), plugins(), told)
            : DurableLog.delete(replica.logName(), plugins(), told));
  }

  void over(DurableLog.Discarded told) {
    removed = told.failure().isEmpty();
    if (removed) {
      replica
          .findQuarantined()
          .ifPresent(place ->
              replica.log(
                  WARN, "the damaged log is quarantined in {} until no replica needs it", place));
    } else {
      String why = DurableLog.reason(told.failure().get());
      replica.log(WARN, "can't discard the log yet: {}", why);
    }
  }

  /**
   * Called when the new log records that the replica holds no data, so that it may be read again.
   *
   * @return whether that must be noted on disk first: an answer follows
   */
  boolean markReplaced() throws IOException {
    boolean noted = isNoted();
    if (noted) {
      replica.actor.spawnAnonymous(
          DamagedLog.markReplaced(
              replica.logName(),
              plugins(),
              replica.actor.messageAdapter(DamagedLog.Replaced.class, ShardReplica.Replaced::new)));
    }
    return noted;
  }
}
