package dev.memdi.leaderless.core.version;

import dev.memdi.api.Bytes;
import java.util.Comparator;
import java.util.Optional;

/**
 * One value of a key. There are several if writes did not know of each other.
 *
 * @param dot the write that has set it
 * @param stamp decides between concurrent versions where only one may stay
 * @param deadline when it expires, in milliseconds of the wall clock, or {@link #NO_DEADLINE}
 * @param counter of a counter, which has no value
 * @param header of a collection, which has no value either
 */
public record Version(
    Dot dot,
    long stamp,
    long deadline,
    Bytes value,
    Optional<CounterEntry> counter,
    Optional<Header> header) {
  public static final long NO_DEADLINE = Long.MAX_VALUE;

  /** A stamp is a time in milliseconds, and a count of so many bits. */
  private static final int COUNT_BITS = 22;

  private static final int LONGEST_NUMBER = 20;

  /**
   * Of concurrent versions, the last one shows. Whom a write replaces is decided by what its
   * replica has seen, and never by stamps.
   */
  public static final Comparator<Version> BY_STAMP =
      Comparator.comparingLong(Version::stamp)
          .thenComparingLong(version -> version.dot().writer())
          .thenComparingLong(version -> version.dot().count());

  /** A value that was set. */
  public Version(Dot dot, long stamp, long deadline, Bytes value) {
    this(dot, stamp, deadline, value, Optional.empty(), Optional.empty());
  }

  /** A writer's share of a counter. */
  public Version(Dot dot, long stamp, long deadline, CounterEntry counter) {
    this(dot, stamp, deadline, Bytes.EMPTY, Optional.of(counter), Optional.empty());
  }

  /** A key that holds a collection. */
  public Version(Dot dot, long stamp, long deadline, Header header) {
    this(dot, stamp, deadline, Bytes.EMPTY, Optional.empty(), Optional.of(header));
  }

  /** The first stamp of a millisecond. */
  public static long stampAt(long millis) {
    return millis << COUNT_BITS;
  }

  /**
   * What is left of an expired value. Its deadline is negative, so it has expired by every clock,
   * and for earlier releases too.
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

  /** Whether it is neither a share nor a header. */
  public boolean isValue() {
    return !isCounter() && !isHeader();
  }

  public boolean isHeader() {
    return header.isPresent();
  }

  public boolean isCounter() {
    return counter.isPresent();
  }

  /** Whether all of it was taken away. It stays until every replica knows that. */
  public boolean isCancelled() {
    return counter.isPresent() && counter.get().cancelledAt() == dot.count();
  }

  public boolean isCounterOf(long writer) {
    return counter.isPresent() && dot.writer() == writer;
  }

  /** After a write that has seen this share. */
  public Version cancelledBy(Dot by) {
    return new Version(dot, 0, NO_DEADLINE, counter.orElseThrow().cancelledBy(by, dot.count()));
  }

  /** What was taken away from the share, without what was added later. */
  public Optional<Version> cancelledPart() {
    return counter
        .filter(each -> each.cancelledAt() > 0)
        .map(each ->
            new Version(
                new Dot(dot.writer(), each.cancelledAt()), 0, NO_DEADLINE, each.withoutTheRest()));
  }

  /**
   * The share after what {@code cancelled} says was taken away, if that is about the same share.
   */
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
    if (value.isEmpty() || value.length() > LONGEST_NUMBER) {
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
