package dev.memdi.command.sortedset;

import dev.memdi.api.Bytes;
import dev.memdi.api.PackedReplies;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Doubles;
import java.util.List;
import java.util.function.Consumer;

/** A member of a sorted set with its score. */
public record Scored(Bytes member, double score) {
  /** Visits members in an array that it must neither change nor keep. Returns whether to go on. */
  public interface Visitor {
    boolean visit(byte[] array, int from, int to, double score);
  }

  /** The members that a source visits, or pairs of a member and its score. */
  static ReplyValue reply(Consumer<Visitor> source, boolean withScores) {
    PackedReplies items = new PackedReplies();
    source.accept((array, from, to, score) ->
        items.addBulk(array, from, to) && (!withScores || Doubles.addTo(items, score)));
    return withScores ? ReplyValue.pairs(items) : ReplyValue.array(items);
  }

  /** It shares long members with the list, since the command has counted them only once. */
  static ReplyValue reply(List<Scored> all, boolean withScores) {
    PackedReplies items = new PackedReplies();
    for (Scored each : all) {
      items.add(ReplyValue.bulk(each.member));
      var _ = withScores && Doubles.addTo(items, each.score);
    }
    return withScores ? ReplyValue.pairs(items) : ReplyValue.array(items);
  }

  ReplyValue pair() {
    return ReplyValue.array(ReplyValue.bulk(member), Doubles.reply(score));
  }
}
