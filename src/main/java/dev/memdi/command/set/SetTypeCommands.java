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
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionCall;
import dev.memdi.command.DataCommand;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.StepPlan;
import dev.memdi.rdb.Piece;
import java.util.List;

/** Commands on sets, such as {@code SADD}. */
public final class SetTypeCommands {

  private static final CollectionCall SET = new CollectionCall(CollectionType.SET);

  private SetTypeCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        write("sadd", -3, SetTypeCommands::add, "Adds members to a set").denyOom().fast(),
        write(
                "srem",
                -3,
                SET::remove,
                "Removes members of a set; the key goes with its last member")
            .fast(),
        read("smembers", 2, SetTypeCommands::all, "Returns all members, in order"),
        read("sismember", 3, SET.one(CollectionCall::exists), "Returns whether a set has a member")
            .fast(),
        read(
                "smismember",
                -3,
                SET.each(CollectionCall::exists),
                "Returns for each argument whether it is a member")
            .fast(),
        read("scard", 2, SET::size, "Returns the number of members").fast(),
        SamplingPlanner.bounded(
            update("spop", -2, SetTypeCommands::pop, "Removes and returns random members").fast()),
        SamplingPlanner.bounded(
            read("srandmember", -2, SetTypeCommands::random, "Returns random members")));
  }

  private static StepPlan add(Arguments in) {
    List<Element> members = CollectionCall.names(in).stream().map(Element::named).toList();
    return SET.count(in, new ElementEdit.Put(members, false));
  }

  private static StepPlan all(Arguments in) {
    return SET.query(in, new ElementQuery.All(false), SetTypeCommands::members);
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

  private static StepPlan pop(Arguments in) {
    if (in.size() == 2) {
      return SET.edit(in, new ElementEdit.Take(sample(in, 1, true)), SetTypeCommands::one);
    }
    in.expectEnd(3);
    long count = in.atLeast(2, 0, "ERR value is out of range, must be positive");
    return SET.edit(in, new ElementEdit.Take(sample(in, count, true)), SetTypeCommands::members);
  }

  private static StepPlan random(Arguments in) {
    if (in.size() == 2) {
      return SET.query(in, sample(in, 1, true), SetTypeCommands::one);
    }
    in.expectEnd(3);
    long count = in.negatable(2);
    return SET.query(
        in,
        count < 0 ? sample(in, -count, false) : sample(in, count, true),
        answers -> ReplyValue.array(names(answers)));
  }

  /** The set's {@link dev.memdi.command.PieceConverter}. */
  public static List<Piece> pieces(int part, List<Element> elements) {
    return List.of(new Piece.Members(elements.stream().map(Element::name).toList()));
  }

  private static ElementQuery.Sample sample(Arguments in, long count, boolean distinct) {
    return new ElementQuery.Sample(in.seed(), Math.clamp(count, 0, Integer.MAX_VALUE), distinct);
  }
}
