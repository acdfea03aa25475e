package dev.memdi.command.hash;

import static dev.memdi.command.Planner.read;
import static dev.memdi.command.Planner.update;
import static dev.memdi.command.Planner.write;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.PackedList;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionCall;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import dev.memdi.command.string.NumberCommands;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Commands on hashes, such as {@code HSET}. */
public final class HashCommands {

  private static final CollectionCall HASH = new CollectionCall(CollectionType.HASH);

  private HashCommands() {}

  public static List<DataCommand> rows() {
    return Stream.concat(planners().stream(), FieldValueCommands.rows().stream()).toList();
  }

  private static List<DataCommand> planners() {
    return List.of(
        write("hset", -4, in -> HASH.count(in, put(in)), "Sets fields of a hash; keeps its TTL")
            .denyOom()
            .fast(),
        write("hmset", -4, in -> HASH.edit(in, put(in), StepAnswers::ok), "The old form of HSET")
            .denyOom()
            .fast(),
        write("hsetnx", 4, HashCommands::hsetnx, "Sets a field of a hash if it does not exist")
            .denyOom()
            .fast(),
        update("hincrby", 4, HashCommands::increase, "Adds a number to an integer in a hash")
            .denyOom()
            .fast(),
        update(
                "hincrbyfloat",
                4,
                HashCommands::increaseDecimal,
                "Adds a number to a decimal number in a hash, as INCRBYFLOAT does")
            .denyOom()
            .fast(),
        write(
                "hdel",
                -3,
                HASH::remove,
                "Deletes fields of a hash; the key goes with its last field")
            .fast(),
        read("hget", 3, HASH.one(HashCommands::value), "Returns the value of a field").fast(),
        read("hmget", -3, HASH.each(HashCommands::value), "Returns the values of fields").fast(),
        read("hexists", 3, HASH.one(CollectionCall::exists), "Returns whether a field exists")
            .fast(),
        read(
                "hstrlen",
                3,
                HASH.one(HashCommands::length),
                "Returns the length of a field's value in bytes")
            .fast(),
        read("hlen", 2, HASH::size, "Returns the number of fields").fast(),
        read(
            "hgetall",
            2,
            HashCommands::hgetall,
            "Returns all fields and values, in the order of the fields"),
        read("hkeys", 2, in -> all(in, false), "Returns all fields"),
        read("hvals", 2, in -> all(in, true), "Returns all values"));
  }

  private static StepPlan hsetnx(Arguments in) {
    Element field = new Element(in.argument(2), in.argument(3));
    return HASH.count(in, new ElementEdit.Put(List.of(field), false));
  }

  private static StepPlan hgetall(Arguments in) {
    return HASH.query(
        in,
        new ElementQuery.All(true),
        answers -> ReplyValue.map(PackedList.bulks(answers.elements(0), true, true)));
  }

  private static ReplyValue value(Optional<Bytes> found) {
    return found.map(ReplyValue::bulk).orElse(ReplyValue.NULL);
  }

  private static ReplyValue length(Optional<Bytes> found) {
    return ReplyValue.integer(found.map(Bytes::length).orElse(0));
  }

  private static ElementEdit put(Arguments in) {
    if (in.size() % 2 != 0) {
      throw CommandException.arity(in.command());
    }
    Element[] fields = new Element[in.size() / 2 - 1];
    for (int i = 0; i < fields.length; i++) {
      fields[i] = new Element(in.argument(2 * i + 2), in.argument(2 * i + 3));
    }
    return new ElementEdit.Put(List.of(fields), true);
  }

  private static StepPlan all(Arguments in, boolean values) {
    return HASH.query(
        in,
        new ElementQuery.All(values),
        answers -> ReplyValue.array(PackedList.bulks(answers.elements(0), !values, values)));
  }

  private static StepPlan increase(Arguments in) {
    return HASH.edit(
        in,
        new ElementEdit.Increase(in.argument(2), in.integer(3)),
        answers -> {
          if (answers.refusal(0).filter(Refusal.NotAnInteger.class::isInstance).isPresent()) {
            throw new CommandException("ERR hash value is not an integer");
          }
          return NumberCommands.integerSum(answers);
        });
  }

  private static StepPlan increaseDecimal(Arguments in) {
    BigDecimal delta = NumberCommands.increment(in.argument(3), "ERR value is NaN or Infinity");
    return HASH.edit(
        in,
        new ElementEdit.IncreaseDecimal(in.argument(2), delta),
        answers ->
            ReplyValue.bulk(
                NumberCommands.decimalSum(
                    answers, () -> new CommandException("ERR hash value is not a float"))));
  }
}
