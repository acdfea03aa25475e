package dev.memdi.command.key;

import static dev.memdi.command.Planner.read;
import static dev.memdi.command.Planner.update;
import static dev.memdi.command.Planner.write;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Commands on keys that do not depend on the value, such as {@code DEL} and {@code RENAME}. */
public final class KeyCommands {

  private static final KeySpec DELETED = KeySpec.range(1, -1, 1, KeySpec.Access.WRITE);
  private static final KeySpec TARGET = KeySpec.at(2, KeySpec.Access.WRITE);
  private static final KeySpec MOVED = KeySpec.ONE.then(TARGET);
  private static final KeySpec FROM_TO = KeySpec.at(1, KeySpec.Access.READ).then(TARGET);

  private KeyCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        write("del", -2, KeyCommands::del, "Deletes keys").keys(DELETED),
        write("unlink", -2, KeyCommands::del, "The same as DEL").keys(DELETED).fast(),
        read("exists", -2, KeyCommands::exists, "Returns how many of the keys exist")
            .keys(KeySpec.range(1, -1, 1, KeySpec.Access.READ))
            .fast(),
        read("touch", -2, KeyCommands::touch, "Like EXISTS, and counts as a use of the keys")
            .keys(KeySpec.range(1, -1, 1, KeySpec.Access.READ))
            .fast(),
        read(
                "type",
                2,
                KeyCommands::type,
                "Returns the type of a key: string, hash, set, or none if it does not exist")
            .fast(),
        write("rename", 3, KeyCommands::rename, "Renames a key").keys(MOVED),
        write("renamenx", 3, KeyCommands::renamenx, "Renames a key if the new name does not exist")
            .keys(MOVED)
            .fast(),
        update("move", 3, KeyCommands::moveToDatabase, "Moves a key to another database").fast(),
        write("copy", -3, KeyCommands::copy, "Copies a key; DB, REPLACE").keys(FROM_TO).denyOom());
  }

  /** Commands that Redis does not have. */
  public static List<DataCommand> comparingRows() {
    return List.of(
        update(
                "cas",
                4,
                KeyCommands::cas,
                "CAS key expected new: sets a key if it holds the expected value; keeps its TTL")
            .denyOom()
            .fast(),
        update(
                "delifeq",
                3,
                KeyCommands::delifeq,
                "DELIFEQ key value: deletes a key if it holds the value")
            .fast());
  }

  private static StepPlan del(Arguments in) {
    return count(in, key -> new Step.Make(Operation.Delete.of(key)), StepAnswers::deleted);
  }

  private static StepPlan exists(Arguments in) {
    return count(in, Step.Peek::new, StepAnswers::found);
  }

  /** Asking for the size of a hash counts as a use of any key, and reads no value. */
  private static StepPlan touch(Arguments in) {
    if (!in.context().hasLeaders()) { // no use is recorded without leaders
      return exists(in);
    }
    return new StepPlan(
        in.keys(1).stream()
            .map(key -> new Operation.Elements(key, CollectionType.HASH, new ElementQuery.Size()))
            .<Step>map(Step.Inspect::new)
            .toList(),
        answers ->
            ReplyValue.integer(
                IntStream.range(0, answers.size())
                    .filter(at -> answers.isOfWrongType(at) || answers.counted(at) > 0)
                    .count()));
  }

  private static StepPlan count(
      Arguments in, Function<Key, Step> step, BiPredicate<StepAnswers, Integer> counts) {
    List<Step> steps = in.keys(1).stream().map(step).toList();
    return new StepPlan(
        steps,
        answers -> {
          answers.checkAllDone();
          return ReplyValue.integer(
              IntStream.range(0, answers.size()).filter(at -> counts.test(answers, at)).count());
        });
  }

  private static StepPlan type(Arguments in) {
    return StepPlan.one(
        new Step.Peek(in.key(1)),
        answers ->
            new ReplyValue.Simple(
                answers.result(0) instanceof Result.Found found ? typeOf(found.value()) : "none"));
  }

  /** The name of a type that {@link Operation.Contains} returns as a value. */
  public static String typeOf(Bytes found) {
    return found.isEmpty() ? "string" : found.utf8();
  }

  private static StepPlan rename(Arguments in) {
    return StepPlan.one(
        move(in, true),
        answers -> {
          if (!answers.held(0)) {
            throw CommandException.noSuchKey();
          }
          return ReplyValue.OK;
        });
  }

  private static StepPlan renamenx(Arguments in) {
    return StepPlan.one(
        move(in, false),
        answers -> {
          if (answers.keyWasMissing(0)) {
            throw CommandException.noSuchKey();
          }
          return answers.oneIfHeld();
        });
  }

  private static Step move(Arguments in, boolean replace) {
    Key from = in.key(1);
    Key to = in.key(2);
    in.context().requireTogether(List.of(from, to));
    return new Step.Copy(from, to, true, replace);
  }

  private static StepPlan moveToDatabase(Arguments in) {
    if (in.context().redirects()) {
      throw CommandException.inClusterMode("MOVE");
    }
    Key to = in.context().keyOf(in.database(2, "MOVE"), in.argument(1));
    return transfer(in, new Step.Copy(in.key(1), to, true, false));
  }

  private static StepPlan copy(Arguments in) {
    int database = in.context().database();
    boolean replace = false;
    for (int at = 3; at < in.size(); ) {
      switch (in.option(at++)) {
        case "REPLACE" -> replace = true;
        case "DB" -> database = in.database(at++, "Copying to another database");
        default -> throw CommandException.syntax();
      }
    }
    Key to = in.context().keyOf(database, in.argument(2));
    return transfer(in, new Step.Copy(in.key(1), to, false, replace));
  }

  private static StepPlan transfer(Arguments in, Step.Copy copy) {
    if (copy.from().equals(copy.to())) {
      throw new CommandException("ERR source and destination objects are the same");
    }
    in.context().requireTogether(copy.keys());
    return StepPlan.one(copy, StepAnswers::oneIfHeld);
  }

  private static StepPlan cas(Arguments in) {
    Step step =
        new Step.Make(
            new Operation.Set(
                in.key(1), in.argument(3), Expiry.KEEP, new Condition.Holds(in.argument(2))));
    return StepPlan.one(step, StepAnswers::oneIfHeld);
  }

  private static StepPlan delifeq(Arguments in) {
    Step step = new Step.Make(new Operation.Delete(in.key(1), new Condition.Holds(in.argument(2))));
    return StepPlan.one(in.hasNewOptions() ? in.onString(step) : step, StepAnswers::oneIfHeld);
  }
}
