package dev.memdi.leaderless.core.version;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What one writer has added to a counter, whose value is the sum of all shares. Who sets or deletes
 * the counter takes away what it has seen of each share, and no more. So increments that were made
 * at the same time stay, and what was taken away never comes back.
 *
 * @param start the count of the writer's first increment; it begins anew when the counter is gone
 * @param sum of all increments since then
 * @param timedAt see {@link Timing#setAt}; the deadline is that of the version
 * @param taken the part of the sum that was taken away
 * @param takenAt the count of the last increment in that part, or 0
 * @param takenBy the write that took it away
 */
public record Share(
    long start, long sum, long timedAt, long taken, long takenAt, Optional<Dot> takenBy) {
  static Share from(long start) {
    return new Share(start, 0, 0, 0, 0, Optional.empty());
  }

  /** The versions of a counter after an increment. */
  public static List<Version> added(
      List<Version> before, Dot dot, long stamp, Timing timing, long delta) {
    Share share = from(dot.count());
    List<Version> versions = new ArrayList<>();
    for (Version version : before) {
      if (version.isShareOf(dot.writer())) {
        share = version.share().orElseThrow();
      } else {
        versions.add(version);
      }
    }
    versions.add(new Version(dot, stamp, timing.deadline(), share.plus(delta, timing.setAt())));
    return versions;
  }

  Share plus(long delta, long timed) {
    return new Share(start, sum + delta, timed, taken, takenAt, takenBy);
  }

  /** All of it is taken away by {@code by}, up to the increment {@code at}. */
  Share takenBy(Dot by, long at) {
    return new Share(start, sum, 0, sum, at, Optional.of(by));
  }

  /** What was taken away, without what was added later. */
  Share withoutTheRest() {
    return new Share(start, taken, 0, taken, takenAt, takenBy);
  }

  public long amount() {
    return sum - taken;
  }

  /** With what {@code other}, of the same start, says was taken away, if that is more. */
  Share withTakenOf(Share other) {
    return other.takesMoreThan(this)
        ? new Share(start, sum, timedAt, other.taken, other.takenAt, other.takenBy)
        : this;
  }

  private boolean takesMoreThan(Share other) {
    return takenAt == other.takenAt
        ? takenBy.isPresent() && takenBy.get().compareTo(other.takenBy.orElseThrow()) > 0
        : takenAt > other.takenAt;
  }
}
