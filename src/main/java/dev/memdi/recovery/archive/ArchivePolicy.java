package dev.memdi.recovery.archive;

import java.time.Duration;

/**
 * How often an archiver stores what.
 *
 * @param every the time between two points, while there are writes
 * @param keep for how long points can be restored
 * @param objectBytes an object ends with the block that reaches this size
 * @param minLogBytes fewer entries are quick to replay, so they are no reason for a new base
 */
public record ArchivePolicy(Duration every, Duration keep, int objectBytes, long minLogBytes) {
  private static final Duration DAY = Duration.ofDays(1);

  public static ArchivePolicy of(Duration every, Duration keep) {
    return new ArchivePolicy(every, keep, 8 << 20, 256 << 20);
  }

  /** The time between two bases. Retention deletes only what is older than a base. */
  public Duration baseEvery() {
    return keep.compareTo(DAY) < 0 ? keep : DAY;
  }
}
