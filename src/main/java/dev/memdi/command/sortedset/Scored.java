package dev.memdi.command.sortedset;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Doubles;
import java.util.Comparator;
import java.util.List;

/** A member of a sorted set with its score. */
public record Scored(Bytes member, double score) {
  /** The order of a sorted set. Adding 0 makes -0 equal to 0. */
  static final Comparator<Scored> ORDER =
      Comparator.comparingDouble((Scored each) -> each.score + 0.0).thenComparing(Scored::member);

  /** The members, or pairs of a member and its score. */
  static ReplyValue reply(List<Scored> all, boolean withScores) {
    ReplyValue[] items = new ReplyValue[withScores ? 2 * all.size() : all.size()];
    int at = 0;
    for (Scored each : all) {
      items[at++] = ReplyValue.bulk(each.member);
      if (withScores) {
        items[at++] = Doubles.reply(each.score);
      }
    }
    return withScores ? ReplyValue.pairs(List.of(items)) : ReplyValue.array(items);
  }

  ReplyValue pair() {
    return ReplyValue.array(ReplyValue.bulk(member), Doubles.reply(score));
  }
}
