package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.read;
import static dev.memdi.edge.resp.command.CommandRow.write;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.plan.StepAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Commands on keys that do not depend on the value, such as {@code DEL} and {@code RENAME}. */
public final class KeyCommands {

  private KeyCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        write("del", -2, KeyCommands::del).keys(KeySpec.ALL),
        write("unlink", -2, KeyCommands::del).keys(KeySpec.ALL).fast(),
        read("exists", -2, KeyCommands::exists).keys(KeySpec.ALL).fast(),
        read("touch", -2, KeyCommands::exists).keys(KeySpec.ALL).fast(),
        read("type", 2, KeyCommands::type).fast(),
        write("rename", 3, KeyCommands::rename).keys(KeySpec.TWO),
        write("renamenx", 3, KeyCommands::renamenx).keys(KeySpec.TWO).fast(),
        write("copy", -3, KeyCommands::copy).keys(KeySpec.TWO).denyOom(),
        write("cas", 4, KeyCommands::cas).denyOom().fast().group("memdi", Category.STRING),
        write("delifeq", 3, KeyCommands::delifeq).fast().group("memdi", Category.STRING));
  }

  private static Plan del(Call call) {
    return count(call, key -> new Step.Make(Operation.Delete.of(key)), StepAnswers::deleted);
  }

  private static Plan exists(Call call) {
    return count(call, Step.Peek::new, StepAnswers::found);
  }

  private static Plan count(
      Call call, Function<Key, Step> step, BiPredicate<StepAnswers, Integer> counts) {
    List<Step> steps = call.keys(1).stream().map(step).toList();
    return new Plan.Keyed(
        steps,
        answers -> {
          answers.checkAllDone();
          return Reply.integer(
              IntStream.range(0, answers.size()).filter(at -> counts.test(answers, at)).count());
        });
  }

  private static Plan type(Call call) {
    return Plan.one(
        new Step.Peek(call.key(1)),
        answers ->
            Reply.simple(
                answers.result(0) instanceof Result.Found found ? typeOf(found.value()) : "none"));
  }

  /** The name of a type that {@link Operation.Contains} returns as a value. */
  static String typeOf(Bytes found) {
    return found.isEmpty() ? "string" : found.utf8();
  }

  private static Plan rename(Call call) {
    return Plan.one(
        move(call, true),
        answers -> {
          if (!answers.held(0)) {
            throw noSuchKey();
          }
          return Reply.OK;
        });
  }

  private static Plan renamenx(Call call) {
    return Plan.one(
        move(call, false),
        answers -> {
          if (answers.keyWasMissing(0)) {
            throw noSuchKey();
          }
          return answers.oneIfHeld();
        });
  }

  private static Step move(Call call, boolean replace) {
    Key from = call.key(1);
    Key to = call.key(2);
    call.inOneShard(List.of(from, to));
    return new Step.Copy(from, to, true, replace);
  }

  private static CommandException noSuchKey() {
    return new CommandException("ERR no such key");
  }

  private static Plan copy(Call call) {
    boolean replace = false;
    int at = 3;
    while (at < call.size()) {
      switch (call.option(at)) {
        case "REPLACE" -> replace = true;
        case "DB" -> {
          at++;
          if (at == call.size()) {
            throw CommandException.syntax();
          }
          call.checkDatabase(at);
        }
        default -> throw CommandException.syntax();
      }
      at++;
    }
    Key from = call.key(1);
    Key to = call.key(2);
    if (from.equals(to)) {
      throw new CommandException("ERR source and destination objects are the same");
    }
    call.inOneShard(List.of(from, to));
    return Plan.one(new Step.Copy(from, to, false, replace), StepAnswers::oneIfHeld);
  }

  private static Plan cas(Call call) {
    Step step =
        new Step.Make(
            new Operation.Set(
                call.key(1), call.word(3), Expiry.KEEP, new Condition.Holds(call.word(2))));
    return Plan.one(step, StepAnswers::oneIfHeld);
  }

  private static Plan delifeq(Call call) {
    Step step = new Step.Make(new Operation.Delete(call.key(1), new Condition.Holds(call.word(2))));
    return Plan.one(step, StepAnswers::oneIfHeld);
  }
}
