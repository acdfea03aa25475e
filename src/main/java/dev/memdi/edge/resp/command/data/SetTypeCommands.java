package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.read;
import static dev.memdi.edge.resp.command.CommandRow.write;

import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.plan.StepAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/** Commands on sets, such as {@code SADD}. */
public final class SetTypeCommands {

  private SetTypeCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        write("sadd", -3, onSet(SetTypeCommands::add)).denyOom().fast(),
        write("srem", -3, onSet(CollectionCall::remove)).fast(),
        read("smembers", 2, onSet(SetTypeCommands::all)),
        read("sismember", 3, onSet(set -> set.one(CollectionCall::exists))).fast(),
        read("smismember", -3, onSet(set -> set.each(CollectionCall::exists))).fast(),
        read("scard", 2, onSet(CollectionCall::size)).fast(),
        read("sscan", -3, onSet(set -> set.scan(member -> List.of(Reply.bulk(member.name()))))),
        write("spop", -2, onSet(SetTypeCommands::pop)).fast(),
        read("srandmember", -2, onSet(SetTypeCommands::random)));
  }

  private static Command.Action onSet(Function<CollectionCall, Plan> action) {
    return call -> action.apply(new CollectionCall(call, CollectionType.SET));
  }

  private static Plan add(CollectionCall set) {
    List<Element> members = set.names(2).stream().map(Element::named).toList();
    return set.count(new ElementEdit.Put(members, false));
  }

  private static Plan all(CollectionCall set) {
    return set.query(new ElementQuery.All(false), SetTypeCommands::members);
  }

  private static List<Reply> names(StepAnswers answers) {
    return answers.elements(0).stream().map(member -> Reply.bulk(member.name())).toList();
  }

  private static Reply members(StepAnswers answers) {
    return Reply.set(names(answers));
  }

  private static Reply one(StepAnswers answers) {
    List<Reply> names = names(answers);
    return names.isEmpty() ? Reply.NULL : names.getFirst();
  }

  private static Plan pop(CollectionCall set) {
    if (set.call().size() == 2) {
      return set.edit(new ElementEdit.Take(sample(1, true)), SetTypeCommands::one);
    }
    long count = count(set);
    if (count < 0) {
      throw new CommandException("ERR value is out of range, must be positive");
    }
    return set.edit(new ElementEdit.Take(sample(count, true)), SetTypeCommands::members);
  }

  private static Plan random(CollectionCall set) {
    if (set.call().size() == 2) {
      return set.query(sample(1, true), SetTypeCommands::one);
    }
    long count = count(set);
    if (count == Long.MIN_VALUE) {
      throw new CommandException(
          "ERR value is out of range, value must between %d and %d" // Redis' words
              .formatted(-Long.MAX_VALUE, Long.MAX_VALUE));
    }
    return set.query(
        count < 0 ? sample(-count, false) : sample(count, true),
        answers -> Reply.array(names(answers)));
  }

  private static long count(CollectionCall set) {
    if (set.call().size() > 3) {
      throw CommandException.syntax();
    }
    return set.call().integer(2);
  }

  private static ElementQuery.Sample sample(long count, boolean distinct) {
    return new ElementQuery.Sample(
        ThreadLocalRandom.current().nextLong(), Math.clamp(count, 0, Integer.MAX_VALUE), distinct);
  }
}
