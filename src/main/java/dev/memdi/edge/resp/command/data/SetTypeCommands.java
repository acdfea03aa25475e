package dev.memdi.edge.resp.command.data;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Command.Keys;
import dev.memdi.edge.resp.dispatch.CommandException;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.dispatch.StepAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/** Commands on sets, such as {@code SADD}. */
public final class SetTypeCommands {
  private static final String FAST_READ = "readonly,fast";

  private SetTypeCommands() {}

  public static List<Command> rows() {
    return List.of(
        row(
            "sadd",
            -3,
            "write,denyoom,fast",
            "Adds members to a set",
            set ->
                set.count(
                    new ElementEdit.Put(
                        set.names(2).stream().map(Element::named).toList(), false))),
        row(
            "srem",
            -3,
            "write,fast",
            "Removes members of a set; the key goes with its last member",
            set -> set.count(new ElementEdit.Remove(set.names(2)))),
        row(
            "smembers",
            2,
            "readonly",
            "Returns all members, in order",
            set -> set.query(new ElementQuery.All(false), answers -> members(answers))),
        row(
            "sismember",
            3,
            FAST_READ,
            "Returns whether a set has a member",
            set -> set.one(SetTypeCommands::found)),
        row(
            "smismember",
            -3,
            FAST_READ,
            "Returns for each argument whether it is a member",
            set -> set.each(SetTypeCommands::found)),
        row("scard", 2, FAST_READ, "Returns the number of members", CollectionCall::size),
        row(
            "sscan",
            -3,
            "readonly",
            "Iterates over the members of a set; MATCH, COUNT. A cursor is valid only at the node"
                + " that returned it",
            set -> set.scan(member -> List.of(Reply.bulk(member.name())))),
        row("spop", -2, "write,fast", "Removes and returns random members", SetTypeCommands::pop),
        row("srandmember", -2, "readonly", "Returns random members", SetTypeCommands::random));
  }

  private static Command row(
      String name, int arity, String flags, String summary, Function<CollectionCall, Plan> action) {
    return new CommandRow("set", Category.SET)
        .batched(
            name,
            arity,
            flags,
            flags.startsWith("write") ? Need.WRITE : Need.READ,
            Keys.ONE,
            summary,
            call -> action.apply(new CollectionCall(call, CollectionType.SET)));
  }

  private static Reply found(Optional<Bytes> member) {
    return Reply.integer(member.isPresent() ? 1 : 0);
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
