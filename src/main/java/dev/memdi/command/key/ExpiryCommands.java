package dev.memdi.command.key;

import static dev.memdi.command.Planner.read;
import static dev.memdi.command.Planner.write;

import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Commands that set or read the TTL of a key. */
public final class ExpiryCommands {

  private ExpiryCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        write(
                "expire",
                -3,
                in -> retime(in, TtlUnit.SECONDS.anyFromNow(in, 2)),
                "Sets the TTL of a key in seconds; NX, XX, GT, LT")
            .fast(),
        write(
                "pexpire",
                -3,
                in -> retime(in, TtlUnit.MILLIS.anyFromNow(in, 2)),
                "Sets the TTL of a key in milliseconds; NX, XX, GT, LT")
            .fast(),
        write(
                "expireat",
                -3,
                in -> retime(in, TtlUnit.SECONDS.until(in, 2)),
                "Sets when a key expires, as a Unix time in seconds; NX, XX, GT, LT")
            .fast(),
        write(
                "pexpireat",
                -3,
                in -> retime(in, TtlUnit.MILLIS.until(in, 2)),
                "Sets when a key expires, as a Unix time in milliseconds; NX, XX, GT, LT")
            .fast(),
        write("persist", 2, ExpiryCommands::persist, "Removes the TTL of a key").fast(),
        read(
                "ttl",
                2,
                in -> ttl(in, TtlUnit.SECONDS, false),
                "Returns the TTL of a key in seconds; -1: no TTL, -2: no such key")
            .fast(),
        read(
                "pttl",
                2,
                in -> ttl(in, TtlUnit.MILLIS, false),
                "Returns the TTL of a key in milliseconds; -1: no TTL, -2: no such key")
            .fast(),
        read(
                "expiretime",
                2,
                in -> ttl(in, TtlUnit.SECONDS, true),
                "Returns when a key expires, as a Unix time in seconds; -1: never, -2: no such key")
            .fast(),
        read(
                "pexpiretime",
                2,
                in -> ttl(in, TtlUnit.MILLIS, true),
                "Returns when a key expires, as a Unix time in milliseconds; -1: never, -2: no such key")
            .fast());
  }

  private static StepPlan retime(Arguments in, Ttl ttl) {
    return StepPlan.one(
        ttl.exactly(new Step.Retime(in.key(1), Optional.of(ttl.left()), when(in)), in),
        StepAnswers::oneIfHeld);
  }

  private static Step.When when(Arguments in) {
    if (in.size() == 3) {
      return Step.When.ALWAYS;
    }
    Set<String> options = new LinkedHashSet<>();
    for (int at = 3; at < in.size(); at++) {
      String option = in.option(at);
      if (!List.of("NX", "XX", "GT", "LT").contains(option)) {
        throw new CommandException("ERR Unsupported option " + in.argument(at).utf8());
      }
      options.add(option);
    }
    if (options.contains("NX") && options.size() > 1) {
      throw new CommandException(
          "ERR NX and XX, GT or LT options at the same time are not compatible");
    }
    if (options.contains("GT") && options.contains("LT")) {
      throw new CommandException("ERR GT and LT options at the same time are not compatible");
    }
    if (options.contains("GT")) {
      return Step.When.LATER; // never holds for a key without a TTL
    }
    if (options.contains("LT")) {
      return options.contains("XX") ? Step.When.SOME_EARLIER : Step.When.EARLIER;
    }
    if (options.contains("NX")) {
      return Step.When.NONE;
    }
    return Step.When.SOME;
  }

  private static StepPlan persist(Arguments in) {
    return StepPlan.one(
        new Step.Retime(in.key(1), Optional.empty(), Step.When.SOME), StepAnswers::oneIfHeld);
  }

  private static StepPlan ttl(Arguments in, TtlUnit unit, boolean absolute) {
    Step peek = new Step.Peek(in.key(1));
    long asked = absolute ? in.epochMillis() : 0;
    // The exact answer comes through the log, which a client that reads locally does not want.
    boolean exact = absolute && in.context().hasLeaders() && in.context().readsAtLeaders();
    return StepPlan.one(
        exact ? new Step.AsOf(asked, peek) : peek,
        answers -> {
          if (!(answers.result(0) instanceof Result.Found found)) {
            return ReplyValue.integer(-2);
          }
          return ReplyValue.integer(
              found.ttl().isEmpty() ? -1 : unit.fromMillis(asked + found.ttl().get().toMillis()));
        });
  }
}
