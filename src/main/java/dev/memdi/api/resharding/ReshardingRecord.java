package dev.memdi.api.resharding;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The catalog's record of how many shards a keyspace should get. It outlives failed attempts.
 *
 * @param target the wanted number of shards; 0 if the keyspace stays as it is
 * @param manual whether an operator's command has ended the automatic growth
 * @param postponedUntil the epoch milliseconds before which no automatic growth starts; usually 0
 * @param failures those for this target
 * @param pauseMillis how long the last switch delayed requests, if its driver survived it
 */
public record ReshardingRecord(
    int target,
    boolean manual,
    long postponedUntil,
    Failures failures,
    Optional<Long> pauseMillis,
    Progress progress) {
  public static final ReshardingRecord NONE =
      new ReshardingRecord(0, false, 0, Failures.NONE, Optional.empty(), Progress.NONE);

  /**
   * The failed attempts.
   *
   * @param largeShards the new shards that were larger than planned, in thousandths of the keyspace
   */
  public record Failures(int count, String last, SortedMap<Integer, Integer> largeShards) {
    public static final Failures NONE = new Failures(0, "", Collections.emptySortedMap());
  }

  /**
   * The driver's report for operators. No decision depends on it.
   *
   * @param caughtUp whether the copy is ready for the switch
   * @param obstacle why the next step waits
   * @param warning about the capacity for automatic growth, or a silent retired shard
   * @param missingNodes how many more nodes a resharding that is due needs
   */
  public record Progress(
      long copied,
      long total,
      boolean caughtUp,
      String obstacle,
      String warning,
      int missingNodes) {
    public static final Progress NONE = waiting("");

    public static Progress waiting(String obstacle) {
      return new Progress(0, 0, false, obstacle, "", 0);
    }

    public static Progress warning(String warning) {
      return new Progress(0, 0, false, "", warning, 0);
    }

    public Progress needing(int nodes) {
      return new Progress(copied, total, caughtUp, obstacle, warning, nodes);
    }

    public Progress because(String why) {
      return new Progress(copied, total, caughtUp, why, warning, missingNodes);
    }
  }

  /** The state after an operator has asked for that many shards, or has cancelled with 0. */
  public ReshardingRecord requested(int shards) {
    return shards == target
        ? new ReshardingRecord(target, true, 0, failures, pauseMillis, progress)
        : new ReshardingRecord(shards, true, 0, Failures.NONE, Optional.empty(), Progress.NONE);
  }

  /** The state after an operator has turned automatic growth on, from that time or 0. */
  public ReshardingRecord growingFrom(long epochMillis) {
    var next =
        new ReshardingRecord(0, false, epochMillis, Failures.NONE, pauseMillis, Progress.NONE);
    return epochMillis == 0 ? next : next.with(Progress.waiting(next.postponement()));
  }

  public String postponement() {
    return "automatic growth is postponed until "
        + Instant.ofEpochMilli(postponedUntil).truncatedTo(ChronoUnit.SECONDS);
  }

  public ReshardingRecord started(int shards) {
    return new ReshardingRecord(shards, manual, 0, failures, Optional.empty(), Progress.NONE);
  }

  public ReshardingRecord failed(String why) {
    Failures more = new Failures(failures.count + 1, why, failures.largeShards);
    return new ReshardingRecord(target, manual, postponedUntil, more, pauseMillis, Progress.NONE);
  }

  public ReshardingRecord knowing(SortedMap<Integer, Integer> largeShards) {
    Failures known = new Failures(failures.count, failures.last, largeShards);
    return new ReshardingRecord(target, manual, postponedUntil, known, pauseMillis, progress);
  }

  /** The keyspace now has that many shards. Another target, set too late for this switch, stays. */
  public ReshardingRecord reached(int shards, Optional<Long> pause) {
    return new ReshardingRecord(
        shards == target ? 0 : target, manual, postponedUntil, Failures.NONE, pause, Progress.NONE);
  }

  public ReshardingRecord with(Progress other) {
    return new ReshardingRecord(target, manual, postponedUntil, failures, pauseMillis, other);
  }
}
