package dev.memdi.command.sortedset;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The arguments of {@code ZRANGE}, of its older forms, and of {@code ZRANGESTORE}. */
final class RangeQuery {
  /** What the two bounds of a range are. */
  enum By {
    RANK,
    SCORE,
    LEX;

    /** Parses bounds that are no ranks. */
    MemberRange range(Bytes min, Bytes max) {
      return this == LEX ? MemberRange.ofNames(min, max) : MemberRange.ofScores(min, max);
    }
  }

  private final Arguments in;
  private final int source;
  private By by;
  private boolean reverse;
  private boolean withScores;
  private long offset;
  private long limit = -1;

  /** If {@code fixed} is null, options choose the kind of bounds and the direction. */
  private RangeQuery(Arguments in, int source, @Nullable By fixed, boolean reversed) {
    this.in = in;
    this.source = source;
    this.by = fixed == null ? By.RANK : fixed;
    this.reverse = reversed;
    int at = source + 3;
    while (at < in.size()) {
      String option = in.option(at++);
      if (option.equals("WITHSCORES") && source == 1) {
        withScores = true;
      } else if (option.equals("LIMIT") && at + 1 < in.size()) {
        offset = in.integer(at++);
        limit = in.integer(at++);
      } else if (option.equals("REV") && fixed == null && !reverse) {
        reverse = true;
      } else if (option.equals("BYSCORE") && fixed == null && by == By.RANK) {
        by = By.SCORE;
      } else if (option.equals("BYLEX") && fixed == null && by == By.RANK) {
        by = By.LEX;
      } else {
        throw CommandException.syntax();
      }
    }
    if (limit != -1 && by == By.RANK) {
      throw new CommandException(
          "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
    }
    if (withScores && by == By.LEX) {
      throw new CommandException(
          "ERR syntax error, WITHSCORES not supported in combination with BYLEX");
    }
  }

  static DataCommand.Action reading(@Nullable By fixed, boolean reverse) {
    return (in, keys) -> {
      RangeQuery query = new RangeQuery(in, 1, fixed, reverse);
      return Scored.reply(found -> query.find(keys, found), query.withScores);
    };
  }

  static ReplyValue store(Arguments in, Keys keys) {
    List<Scored> found = ScoredList.from(it -> new RangeQuery(in, 2, null, false).find(keys, it));
    return SortedSetView.store(keys, in.key(1), found, Cause.ZRANGESTORE);
  }

  private void find(Keys keys, Scored.Visitor found) {
    if (by == By.RANK) {
      long start = in.integer(source + 1);
      long stop = in.integer(source + 2);
      // All members need no size, which old logs count as work.
      stop = start == 0 && stop == -1 && keys.allowsLargeData() ? Long.MAX_VALUE : stop;
      new SortedSetView(keys, in.key(source)).range(start, stop, reverse, found);
      return;
    }
    MemberRange range =
        by.range(in.argument(source + (reverse ? 2 : 1)), in.argument(source + (reverse ? 1 : 2)));
    new SortedSetView(keys, in.key(source))
        .range(range, reverse, offset, limit < 0 ? Long.MAX_VALUE : limit, found);
  }
}
