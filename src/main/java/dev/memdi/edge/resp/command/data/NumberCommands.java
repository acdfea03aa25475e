package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.write;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.Numbers;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.plan.StepAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Commands that add to or subtract from numbers, such as {@code INCR}. */
public final class NumberCommands {

  private NumberCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        write("incr", 2, call -> add(call, 1)).denyOom().fast(),
        write("decr", 2, call -> add(call, -1)).denyOom().fast(),
        write("incrby", 3, call -> add(call, call.integer(2))).denyOom().fast(),
        write("decrby", 3, NumberCommands::decrby).denyOom().fast(),
        write("incrbyfloat", 3, NumberCommands::incrbyfloat).denyOom().fast());
  }

  private static Plan add(Call call, long delta) {
    return Plan.one(
        new Step.Make(new Operation.Increment(call.key(1), delta)), NumberCommands::integerSum);
  }

  static Reply integerSum(StepAnswers answers) {
    return Reply.integer(Long.parseLong(answers.updated(0).utf8()));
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

  static CommandException notAFloat() {
    return new CommandException("ERR value is not a valid float");
  }
}
