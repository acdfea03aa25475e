package dev.memdi.command.key;

import static dev.memdi.command.Planner.read;
import static dev.memdi.command.Planner.write;
import static dev.memdi.command.key.TtlUnit.MILLIS;
import static dev.memdi.command.key.TtlUnit.SECONDS;

import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Planner;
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
        setter("expire", SECONDS, false, "the TTL of a key in seconds"),
        setter("pexpire", MILLIS, false, "the TTL of a key in milliseconds"),
        setter("expireat", SECONDS, true, "when a key expires, as a Unix time in seconds"),
        setter("pexpireat", MILLIS, true, "when a key expires, as a Unix time in milliseconds"),
        write("persist", 2, ExpiryCommands::persist, "Removes the TTL of a key").fast(),
        getter("ttl", SECONDS, false, "the TTL of a key in seconds"),
        getter("pttl", MILLIS, false, "the TTL of a key in milliseconds"),
        getter("expiretime", SECONDS, true, "when a key expires, as a Unix time in seconds"),
        getter("pexpiretime", MILLIS, true, "when a key expires, as a Unix time in milliseconds"));
  }

  private static DataCommand setter(String name, TtlUnit unit, boolean absolute, String what) {
    Planner planner = in -> retime(in, absolute ? unit.until(in, 2) : unit.anyFromNow(in, 2));
    return write(name, -3, planner, "Sets " + what + "; NX, XX, GT, LT").fast();
  }

  private static DataCommand getter(String name, TtlUnit unit, boolean absolute, String what) {
    String codes = "; -1: " + (absolute ? "never" : "no TTL") + ", -2: no such key";
    return read(name, 2, in -> ttl(in, unit, absolute), "Returns " + what + codes).fast();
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
    return options.contains("NX") ? Step.When.NONE : Step.When.SOME;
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
