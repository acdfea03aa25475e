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
import dev.memdi.command.Planner;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import dev.memdi.command.string.NumberCommands;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Commands on hashes, such as {@code HSET}. */
public final class HashCommands {

  private HashCommands() {}

  public static List<DataCommand> rows() {
    return Stream.concat(planners().stream(), FieldValueCommands.rows().stream()).toList();
  }

  private static List<DataCommand> planners() {
    return List.of(
        write(
                "hset",
                -4,
                onHash(hash -> hash.count(put(hash))),
                "Sets fields of a hash; keeps its TTL")
            .denyOom()
            .fast(),
        write("hmset", -4, onHash(HashCommands::hmset), "The old form of HSET").denyOom().fast(),
        write(
                "hsetnx",
                4,
                onHash(HashCommands::hsetnx),
                "Sets a field of a hash if it does not exist")
            .denyOom()
            .fast(),
        update(
                "hincrby",
                4,
                onHash(HashCommands::increase),
                "Adds a number to an integer in a hash")
            .denyOom()
            .fast(),
        update(
                "hincrbyfloat",
                4,
                onHash(HashCommands::increaseDecimal),
                "Adds a number to a decimal number in a hash, as INCRBYFLOAT does")
            .denyOom()
            .fast(),
        write(
                "hdel",
                -3,
                onHash(CollectionCall::remove),
                "Deletes fields of a hash; the key goes with its last field")
            .fast(),
        read(
                "hget",
                3,
                onHash(hash -> hash.one(HashCommands::value)),
                "Returns the value of a field")
            .fast(),
        read(
                "hmget",
                -3,
                onHash(hash -> hash.each(HashCommands::value)),
                "Returns the values of fields")
            .fast(),
        read(
                "hexists",
                3,
                onHash(hash -> hash.one(CollectionCall::exists)),
                "Returns whether a field exists")
            .fast(),
        read(
                "hstrlen",
                3,
                onHash(hash -> hash.one(HashCommands::length)),
                "Returns the length of a field's value in bytes")
            .fast(),
        read("hlen", 2, onHash(CollectionCall::size), "Returns the number of fields").fast(),
        read(
            "hgetall",
            2,
            onHash(HashCommands::hgetall),
            "Returns all fields and values, in the order of the fields"),
        read("hkeys", 2, onHash(hash -> all(hash, false)), "Returns all fields"),
        read("hvals", 2, onHash(hash -> all(hash, true)), "Returns all values"));
  }

  private static Planner onHash(Function<CollectionCall, StepPlan> action) {
    return in -> action.apply(new CollectionCall(in, CollectionType.HASH));
  }

  private static StepPlan hmset(CollectionCall hash) {
    return hash.edit(put(hash), StepAnswers::ok);
  }

  private static StepPlan hsetnx(CollectionCall hash) {
    Element field = new Element(hash.in().argument(2), hash.in().argument(3));
    return hash.count(new ElementEdit.Put(List.of(field), false));
  }

  private static StepPlan hgetall(CollectionCall hash) {
    return hash.query(
        new ElementQuery.All(true),
        answers -> ReplyValue.map(PackedList.bulks(answers.elements(0), true, true)));
  }

  private static ReplyValue value(Optional<Bytes> found) {
    return found.map(ReplyValue::bulk).orElse(ReplyValue.NULL);
  }

  private static ReplyValue length(Optional<Bytes> found) {
    return ReplyValue.integer(found.map(Bytes::length).orElse(0));
  }

  private static ElementEdit put(CollectionCall hash) {
    Arguments in = hash.in();
    if (in.size() % 2 != 0) {
      throw CommandException.arity(in.command());
    }
    Element[] fields = new Element[in.size() / 2 - 1];
    for (int i = 0; i < fields.length; i++) {
      fields[i] = new Element(in.argument(2 * i + 2), in.argument(2 * i + 3));
    }
    return new ElementEdit.Put(List.of(fields), true);
  }

  private static StepPlan all(CollectionCall hash, boolean values) {
    return hash.query(
        new ElementQuery.All(values),
        answers -> ReplyValue.array(PackedList.bulks(answers.elements(0), !values, values)));
  }

  private static StepPlan increase(CollectionCall hash) {
    return hash.edit(
        new ElementEdit.Increase(hash.in().argument(2), hash.in().integer(3)),
        answers -> {
          if (answers.refusal(0).filter(Refusal.NotAnInteger.class::isInstance).isPresent()) {
            throw new CommandException("ERR hash value is not an integer");
          }
          return NumberCommands.integerSum(answers);
        });
  }

  private static StepPlan increaseDecimal(CollectionCall hash) {
    BigDecimal delta =
        NumberCommands.increment(hash.in().argument(3), "ERR value is NaN or Infinity");
    return hash.edit(
        new ElementEdit.IncreaseDecimal(hash.in().argument(2), delta),
        answers ->
            ReplyValue.bulk(
                NumberCommands.decimalSum(
                    answers, () -> new CommandException("ERR hash value is not a float"))));
  }
}
