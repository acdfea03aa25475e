package dev.memdi.api.resharding;

import java.util.Optional;

/**
 * The catalog's record of how many shards a keyspace should get. It outlives failed attempts.
 *
 * @param target the wanted number of shards; 0 if the keyspace stays as it is
 * @param manual whether an operator's command has ended the automatic growth
 * @param failures the failed attempts for this target
 * @param pauseMillis how long the last switch delayed requests, if its driver survived it
 */
public record ReshardingRecord(
    int target,
    boolean manual,
    int failures,
    String lastFailure,
    Optional<Long> pauseMillis,
    Progress progress) {
  public static final ReshardingRecord NONE =
      new ReshardingRecord(0, false, 0, "", Optional.empty(), Progress.NONE);

  /**
   * The driver's report for operators. No decision depends on it.
   *
   * @param caughtUp whether the copy is ready for the switch
   * @param obstacle why the next step waits
   * @param warning about the capacity for automatic growth, or a silent retired shard
   */
  public record Progress(
      long copied, long total, boolean caughtUp, String obstacle, String warning) {
    public static final Progress NONE = waiting("");

    public static Progress waiting(String obstacle) {
      return new Progress(0, 0, false, obstacle, "");
    }
  }

  /** The state after an operator has asked for that many shards, or has cancelled with 0. */
  public ReshardingRecord requested(int shards) {
    return shards == target
        ? new ReshardingRecord(target, true, failures, lastFailure, pauseMillis, progress)
        : new ReshardingRecord(shards, true, 0, "", Optional.empty(), Progress.NONE);
  }

  public ReshardingRecord started(int shards) {
    return new ReshardingRecord(
        shards, manual, failures, lastFailure, Optional.empty(), Progress.NONE);
  }

  public ReshardingRecord failed(String why) {
    return new ReshardingRecord(target, manual, failures + 1, why, pauseMillis, Progress.NONE);
  }

  /** The keyspace now has that many shards. Another target, set too late for this switch, stays. */
  public ReshardingRecord reached(int shards, Optional<Long> pause) {
    return new ReshardingRecord(shards == target ? 0 : target, manual, 0, "", pause, Progress.NONE);
  }

  public ReshardingRecord with(Progress other) {
    return new ReshardingRecord(target, manual, failures, lastFailure, pauseMillis, other);
  }
}
