package dev.memdi.command.key;

import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * The TTL in a command.
 *
 * @param from the Unix time from which it counts, if the client has named its end
 */
public record Ttl(Duration left, OptionalLong from) {
  /**
   * Parses the option {@code EX}, {@code PX}, {@code EXAT} or {@code PXAT} and the next argument.
   */
  public static Ttl ofOption(Arguments in, int at) {
    return switch (in.option(at)) {
      case "EX" -> TtlUnit.SECONDS.fromNow(in, at + 1);
      case "PX" -> TtlUnit.MILLIS.fromNow(in, at + 1);
      case "EXAT" -> TtlUnit.SECONDS.untilPositive(in, at + 1);
      case "PXAT" -> TtlUnit.MILLIS.untilPositive(in, at + 1);
      default -> throw CommandException.syntax();
    };
  }

  /** Lets the TTL in {@code step} end exactly at the named time, if the keyspace can do that. */
  public Step exactly(Step step, Arguments in) {
    return from.isPresent() && in.context().hasLeaders()
        ? new Step.AsOf(from.getAsLong(), step)
        : step;
  }
}
