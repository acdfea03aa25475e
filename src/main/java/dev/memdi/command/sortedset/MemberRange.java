package dev.memdi.command.sortedset;

import dev.memdi.api.Bytes;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.Doubles;
import org.jspecify.annotations.Nullable;

/**
 * A range of a sorted set, in the stored names of one of its two orders.
 *
 * @param byName whether it is in the order of the members alone, else in that of the scores
 * @param from the first name; null is the start
 * @param to the name behind the last; null is the end
 */
record MemberRange(boolean byName, @Nullable Bytes from, @Nullable Bytes to) {
  static final MemberRange ALL = new MemberRange(false, null, null);
  private static final MemberRange NONE = new MemberRange(false, Bytes.EMPTY, Bytes.EMPTY);

  /** Parses bounds such as {@code 1.5}, {@code (2} and {@code -inf}. */
  static MemberRange ofScores(Bytes min, Bytes max) {
    double low = score(min);
    double high = score(max);
    return new MemberRange(
        false,
        isOpen(min)
            ? Scores.behind(low)
            : low == Double.NEGATIVE_INFINITY ? null : Scores.encode(low),
        isOpen(max)
            ? Scores.encode(high)
            : high == Double.POSITIVE_INFINITY ? null : Scores.behind(high));
  }

  /** Parses bounds such as {@code [a}, {@code (b}, {@code -} and {@code +}. */
  static MemberRange ofNames(Bytes min, Bytes max) {
    Bytes from = name(min, isOpen(min));
    Bytes to = name(max, !isOpen(max));
    if (min.at(0) == '+' || max.at(0) == '-') {
      return NONE;
    }
    return from == null && to == null ? ALL : new MemberRange(true, from, to);
  }

  boolean contains(Bytes name) {
    return (from == null || name.compareTo(from) >= 0) && (to == null || name.compareTo(to) < 0);
  }

  private static double score(Bytes bound) {
    double score = Doubles.parseLeniently(isOpen(bound) ? bound.from(1) : bound);
    if (Double.isNaN(score)) {
      throw new CommandException("ERR min or max is not a float");
    }
    return score;
  }

  private static @Nullable Bytes name(Bytes bound, boolean after) {
    if (bound.length() == 1 && (bound.at(0) == '-' || bound.at(0) == '+')) {
      return null;
    }
    if (bound.isEmpty() || (bound.at(0) != '[' && bound.at(0) != '(')) {
      throw new CommandException("ERR min or max not valid string range item");
    }
    return after ? CollectionView.Part.after(bound.from(1)) : bound.from(1);
  }

  private static boolean isOpen(Bytes bound) {
    return !bound.isEmpty() && bound.at(0) == '(';
  }
}
