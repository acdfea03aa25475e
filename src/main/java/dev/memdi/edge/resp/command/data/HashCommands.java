package dev.memdi.edge.resp.command.data;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Refusal;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Command.Keys;
import dev.memdi.edge.resp.dispatch.CommandException;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.protocol.Numbers;
import dev.memdi.edge.resp.protocol.Reply;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Commands on hashes, such as {@code HSET}. */
public final class HashCommands {
  private static final String WRITE = "write,denyoom,fast";
  private static final String FAST_READ = "readonly,fast";

  private HashCommands() {}

  public static List<Command> rows() {
    return List.of(
        write("hset", -4, "Sets fields of a hash; keeps its TTL", hash -> hash.count(put(hash))),
        write(
            "hmset",
            -4,
            "The old form of HSET",
            hash ->
                hash.edit(
                    put(hash),
                    answers -> {
                      answers.all();
                      return Reply.OK;
                    })),
        write(
            "hsetnx",
            4,
            "Sets a field of a hash if it does not exist",
            hash ->
                hash.count(
                    new ElementEdit.Put(
                        List.of(new Element(hash.call().word(2), hash.call().word(3))), false))),
        write("hincrby", 4, "Adds a number to an integer in a hash", HashCommands::increase),
        write(
            "hincrbyfloat",
            4,
            "Adds a number to a decimal number in a hash, as INCRBYFLOAT does",
            HashCommands::increaseDecimal),
        row(
            "hdel",
            -3,
            "write,fast",
            Need.WRITE,
            "Deletes fields of a hash; the key goes with its last field",
            hash -> hash.count(new ElementEdit.Remove(hash.names(2)))),
        read(
            "hget",
            3,
            FAST_READ,
            "Returns the value of a field",
            hash -> hash.one(value -> value.map(Reply::bulk).orElse(Reply.NULL))),
        read(
            "hmget",
            -3,
            FAST_READ,
            "Returns the values of fields",
            hash -> hash.each(value -> value.map(Reply::bulk).orElse(Reply.NULL))),
        read(
            "hexists",
            3,
            FAST_READ,
            "Returns whether a field exists",
            hash -> hash.one(value -> Reply.integer(value.isPresent() ? 1 : 0))),
        read(
            "hstrlen",
            3,
            FAST_READ,
            "Returns the length of a field's value in bytes",
            hash -> hash.one(value -> Reply.integer(value.map(Bytes::length).orElse(0)))),
        read("hlen", 2, FAST_READ, "Returns the number of fields", CollectionCall::size),
        read(
            "hgetall",
            2,
            "readonly",
            "Returns all fields and values, in the order of the fields",
            hash -> hash.query(new ElementQuery.All(true), answers -> map(answers.elements(0)))),
        read("hkeys", 2, "readonly", "Returns all fields", hash -> all(hash, false, Element::name)),
        read("hvals", 2, "readonly", "Returns all values", hash -> all(hash, true, Element::value)),
        read(
            "hscan",
            -3,
            "readonly",
            "Iterates over the fields of a hash; MATCH, COUNT. A cursor is valid only at the node"
                + " that returned it",
            hash ->
                hash.scan(field -> List.of(Reply.bulk(field.name()), Reply.bulk(field.value())))));
  }

  private static Command write(
      String name, int arity, String summary, Function<CollectionCall, Plan> action) {
    return row(name, arity, WRITE, Need.WRITE, summary, action);
  }

  private static Command read(
      String name, int arity, String flags, String summary, Function<CollectionCall, Plan> action) {
    return row(name, arity, flags, Need.READ, summary, action);
  }

  private static Command row(
      String name,
      int arity,
      String flags,
      Need needs,
      String summary,
      Function<CollectionCall, Plan> action) {
    return new CommandRow("hash", Category.HASH)
        .batched(
            name,
            arity,
            flags,
            needs,
            Keys.ONE,
            summary,
            call -> action.apply(new CollectionCall(call, CollectionType.HASH)));
  }

  private static ElementEdit put(CollectionCall hash) {
    Call call = hash.call();
    if (call.size() % 2 != 0) {
      throw new CommandException(
          "ERR wrong number of arguments for '" + call.command().name() + "' command");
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
          return Reply.integer(Long.parseLong(answers.updated(0).utf8()));
        });
  }

  private static Plan increaseDecimal(CollectionCall hash) {
    BigDecimal delta =
        Numbers.decimal(hash.call().word(3))
            .orElseThrow(() -> new CommandException("ERR value is not a valid float"));
    return hash.edit(
        new ElementEdit.IncreaseDecimal(hash.call().word(2), delta),
        answers ->
            Reply.bulk(
                NumberCommands.decimalSum(
                    answers, () -> new CommandException("ERR hash value is not a float"))));
  }
}
