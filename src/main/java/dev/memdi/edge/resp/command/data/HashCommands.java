package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.read;
import static dev.memdi.edge.resp.command.CommandRow.write;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Refusal;
import dev.memdi.command.CommandException;
import dev.memdi.command.Numbers;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.plan.StepAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Commands on hashes, such as {@code HSET}. */
public final class HashCommands {

  private HashCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        write("hset", -4, onHash(hash -> hash.count(put(hash)))).denyOom().fast(),
        write("hmset", -4, onHash(HashCommands::hmset)).denyOom().fast(),
        write("hsetnx", 4, onHash(HashCommands::hsetnx)).denyOom().fast(),
        write("hincrby", 4, onHash(HashCommands::increase)).denyOom().fast(),
        write("hincrbyfloat", 4, onHash(HashCommands::increaseDecimal)).denyOom().fast(),
        write("hdel", -3, onHash(CollectionCall::remove)).fast(),
        read("hget", 3, onHash(hash -> hash.one(HashCommands::value))).fast(),
        read("hmget", -3, onHash(hash -> hash.each(HashCommands::value))).fast(),
        read("hexists", 3, onHash(hash -> hash.one(CollectionCall::exists))).fast(),
        read("hstrlen", 3, onHash(hash -> hash.one(HashCommands::length))).fast(),
        read("hlen", 2, onHash(CollectionCall::size)).fast(),
        read("hgetall", 2, onHash(HashCommands::hgetall)),
        read("hkeys", 2, onHash(hash -> all(hash, false, Element::name))),
        read("hvals", 2, onHash(hash -> all(hash, true, Element::value))),
        read("hscan", -3, onHash(HashCommands::hscan)));
  }

  private static Command.Action onHash(Function<CollectionCall, Plan> action) {
    return call -> action.apply(new CollectionCall(call, CollectionType.HASH));
  }

  private static Plan hmset(CollectionCall hash) {
    return hash.edit(put(hash), StepAnswers::ok);
  }

  private static Plan hsetnx(CollectionCall hash) {
    Element field = new Element(hash.call().word(2), hash.call().word(3));
    return hash.count(new ElementEdit.Put(List.of(field), false));
  }

  private static Plan hgetall(CollectionCall hash) {
    return hash.query(new ElementQuery.All(true), answers -> map(answers.elements(0)));
  }

  private static Plan hscan(CollectionCall hash) {
    return hash.scan(field -> List.of(Reply.bulk(field.name()), Reply.bulk(field.value())));
  }

  private static Reply value(Optional<Bytes> found) {
    return found.map(Reply::bulk).orElse(Reply.NULL);
  }

  private static Reply length(Optional<Bytes> found) {
    return Reply.integer(found.map(Bytes::length).orElse(0));
  }

  private static ElementEdit put(CollectionCall hash) {
    Call call = hash.call();
    if (call.size() % 2 != 0) {
      throw CommandException.arity(call.command().name());
    }
    List<Element> fields = new ArrayList<>();
    for (int i = 2; i < call.size(); i += 2) {
      fields.add(new Element(call.word(i), call.word(i + 1)));
    }
    return new ElementEdit.Put(fields, true);
  }

  private static Plan all(CollectionCall hash, boolean values, Function<Element, Bytes> part) {
    return hash.query(
        new ElementQuery.All(values),
        answers -> Reply.array(answers.elements(0).stream().map(part).map(Reply::bulk).toList()));
  }

  private static Reply map(List<Element> fields) {
    return out -> {
      out.map(fields.size());
      for (Element field : fields) {
        out.bulk(field.name());
        out.bulk(field.value());
      }
    };
  }

  private static Plan increase(CollectionCall hash) {
    return hash.edit(
        new ElementEdit.Increase(hash.call().word(2), hash.call().integer(3)),
        answers -> {
          if (answers.refusal(0).filter(Refusal.NotAnInteger.class::isInstance).isPresent()) {
            throw new CommandException("ERR hash value is not an integer");
          }
          return NumberCommands.integerSum(answers);
        });
  }

  private static Plan increaseDecimal(CollectionCall hash) {
    BigDecimal delta = Numbers.decimal(hash.call().word(3)).orElseThrow(NumberCommands::notAFloat);
    return hash.edit(
        new ElementEdit.IncreaseDecimal(hash.call().word(2), delta),
        answers ->
            Reply.bulk(
                NumberCommands.decimalSum(
                    answers, () -> new CommandException("ERR hash value is not a float"))));
  }
}
