package dev.memdi.edge.resp.command.data;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.dispatch.Call;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * The TTL in a command.
 *
 * @param from the Unix time from which it counts, if the client has named its end
 */
record Ttl(Duration left, OptionalLong from) {
  /** Parses the option {@code EX}, {@code PX}, {@code EXAT} or {@code PXAT} and the next word. */
  static Ttl ofOption(Call call, int at) {
    return switch (call.option(at)) {
      case "EX" -> TtlUnit.SECONDS.fromNow(call, at + 1);
      case "PX" -> TtlUnit.MILLIS.fromNow(call, at + 1);
      case "EXAT" -> TtlUnit.SECONDS.untilPositive(call, at + 1);
      case "PXAT" -> TtlUnit.MILLIS.untilPositive(call, at + 1);
      default -> throw CommandException.syntax();
    };
  }

  /** Lets the TTL in {@code step} end exactly at the named time, if the keyspace can do that. */
  Step exactly(Step step, Call call) {
    return from.isPresent() && call.client().leadersHave(ClusterView.Node.EXACT_EXPIRY)
        ? new Step.AsOf(from.getAsLong(), step)
        : step;
  }
}
