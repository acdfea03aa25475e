package dev.memdi.metrics;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.Status;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The faults of one replica. Its actors write them; any thread reads them. */
final class ReplicaFaults {
  private final int shard;
  private volatile @Nullable Throwable failure;
  private volatile @Nullable String logFailure;
  private volatile boolean majorityLost;
  private volatile Optional<String> leaderMissing = Optional.empty();
  private volatile boolean setAside;

  ReplicaFaults(int shard) {
    this.shard = shard;
  }

  void failed(Throwable cause) {
    failure = cause;
  }

  /** Why the replica has stopped for good, if it has. */
  Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  void logFailure(@Nullable String why) {
    logFailure = why;
  }

  /** Why the log is unusable, as far as is known. Reset when the replica follows a leader again. */
  Optional<String> logFailure() {
    return Optional.ofNullable(logFailure)
        .map(why -> "the log of %s can't be used: %s".formatted(Keyspaces.nameOf(shard), why));
  }

  void majorityLost(boolean lost) {
    majorityLost = lost;
  }

  /** Whether too many voters have suspect logs for a leader to be elected. */
  boolean hasLostMajority() {
    return majorityLost;
  }

  void leaderMissing(Optional<String> reason) {
    leaderMissing = reason;
  }

  /** The reason why the replica has had no leader for long, if so. */
  Optional<String> leaderMissing() {
    return leaderMissing;
  }

  void setAside(boolean there) {
    setAside = there;
  }

  /** Whether a damaged log is in quarantine until the replica has its data again. */
  boolean hasSetAside() {
    return setAside;
  }

  Status.Recall recall(boolean isForgetful) {
    if (majorityLost) {
      return Status.Recall.MAJORITY_LOST;
    }
    if (setAside) {
      return Status.Recall.DAMAGED;
    }
    return isForgetful ? Status.Recall.PARTIAL : Status.Recall.COMPLETE;
  }
}
