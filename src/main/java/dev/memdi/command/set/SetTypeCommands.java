package dev.memdi.command.set;

import static dev.memdi.command.Planner.read;
import static dev.memdi.command.Planner.update;
import static dev.memdi.command.Planner.write;

import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CollectionCall;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Planner;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import dev.memdi.rdb.Piece;
import java.util.List;
import java.util.function.Function;

/** Commands on sets, such as {@code SADD}. */
public final class SetTypeCommands {

  private SetTypeCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        write("sadd", -3, onSet(SetTypeCommands::add), "Adds members to a set").denyOom().fast(),
        write(
                "srem",
                -3,
                onSet(CollectionCall::remove),
                "Removes members of a set; the key goes with its last member")
            .fast(),
        read("smembers", 2, onSet(SetTypeCommands::all), "Returns all members, in order"),
        read(
                "sismember",
                3,
                onSet(set -> set.one(CollectionCall::exists)),
                "Returns whether a set has a member")
            .fast(),
        read(
                "smismember",
                -3,
                onSet(set -> set.each(CollectionCall::exists)),
                "Returns for each argument whether it is a member")
            .fast(),
        read("scard", 2, onSet(CollectionCall::size), "Returns the number of members").fast(),
        SamplingPlanner.bounded(
            update("spop", -2, onSet(SetTypeCommands::pop), "Removes and returns random members")
                .fast()),
        SamplingPlanner.bounded(
            read("srandmember", -2, onSet(SetTypeCommands::random), "Returns random members")));
  }

  private static Planner onSet(Function<CollectionCall, StepPlan> action) {
    return in -> action.apply(new CollectionCall(in, CollectionType.SET));
  }

  private static StepPlan add(CollectionCall set) {
    List<Element> members = set.names(2).stream().map(Element::named).toList();
    return set.count(new ElementEdit.Put(members, false));
  }

  private static StepPlan all(CollectionCall set) {
    return set.query(new ElementQuery.All(false), SetTypeCommands::members);
  }

  private static List<ReplyValue> names(StepAnswers answers) {
    return PackedList.bulks(answers.elements(0), true, false);
  }

  private static ReplyValue members(StepAnswers answers) {
    return ReplyValue.set(names(answers));
  }

  private static ReplyValue one(StepAnswers answers) {
    List<ReplyValue> names = names(answers);
    return names.isEmpty() ? ReplyValue.NULL : names.getFirst();
  }

  private static StepPlan pop(CollectionCall set) {
    if (set.in().size() == 2) {
      return set.edit(new ElementEdit.Take(sample(set, 1, true)), SetTypeCommands::one);
    }
    checkOnlyCount(set);
    long count = set.in().integer(2);
    if (count < 0) {
      throw new CommandException("ERR value is out of range, must be positive");
    }
    return set.edit(new ElementEdit.Take(sample(set, count, true)), SetTypeCommands::members);
  }

  private static StepPlan random(CollectionCall set) {
    if (set.in().size() == 2) {
      return set.query(sample(set, 1, true), SetTypeCommands::one);
    }
    checkOnlyCount(set);
    long count = set.in().negatable(2);
    return set.query(
        count < 0 ? sample(set, -count, false) : sample(set, count, true),
        answers -> ReplyValue.array(names(answers)));
  }

  /** The set's {@link dev.memdi.command.PieceConverter}. */
  public static List<Piece> pieces(int part, List<Element> elements) {
    return List.of(new Piece.Members(elements.stream().map(Element::name).toList()));
  }

  private static void checkOnlyCount(CollectionCall set) {
    if (set.in().size() > 3) {
      throw CommandException.syntax();
    }
  }

  private static ElementQuery.Sample sample(CollectionCall set, long count, boolean distinct) {
    return new ElementQuery.Sample(
        set.in().seed(), Math.clamp(count, 0, Integer.MAX_VALUE), distinct);
  }
}
