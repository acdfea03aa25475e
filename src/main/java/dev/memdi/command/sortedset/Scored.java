package dev.memdi.command.sortedset;

import dev.memdi.api.Bytes;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Doubles;
import java.util.List;

/** A member of a sorted set with its score. */
public record Scored(Bytes member, double score) {
  /** The members, or pairs of a member and its score. */
  static ReplyValue reply(List<Scored> all, boolean withScores) {
    List<ReplyValue> items = new PackedList<>();
    for (Scored each : all) {
      items.add(ReplyValue.bulk(each.member));
      if (withScores) {
        items.add(Doubles.reply(each.score));
      }
    }
    return withScores ? ReplyValue.pairs(items) : ReplyValue.array(items);
  }

  ReplyValue pair() {
    return ReplyValue.array(ReplyValue.bulk(member), Doubles.reply(score));
  }
}
