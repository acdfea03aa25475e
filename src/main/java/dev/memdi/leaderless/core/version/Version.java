package dev.memdi.leaderless.core.version;

import dev.memdi.api.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One version of a key. Concurrent writes leave several: the siblings.
 *
 * @param dot the write that has set it
 * @param stamp decides between concurrent versions if only one may show
 * @param deadline when it expires, in milliseconds of the wall clock, or {@link #NO_DEADLINE}
 * @param counter its entry in a counter, instead of a value
 * @param header that of a collection, instead of a value
 */
public record Version(
    Dot dot,
    long stamp,
    long deadline,
    Bytes value,
    Optional<CounterEntry> counter,
    Optional<Header> header) {
  public static final long NO_DEADLINE = Long.MAX_VALUE;

  /** A stamp is a hybrid timestamp: milliseconds, and a count with this many bits. */
  private static final int COUNT_BITS = 22;

  private static final int MAX_NUMBER = 20;

  /**
   * Last write wins among concurrent versions. Only the causal context decides what a write
   * replaces, never the stamps.
   */
  public static final Comparator<Version> BY_STAMP =
      Comparator.comparingLong(Version::stamp)
          .thenComparingLong(version -> version.dot().writer())
          .thenComparingLong(version -> version.dot().count());

  /** A value that was set. */
  public Version(Dot dot, long stamp, long deadline, Bytes value) {
    this(dot, stamp, deadline, value, Optional.empty(), Optional.empty());
  }

  /** A writer's entry in a counter. */
  public Version(Dot dot, long stamp, long deadline, CounterEntry counter) {
    this(dot, stamp, deadline, Bytes.EMPTY, Optional.of(counter), Optional.empty());
  }

  /** A key that holds a collection. */
  public Version(Dot dot, long stamp, long deadline, Header header) {
    this(dot, stamp, deadline, Bytes.EMPTY, Optional.empty(), Optional.of(header));
  }

  /** The dots of the versions that meet a condition. */
  public static DotSet dots(List<Version> versions, Predicate<Version> which) {
    DotSet dots = DotSet.NONE;
    for (Version version : versions) {
      dots = which.test(version) ? dots.union(version.dot) : dots;
    }
    return dots;
  }

  /** The first stamp of a millisecond. */
  public static long stampAt(long millis) {
    return millis << COUNT_BITS;
  }

  /**
   * The tombstone of this expired value. Its deadline is negative, so it has expired on every node.
   */
  public Version tombstone() {
    return new Version(dot, stamp, -expiresAt(), Bytes.EMPTY);
  }

  public boolean isTombstone() {
    return deadline < 0;
  }

  /** The deadline, which for a tombstone is that of its value. */
  long expiresAt() {
    return Math.abs(deadline);
  }

  /** Whether it is neither a counter entry nor a header. */
  public boolean isValue() {
    return !isCounter() && !isHeader();
  }

  public boolean isHeader() {
    return header.isPresent();
  }

  public boolean isCounter() {
    return counter.isPresent();
  }

  /** Whether this counter entry is wholly cancelled. It stays until every replica knows that. */
  public boolean isCancelled() {
    return counter.isPresent() && counter.get().cancelledAt() == dot.count();
  }

  public boolean isCounterOf(long writer) {
    return counter.isPresent() && dot.writer() == writer;
  }

  /** The write that has cancelled this counter entry, or a part of it. */
  public Dot cancellation() {
    return counter.orElseThrow().cancelledBy().orElseThrow();
  }

  /** This counter entry after a write that has cancelled all of it. */
  public Version cancelledBy(Dot by) {
    return new Version(dot, 0, NO_DEADLINE, counter.orElseThrow().cancelledBy(by, dot.count()));
  }

  /** The cancelled part of this counter entry, without later increments. */
  public Optional<Version> cancelledPart() {
    return counter
        .filter(each -> each.cancelledAt() > 0)
        .map(each ->
            new Version(
                new Dot(dot.writer(), each.cancelledAt()), 0, NO_DEADLINE, each.withoutTheRest()));
  }

  /** This counter entry with another replica's cancellation, if that is of the same entry. */
  public Version withCancelled(Optional<Version> cancelled) {
    CounterEntry mine = counter.orElseThrow();
    return cancelled
        .flatMap(Version::counter)
        .filter(other -> other.start() == mine.start())
        .map(other -> new Version(dot, stamp, deadline, mine.withCancelledOf(other)))
        .orElse(this);
  }

  /** The value, if it is a signed 64-bit integer in decimal. */
  public Optional<Long> number() {
    if (value.isEmpty() || value.length() > MAX_NUMBER) {
      return Optional.empty();
    }
    String text = value.utf8();
    try {
      long number = Long.parseLong(text);
      return Long.toString(number).equals(text) ? Optional.of(number) : Optional.empty();
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }
}
