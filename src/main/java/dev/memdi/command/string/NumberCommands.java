package dev.memdi.command.string;

import static dev.memdi.command.Planner.update;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Doubles;
import dev.memdi.command.Numbers;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Commands that add to or subtract from numbers, such as {@code INCR}. */
public final class NumberCommands {
  private static final String NOT_FINITE = "ERR increment would produce NaN or Infinity";

  private NumberCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        update("incr", 2, in -> add(in, 1), "Adds 1 to an integer").denyOom().fast(),
        update("decr", 2, in -> add(in, -1), "Subtracts 1 from an integer").denyOom().fast(),
        update("incrby", 3, in -> add(in, in.integer(2)), "Adds a number to an integer")
            .denyOom()
            .fast(),
        update("decrby", 3, NumberCommands::decrby, "Subtracts a number from an integer")
            .denyOom()
            .fast(),
        update(
                "incrbyfloat",
                3,
                NumberCommands::incrbyfloat,
                "Adds a number to a decimal number, exactly, with at most 17 decimal places")
            .denyOom()
            .fast());
  }

  private static StepPlan add(Arguments in, long delta) {
    return StepPlan.one(
        new Step.Make(new Operation.Increment(in.key(1), delta)), NumberCommands::integerSum);
  }

  public static ReplyValue integerSum(StepAnswers answers) {
    return ReplyValue.integer(Numbers.parse(answers.updated(0)));
  }

  private static StepPlan decrby(Arguments in) {
    long delta = in.integer(2);
    if (delta == Long.MIN_VALUE) {
      throw new CommandException("ERR decrement would overflow");
    }
    return add(in, -delta);
  }

  private static StepPlan incrbyfloat(Arguments in) {
    BigDecimal delta = increment(in.argument(2), NOT_FINITE);
    return StepPlan.one(
        new Step.AddDecimal(in.key(1), delta),
        answers -> ReplyValue.bulk(decimalSum(answers, NumberCommands::notAFloat)));
  }

  /** Parses a decimal increment. Redis has an error of its own for an infinite one. */
  public static BigDecimal increment(Bytes argument, String ifInfinite) {
    BigDecimal delta = Numbers.decimal(argument);
    if (delta == null) {
      throw Double.isInfinite(Doubles.parse(argument))
          ? new CommandException(ifInfinite)
          : notAFloat();
    }
    return delta;
  }

  /** The sum of decimal numbers, or the error of Redis if there is none. */
  public static Bytes decimalSum(StepAnswers answers, Supplier<CommandException> notAFloat) {
    Optional<Refusal> refusal = answers.refusal(0);
    if (refusal.isPresent() && refusal.get().kind() == RefusalKind.NOT_A_DECIMAL) {
      throw notAFloat.get();
    }
    if (refusal.filter(Refusal.Overflow.class::isInstance).isPresent()) {
      throw new CommandException(NOT_FINITE);
    }
    return answers.updated(0);
  }

  public static CommandException notAFloat() {
    return new CommandException("ERR value is not a valid float");
  }
}
