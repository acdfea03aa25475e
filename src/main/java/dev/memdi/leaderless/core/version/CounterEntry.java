package dev.memdi.leaderless.core.version;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One writer's entry in a counter CRDT, whose value is the sum of all entries. A {@code SET} or
 * {@code DEL} cancels exactly the increments that it has seen (observed reset). So concurrent
 * increments stay, and cancelled ones never come back.
 *
 * @param start the count of the writer's first increment; it starts again when the counter is gone
 * @param sum of all increments since then
 * @param timedAt see {@link Timing#setAt}; the deadline is that of the version
 * @param cancelled the cancelled part of the sum
 * @param cancelledAt the count of the last increment in that part, or 0
 * @param cancelledBy the write that cancelled it
 */
public record CounterEntry(
    long start,
    long sum,
    long timedAt,
    long cancelled,
    long cancelledAt,
    Optional<Dot> cancelledBy) {
  static CounterEntry from(long start) {
    return new CounterEntry(start, 0, 0, 0, 0, Optional.empty());
  }

  /** The versions of a counter after an increment. */
  public static List<Version> added(
      List<Version> before, Dot dot, long stamp, Timing timing, long delta) {
    CounterEntry counter = from(dot.count());
    List<Version> versions = new ArrayList<>();
    for (Version version : before) {
      if (version.isCounterOf(dot.writer())) {
        counter = version.counter().orElseThrow();
      } else {
        versions.add(version);
      }
    }
    versions.add(new Version(dot, stamp, timing.deadline(), counter.plus(delta, timing.setAt())));
    return versions;
  }

  CounterEntry plus(long delta, long timed) {
    return new CounterEntry(start, sum + delta, timed, cancelled, cancelledAt, cancelledBy);
  }

  /** Cancels the whole sum, up to the increment {@code at}. */
  CounterEntry cancelledBy(Dot by, long at) {
    return new CounterEntry(start, sum, 0, sum, at, Optional.of(by));
  }

  /** The cancelled part alone, without later increments. */
  CounterEntry withoutTheRest() {
    return new CounterEntry(start, cancelled, 0, cancelled, cancelledAt, cancelledBy);
  }

  public long amount() {
    return sum - cancelled;
  }

  /** Adopts the cancelled part of {@code other}, which has the same start, if that is larger. */
  CounterEntry withCancelledOf(CounterEntry other) {
    return other.cancelsMoreThan(this)
        ? new CounterEntry(
            start, sum, timedAt, other.cancelled, other.cancelledAt, other.cancelledBy)
        : this;
  }

  private boolean cancelsMoreThan(CounterEntry other) {
    return cancelledAt == other.cancelledAt
        ? cancelledBy.isPresent()
            && cancelledBy.get().compareTo(other.cancelledBy.orElseThrow()) > 0
        : cancelledAt > other.cancelledAt;
  }
}
