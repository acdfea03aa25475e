package dev.memdi.command.sortedset;

import static dev.memdi.command.DataCommand.read;
import static dev.memdi.command.DataCommand.update;
import static dev.memdi.command.DataCommand.write;
import static dev.memdi.command.KeySpec.Access.READ;
import static dev.memdi.command.KeySpec.Access.READ_WRITE;
import static dev.memdi.command.KeySpec.Access.WRITE;
import static dev.memdi.command.sortedset.RangeQuery.reading;

import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Doubles;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.WaitRule;
import dev.memdi.command.sortedset.RangeQuery.By;
import dev.memdi.command.sortedset.ScoreAlgebra.Operator;
import java.util.List;
import java.util.stream.Stream;

/** Commands on sorted sets, such as {@code ZADD}. */
public final class SortedSetCommands {
  private static final WaitRule FOR_SORTED_SET = _ -> CollectionType.SORTED_SET;

  private SortedSetCommands() {}

  public static List<DataCommand> rows() {
    return Stream.of(members(), ranges(), removals(), algebra()).flatMap(List::stream).toList();
  }

  private static List<DataCommand> members() {
    return List.of(
        write(
                "zadd",
                -4,
                (in, keys) -> AddOptions.zadd(in, keys, false),
                "Adds members to a sorted set, or sets their scores; NX, XX, GT, LT, CH, INCR")
            .keys(AddOptions.KEY)
            .denyOom()
            .fast(),
        update(
                "zincrby",
                4,
                (in, keys) -> AddOptions.zadd(in, keys, true),
                "Adds a number to the score of a member")
            .denyOom()
            .fast(),
        read("zcard", 2, SortedSetCommands::size, "Counts the members of a sorted set").fast(),
        read("zscore", 3, SortedSetCommands::score, "Returns the score of a member").fast(),
        read("zmscore", -3, SortedSetCommands::scores, "Returns the scores of members").fast(),
        ranking("zrank", false, "Returns the rank of a member, from the lowest score"),
        ranking("zrevrank", true, "Returns the rank of a member, from the highest score"),
        read("zrandmember", -2, SortedSetCommands::random, "Returns random members; WITHSCORES"));
  }

  private static DataCommand ranking(String name, boolean reverse, String summary) {
    return read(name, -3, (in, keys) -> rank(in, keys, reverse), summary + "; WITHSCORE").fast();
  }

  private static List<DataCommand> ranges() {
    return List.of(
        read(
            "zrange",
            -4,
            reading(null, false),
            "Returns a range of a sorted set; BYSCORE, BYLEX, REV, LIMIT, WITHSCORES"),
        olderRange("zrevrange", By.RANK, true, "REV"),
        olderRange("zrangebyscore", By.SCORE, false, "BYSCORE"),
        olderRange("zrevrangebyscore", By.SCORE, true, "BYSCORE and REV"),
        olderRange("zrangebylex", By.LEX, false, "BYLEX"),
        olderRange("zrevrangebylex", By.LEX, true, "BYLEX and REV"),
        write("zrangestore", -5, RangeQuery::store, "Stores the result of ZRANGE in a key")
            .keys(KeySpec.at(1, WRITE).then(KeySpec.at(2, READ)))
            .denyOom(),
        read("zcount", 4, counting(By.SCORE), "Counts the members in a range of scores").fast(),
        read("zlexcount", 4, counting(By.LEX), "Counts the members in a range of names").fast());
  }

  private static DataCommand olderRange(String name, By by, boolean reverse, String options) {
    return read(name, -4, reading(by, reverse), "The same as ZRANGE with " + options);
  }

  private static List<DataCommand> removals() {
    return List.of(
        write("zrem", -3, SortedSetCommands::remove, "Removes members of a sorted set").fast(),
        write("zremrangebyrank", 4, SortedSetCommands::removeRanks, "Removes a range of ranks"),
        removing(Cause.ZREMRANGEBYSCORE, By.SCORE, "Removes a range of scores"),
        removing(Cause.ZREMRANGEBYLEX, By.LEX, "Removes a range of names"),
        popping("zpopmin", false, "Takes the members with the lowest scores"),
        popping("zpopmax", true, "Takes the members with the highest scores"),
        update(
                "zmpop",
                -4,
                (in, keys) -> ScorePops.popMany(in, keys, false),
                "Takes members from the first sorted set that has any; MIN, MAX, COUNT")
            .keys(KeySpec.counted(1, READ_WRITE)),
        waiting("bzpopmin", false, "Takes the member with the lowest score"),
        waiting("bzpopmax", true, "Takes the member with the highest score"),
        update(
                "bzmpop",
                -5,
                (in, keys) -> ScorePops.popMany(in, keys, true),
                "The same as ZMPOP, but waits if there is no member")
            .keys(KeySpec.counted(2, READ_WRITE))
            .blocking(FOR_SORTED_SET));
  }

  private static DataCommand popping(String name, boolean highest, String summary) {
    return update(name, -2, (in, keys) -> ScorePops.pop(in, keys, highest), summary).fast();
  }

  private static DataCommand waiting(String name, boolean highest, String summary) {
    DataCommand.Action action = (in, keys) -> ScorePops.popOrBlock(in, keys, highest);
    return update(name, -3, action, summary + ", and waits if there is none")
        .keys(KeySpec.range(1, -2, 1, READ_WRITE))
        .fast()
        .blocking(FOR_SORTED_SET);
  }

  private static List<DataCommand> algebra() {
    String ofSets = " of sorted sets; WEIGHTS, AGGREGATE, WITHSCORES";
    return List.of(
        returning("zunion", Operator.UNION::read, "Returns the union" + ofSets),
        returning("zinter", Operator.INTERSECTION::read, "Returns the intersection" + ofSets),
        returning(
            "zdiff",
            Operator.DIFFERENCE::read,
            "Returns the members that only the first sorted set has; WITHSCORES"),
        returning("zintercard", ScoreAlgebra::count, "Counts the result of ZINTER; LIMIT"),
        storing("zunionstore", Operator.UNION, "Stores the result of ZUNION in a key"),
        storing("zinterstore", Operator.INTERSECTION, "Stores the result of ZINTER in a key"),
        storing("zdiffstore", Operator.DIFFERENCE, "Stores the result of ZDIFF in a key"));
  }

  private static DataCommand returning(String name, DataCommand.Action action, String summary) {
    return read(name, -3, action, summary).keys(KeySpec.counted(1, READ));
  }

  private static DataCommand storing(String name, Operator operator, String summary) {
    KeySpec stored = KeySpec.at(1, WRITE).then(KeySpec.counted(2, READ));
    return write(name, -4, operator::store, summary).keys(stored).denyOom();
  }

  private static ReplyValue size(Arguments in, Keys keys) {
    return ReplyValue.integer(new SortedSetView(keys, in.key(1)).size());
  }

  private static ReplyValue score(Arguments in, Keys keys) {
    return scoreOrNull(new SortedSetView(keys, in.key(1)).score(in.argument(2)));
  }

  private static ReplyValue scores(Arguments in, Keys keys) {
    SortedSetView set = new SortedSetView(keys, in.key(1));
    return ReplyValue.array(
        in.all().stream().skip(2).map(member -> scoreOrNull(set.score(member))).toList());
  }

  private static ReplyValue scoreOrNull(double score) {
    return Double.isNaN(score) ? ReplyValue.NULL : Doubles.reply(score);
  }

  private static ReplyValue rank(Arguments in, Keys keys, boolean reverse) {
    in.requireAtMost(4);
    boolean withScore = in.endsWith(3, "WITHSCORE");
    SortedSetView set = new SortedSetView(keys, in.key(1));
    double score = set.score(in.argument(2));
    if (Double.isNaN(score)) {
      return withScore ? ReplyValue.NULL_ARRAY : ReplyValue.NULL;
    }
    long below = set.rank(new Scored(in.argument(2), score));
    ReplyValue rank = ReplyValue.integer(reverse ? set.size() - 1 - below : below);
    return withScore ? ReplyValue.array(rank, Doubles.reply(score)) : rank;
  }

  private static ReplyValue random(Arguments in, Keys keys) {
    long count = in.size() == 2 ? 1 : in.negatable(2);
    boolean withScores = in.endsWith(3, "WITHSCORES");
    if (withScores && Math.abs(count) > Long.MAX_VALUE / 2) {
      throw new CommandException("ERR value is out of range");
    }
    List<Scored> found =
        new SortedSetView(keys, in.key(1)).sample(in.seed(), Math.abs(count), count >= 0);
    return in.size() == 2
        ? ReplyValue.bulk(found.isEmpty() ? null : found.getFirst().member())
        : Scored.reply(found, withScores);
  }

  private static DataCommand.Action counting(By by) {
    return (in, keys) -> {
      MemberRange range = by.range(in.argument(2), in.argument(3));
      return ReplyValue.integer(new SortedSetView(keys, in.key(1)).count(range));
    };
  }

  private static ReplyValue remove(Arguments in, Keys keys) {
    SortedSetView set = new SortedSetView(keys, in.key(1));
    long count = 0;
    for (int at = 2; at < in.size(); at++) {
      count += set.remove(in.argument(at)) ? 1 : 0;
    }
    return removed(set, count, Cause.ZREM);
  }

  private static ReplyValue removeRanks(Arguments in, Keys keys) {
    long start = in.integer(2);
    long stop = in.integer(3);
    SortedSetView set = new SortedSetView(keys, in.key(1));
    return removed(set, set.removeRange(start, stop), Cause.ZREMRANGEBYRANK);
  }

  private static DataCommand removing(Cause cause, By by, String summary) {
    DataCommand.Action action =
        (in, keys) -> {
          MemberRange range = by.range(in.argument(2), in.argument(3));
          SortedSetView set = new SortedSetView(keys, in.key(1));
          return removed(set, set.removeRange(range), cause);
        };
    return write(cause.event(), 4, action, summary);
  }

  private static ReplyValue removed(SortedSetView set, long count, Cause cause) {
    if (count > 0) {
      set.changed(cause);
    }
    return ReplyValue.integer(count);
  }
}
