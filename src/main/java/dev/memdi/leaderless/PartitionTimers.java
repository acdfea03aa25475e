package dev.memdi.leaderless;

import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.leaderless.replication.QuorumReads;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Wakes a partition as long as it has something to do, and only then. */
record PartitionTimers(TimerScheduler<PartitionCommand> scheduler) {
  private static final Duration TICK = Duration.ofMillis(500);

  boolean areTicking() {
    return scheduler.isTimerActive(Partition.Tick.class);
  }

  void tick() {
    scheduler.startSingleTimer(Partition.Tick.class, new Partition.Tick(), TICK);
  }

  /** Runs this code when reads of other replicas are late. */
  void reviewReads(Runnable code) {
    if (!scheduler.isTimerActive(QuorumReads.class)) {
      scheduler.startSingleTimer(QuorumReads.class, new Partition.Resume(code), QuorumReads.LATE);
    }
  }

  /** Runs this code when replicas for which nobody waits should get the latest writes. */
  void sendLater(Duration wait, Runnable code) {
    if (!scheduler.isTimerActive(wait)) { // a longer one does not replace a shorter one
      scheduler.startSingleTimer(wait, new Partition.Resume(code), wait);
    }
  }

  /**
   * @param untilExpiry empty if nothing expires
   */
  void expire(Supplier<Optional<Duration>> untilExpiry) {
    if (!scheduler.isTimerActive(Partition.Expire.class)) {
      untilExpiry
          .get()
          .ifPresent(wait ->
              scheduler.startSingleTimer(Partition.Expire.class, new Partition.Expire(), wait));
    }
  }
}
