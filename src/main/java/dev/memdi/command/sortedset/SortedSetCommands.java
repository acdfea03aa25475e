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
        read(
                "zrank",
                -3,
                (in, keys) -> rank(in, keys, false),
                "Returns the rank of a member, from the lowest score; WITHSCORE")
            .fast(),
        read(
                "zrevrank",
                -3,
                (in, keys) -> rank(in, keys, true),
                "Returns the rank of a member, from the highest score; WITHSCORE")
            .fast(),
        read("zrandmember", -2, SortedSetCommands::random, "Returns random members; WITHSCORES"));
  }

  private static List<DataCommand> ranges() {
    return List.of(
        read(
            "zrange",
            -4,
            reading(null, false),
            "Returns a range of a sorted set; BYSCORE, BYLEX, REV, LIMIT, WITHSCORES"),
        read("zrevrange", -4, reading(By.RANK, true), "The same as ZRANGE with REV"),
        read("zrangebyscore", -4, reading(By.SCORE, false), "The same as ZRANGE with BYSCORE"),
        read(
            "zrevrangebyscore",
            -4,
            reading(By.SCORE, true),
            "The same as ZRANGE with BYSCORE and REV"),
        read("zrangebylex", -4, reading(By.LEX, false), "The same as ZRANGE with BYLEX"),
        read("zrevrangebylex", -4, reading(By.LEX, true), "The same as ZRANGE with BYLEX and REV"),
        write("zrangestore", -5, RangeQuery::store, "Stores the result of ZRANGE in a key")
            .keys(KeySpec.at(1, WRITE).then(KeySpec.at(2, READ)))
            .denyOom(),
        read("zcount", 4, counting(By.SCORE), "Counts the members in a range of scores").fast(),
        read("zlexcount", 4, counting(By.LEX), "Counts the members in a range of names").fast());
  }

  private static List<DataCommand> removals() {
    KeySpec beforeTimeout = KeySpec.range(1, -2, 1, READ_WRITE);
    return List.of(
        write("zrem", -3, SortedSetCommands::remove, "Removes members of a sorted set").fast(),
        write("zremrangebyrank", 4, SortedSetCommands::removeRanks, "Removes a range of ranks"),
        write(
            "zremrangebyscore",
            4,
            removing(By.SCORE, Cause.ZREMRANGEBYSCORE),
            "Removes a range of scores"),
        write(
            "zremrangebylex",
            4,
            removing(By.LEX, Cause.ZREMRANGEBYLEX),
            "Removes a range of names"),
        update(
                "zpopmin",
                -2,
                (in, keys) -> ScorePops.pop(in, keys, false),
                "Takes the members with the lowest scores")
            .fast(),
        update(
                "zpopmax",
                -2,
                (in, keys) -> ScorePops.pop(in, keys, true),
                "Takes the members with the highest scores")
            .fast(),
        update(
                "zmpop",
                -4,
                (in, keys) -> ScorePops.popMany(in, keys, false),
                "Takes members from the first sorted set that has any; MIN, MAX, COUNT")
            .keys(KeySpec.counted(1, READ_WRITE)),
        update(
                "bzpopmin",
                -3,
                (in, keys) -> ScorePops.popOrBlock(in, keys, false),
                "Takes the member with the lowest score, and waits if there is none")
            .keys(beforeTimeout)
            .fast()
            .blocking(FOR_SORTED_SET),
        update(
                "bzpopmax",
                -3,
                (in, keys) -> ScorePops.popOrBlock(in, keys, true),
                "Takes the member with the highest score, and waits if there is none")
            .keys(beforeTimeout)
            .fast()
            .blocking(FOR_SORTED_SET),
        update(
                "bzmpop",
                -5,
                (in, keys) -> ScorePops.popMany(in, keys, true),
                "The same as ZMPOP, but waits if there is no member")
            .keys(KeySpec.counted(2, READ_WRITE))
            .blocking(FOR_SORTED_SET));
  }

  private static List<DataCommand> algebra() {
    KeySpec sources = KeySpec.counted(1, READ);
    KeySpec stored = KeySpec.at(1, WRITE).then(KeySpec.counted(2, READ));
    return List.of(
        read(
                "zunion",
                -3,
                Operator.UNION::read,
                "Returns the union of sorted sets; WEIGHTS, AGGREGATE, WITHSCORES")
            .keys(sources),
        read(
                "zinter",
                -3,
                Operator.INTERSECTION::read,
                "Returns the intersection of sorted sets; WEIGHTS, AGGREGATE, WITHSCORES")
            .keys(sources),
        read(
                "zdiff",
                -3,
                Operator.DIFFERENCE::read,
                "Returns the members that only the first sorted set has; WITHSCORES")
            .keys(sources),
        read("zintercard", -3, ScoreAlgebra::count, "Counts the result of ZINTER; LIMIT")
            .keys(sources),
        write("zunionstore", -4, Operator.UNION::store, "Stores the result of ZUNION in a key")
            .keys(stored)
            .denyOom(),
        write(
                "zinterstore",
                -4,
                Operator.INTERSECTION::store,
                "Stores the result of ZINTER in a key")
            .keys(stored)
            .denyOom(),
        write("zdiffstore", -4, Operator.DIFFERENCE::store, "Stores the result of ZDIFF in a key")
            .keys(stored)
            .denyOom());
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
    if (in.size() > 4) {
      throw CommandException.arity(in.command());
    }
    boolean withScore = endsWith(in, "WITHSCORE");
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
    boolean withScores = endsWith(in, "WITHSCORES");
    if (withScores && Math.abs(count) > Long.MAX_VALUE / 2) {
      throw new CommandException("ERR value is out of range");
    }
    List<Scored> found =
        new SortedSetView(keys, in.key(1)).sample(in.seed(), Math.abs(count), count >= 0);
    return in.size() == 2
        ? ReplyValue.bulk(found.isEmpty() ? null : found.getFirst().member())
        : Scored.reply(found, withScores);
  }

  /** Whether there is a third argument. It must be this option, and the last one. */
  private static boolean endsWith(Arguments in, String option) {
    if (in.size() > 4 || (in.size() == 4 && !in.option(3).equals(option))) {
      throw CommandException.syntax();
    }
    return in.size() == 4;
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

  private static DataCommand.Action removing(By by, Cause cause) {
    return (in, keys) -> {
      MemberRange range = by.range(in.argument(2), in.argument(3));
      SortedSetView set = new SortedSetView(keys, in.key(1));
      return removed(set, set.removeRange(range), cause);
    };
  }

  private static ReplyValue removed(SortedSetView set, long count, Cause cause) {
    if (count > 0) {
      set.changed(cause);
    }
    return ReplyValue.integer(count);
  }
}
