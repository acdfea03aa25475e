package dev.memdi.command.sortedset;

import dev.memdi.api.Cause;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.Doubles;
import dev.memdi.command.Keys;
import java.util.List;

/** The commands that take the members with the lowest or the highest scores. */
final class ScorePops {
  private ScorePops() {}

  /** {@code ZPOPMIN} and {@code ZPOPMAX}. */
  static ReplyValue pop(Arguments in, Keys keys, boolean highest) {
    in.expectEnd(3);
    List<Scored> taken = take(in, keys, 1, in.size() == 3 ? in.count(2) : 1, highest);
    return in.size() == 3 || taken.isEmpty() ? Scored.reply(taken, true) : taken.getFirst().pair();
  }

  /** {@code BZPOPMIN} and {@code BZPOPMAX}. */
  static ReplyValue popOrBlock(Arguments in, Keys keys, boolean highest) {
    long timeout = in.timeout(in.size() - 1);
    for (int at = 1; at < in.size() - 1; at++) {
      List<Scored> taken = take(in, keys, at, 1, highest);
      if (!taken.isEmpty()) {
        return ReplyValue.array(
            ReplyValue.bulk(in.argument(at)),
            ReplyValue.bulk(taken.getFirst().member()),
            Doubles.reply(taken.getFirst().score()));
      }
    }
    return keys.block(timeout, in.all());
  }

  /** {@code ZMPOP} and {@code BZMPOP}. */
  static ReplyValue popMany(Arguments in, Keys keys, boolean blocks) {
    int first = blocks ? 3 : 2;
    long sources = in.integer(first - 1, 1, Long.MAX_VALUE, "ERR numkeys should be greater than 0");
    int end = first + (int) Math.min(sources, in.size());
    boolean highest = in.either(end, "MAX", "MIN");
    boolean hasCount = end + 2 < in.size() && in.option(end + 1).equals("COUNT");
    long count =
        hasCount ? in.integer(end + 2, 1, Long.MAX_VALUE, "ERR count should be greater than 0") : 1;
    in.expectEnd(end + (hasCount ? 3 : 1));
    long timeout = blocks ? in.timeout(1) : 0;
    for (int at = first; at < end; at++) {
      List<Scored> taken = take(in, keys, at, count, highest);
      if (!taken.isEmpty()) {
        return ReplyValue.array(
            ReplyValue.bulk(in.argument(at)), ReplyValue.array(PackedList.of(taken, Scored::pair)));
      }
    }
    return blocks ? keys.block(timeout, in.all()) : ReplyValue.NULL_ARRAY;
  }

  private static List<Scored> take(Arguments in, Keys keys, int key, long count, boolean highest) {
    SortedSetView set = new SortedSetView(keys, in.key(key));
    List<Scored> taken = set.pop(count, highest);
    if (!taken.isEmpty()) {
      set.changed(highest ? Cause.ZPOPMAX : Cause.ZPOPMIN);
    }
    return taken;
  }
}
