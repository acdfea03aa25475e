package dev.memdi.edge.resp.command.data;

import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.dispatch.Call;
import java.time.Duration;
import java.util.OptionalLong;

/** The time units in commands. */
enum TtlUnit {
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
  Ttl fromNow(Call call, int at) {
    if (call.integer(at) <= 0) {
      throw invalid(call);
    }
    return anyFromNow(call, at);
  }

  /** Parses a TTL, which may be zero or negative. */
  Ttl anyFromNow(Call call, int at) {
    long ttl = inMillis(call, at);
    long now = call.backend().clock().epochMillis();
    if (ttl > Long.MAX_VALUE - now) {
      throw invalid(call);
    }
    return new Ttl(Duration.ofMillis(Math.min(ttl, LATEST - now)), OptionalLong.empty());
  }

  /** Parses a positive Unix time; returns the time until then. */
  Ttl untilPositive(Call call, int at) {
    if (call.integer(at) <= 0) {
      throw invalid(call);
    }
    return until(call, at);
  }

  /** Parses any Unix time; returns the time until then. */
  Ttl until(Call call, int at) {
    long moment = inMillis(call, at);
    long now = call.backend().clock().epochMillis();
    long left = moment < 0 ? moment : Math.min(moment, LATEST) - now;
    return new Ttl(Duration.ofMillis(left), OptionalLong.of(now));
  }

  private long inMillis(Call call, int at) {
    long number = call.integer(at);
    if (number > Long.MAX_VALUE / millis || number < Long.MIN_VALUE / millis) {
      throw invalid(call);
    }
    return number * millis;
  }

  /** Converts milliseconds to this unit, rounded. */
  long fromMillis(long inMillis) {
    return inMillis / millis + (2 * (inMillis % millis) >= millis ? 1 : 0);
  }

  private static CommandException invalid(Call call) {
    return new CommandException(
        "ERR invalid expire time in '" + call.command().name() + "' command");
  }
}
