package dev.memdi.command.key;

import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import java.time.Duration;
import java.util.OptionalLong;

/** The time units in commands. */
public enum TtlUnit {
  SECONDS(1000),
  MILLIS(1);

  /**
   * A deadline of {@link Long#MAX_VALUE} would mean that there is none. The day is for a shard
   * whose clock is ahead.
   */
  private static final long LATEST = Long.MAX_VALUE - Duration.ofDays(1).toMillis();

  private final long millis;

  TtlUnit(long millis) {
    this.millis = millis;
  }

  /** Parses a TTL, which must be positive. */
  public Ttl fromNow(Arguments in, int at) {
    if (in.integer(at) <= 0) {
      throw invalid(in);
    }
    return anyFromNow(in, at);
  }

  /** Parses a TTL, which may be zero or negative. */
  public Ttl anyFromNow(Arguments in, int at) {
    long ttl = inMillis(in, at);
    long now = in.epochMillis();
    if (ttl > Long.MAX_VALUE - now) {
      throw invalid(in);
    }
    return new Ttl(Duration.ofMillis(Math.min(ttl, LATEST - now)), OptionalLong.empty());
  }

  /** Parses a positive Unix time; returns the time until then. */
  public Ttl untilPositive(Arguments in, int at) {
    if (in.integer(at) <= 0) {
      throw invalid(in);
    }
    return until(in, at);
  }

  /** Parses any Unix time; returns the time until then. */
  public Ttl until(Arguments in, int at) {
    long moment = inMillis(in, at);
    long now = in.epochMillis();
    long left = moment < 0 ? moment : Math.min(moment, LATEST) - now;
    return new Ttl(Duration.ofMillis(left), OptionalLong.of(now));
  }

  private long inMillis(Arguments in, int at) {
    long number = in.integer(at);
    if (number > Long.MAX_VALUE / millis || number < Long.MIN_VALUE / millis) {
      throw invalid(in);
    }
    return number * millis;
  }

  /** Converts milliseconds to this unit, rounded. */
  public long fromMillis(long inMillis) {
    return inMillis / millis + (2 * (inMillis % millis) >= millis ? 1 : 0);
  }

  private static CommandException invalid(Arguments in) {
    return new CommandException("ERR invalid expire time in '" + in.command() + "' command");
  }
}
