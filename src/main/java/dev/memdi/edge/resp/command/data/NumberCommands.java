package dev.memdi.edge.resp.command.data;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Command.Keys;
import dev.memdi.edge.resp.dispatch.CommandException;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.dispatch.StepAnswers;
import dev.memdi.edge.resp.protocol.Numbers;
import dev.memdi.edge.resp.protocol.Reply;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Commands that add to or subtract from numbers, such as {@code INCR}. */
public final class NumberCommands {
  private static final String FLAGS = "write,denyoom,fast";

  private NumberCommands() {}

  public static List<Command> rows() {
    CommandRow row = new CommandRow("string", Category.STRING);
    return List.of(
        row.batched(
            "incr", 2, FLAGS, Need.WRITE, Keys.ONE, "Adds 1 to an integer", call -> add(call, 1)),
        row.batched(
            "decr",
            2,
            FLAGS,
            Need.WRITE,
            Keys.ONE,
            "Subtracts 1 from an integer",
            call -> add(call, -1)),
        row.batched(
            "incrby",
            3,
            FLAGS,
            Need.WRITE,
            Keys.ONE,
            "Adds a number to an integer",
            call -> add(call, call.integer(2))),
        row.batched(
            "decrby",
            3,
            FLAGS,
            Need.WRITE,
            Keys.ONE,
            "Subtracts a number from an integer",
            NumberCommands::decrby),
        row.batched(
            "incrbyfloat",
            3,
            FLAGS,
            Need.WRITE,
            Keys.ONE,
            "Adds a number to a decimal number, exactly, with at most 17 decimal places",
            NumberCommands::incrbyfloat));
  }

  private static Plan add(Call call, long delta) {
    return Plan.one(
        new Step.Make(new Operation.Increment(call.key(1), delta)),
        answers -> {
          Bytes sum = answers.updated(0);
          return Reply.integer(Long.parseLong(sum.utf8()));
        });
  }

  private static Plan decrby(Call call) {
    long delta = call.integer(2);
    if (delta == Long.MIN_VALUE) {
      throw new CommandException("ERR decrement would overflow");
    }
    return add(call, -delta);
  }

  private static Plan incrbyfloat(Call call) {
    BigDecimal delta = Numbers.decimal(call.word(2)).orElseThrow(NumberCommands::notAFloat);
    return Plan.one(
        new Step.AddDecimal(call.key(1), delta),
        answers -> Reply.bulk(decimalSum(answers, NumberCommands::notAFloat)));
  }

  /** The sum of decimal numbers, or the error of Redis if there is none. */
  static Bytes decimalSum(StepAnswers answers, Supplier<CommandException> notAFloat) {
    Optional<Refusal> refusal = answers.refusal(0);
    if (refusal.isPresent()
        && refusal.get() instanceof Refusal.Invalid invalid
        && !invalid.isWrongType()
        && !invalid.isLackOfLeaders()) {
      throw notAFloat.get();
    }
    if (refusal.filter(Refusal.Overflow.class::isInstance).isPresent()) {
      throw new CommandException("ERR increment would produce NaN or Infinity");
    }
    return answers.updated(0);
  }

  private static CommandException notAFloat() {
    return new CommandException("ERR value is not a valid float");
  }
}
