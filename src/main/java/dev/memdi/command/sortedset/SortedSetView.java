package dev.memdi.command.sortedset;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementSlice;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CollectionView;
import dev.memdi.command.Keys;
import dev.memdi.rdb.Piece;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/**
 * A sorted set. Its scores are stored in the form of {@link Scores}.
 *
 * <pre>
 *   part 0:  member         -&gt; score
 *   part 1:  score | member -&gt; nothing
 * </pre>
 *
 * <p>A small set has only part 0, and is sorted when it is read. It gets part 1 with its 33rd
 * member or with a member of over 64 bytes, and keeps it from then on.
 */
public final class SortedSetView {
  /** Up to this many members are counted or skipped one by one, since a rank may need a scan. */
  private static final int FEW = 256;

  // The bounds of a small set. They decide what is stored, so they can't change.
  private static final int SMALL_SIZE = 32;
  private static final int SMALL_MEMBER_BYTES = 64;

  private final CollectionView collection;
  private final CollectionView.Part byName;
  private final CollectionView.Part byScore;
  private boolean isLarge; // false while that is not known

  public SortedSetView(Keys keys, Key key) {
    this(keys.collection(key, CollectionType.SORTED_SET));
  }

  public SortedSetView(CollectionView collection) {
    this.collection = collection;
    this.byName = collection.part(0);
    this.byScore = collection.part(1);
  }

  /** The sorted set's {@link dev.memdi.command.PieceConverter}. */
  public static List<Piece> pieces(int part, List<Element> elements) {
    var scores = elements.stream().map(it -> new Piece.Score(it.name(), Scores.decode(it.value())));
    return part == 0 ? List.of(new Piece.Scores(scores.toList())) : List.of();
  }

  /** Replaces a key of any type with these distinct members, and replies with their number. */
  public static ReplyValue store(Keys keys, Key key, List<Scored> members, Cause cause) {
    SortedSetView set = new SortedSetView(keys.replacement(key, CollectionType.SORTED_SET));
    set.fill(members, keys.allowsLargeData());
    set.changed(cause);
    return ReplyValue.integer(members.size());
  }

  /**
   * Fills a new set. Returns false if a member is there twice.
   *
   * @param maySort false for a call of an old log, whose work depends on the order
   */
  public boolean fill(List<Scored> members, boolean maySort) {
    if (!maySort || members.size() <= SMALL_SIZE) {
      boolean areDistinct = true;
      for (Scored each : members) {
        areDistinct &= Double.isNaN(put(each.member(), each.score()));
      }
      return areDistinct;
    }
    ScoredList all = ScoredList.of(members);
    int[] order = all.byName();
    boolean[] areDistinct = {true};
    collection.fill(() -> {
      for (Scored each : all.in(order)) {
        areDistinct[0] &= byName.put(each.member(), Scores.encode(each.score())) == null;
      }
      for (Scored each : all.in(all.byScore(order))) {
        byScore.put(name(each, false), Bytes.EMPTY);
      }
    });
    return areDistinct[0];
  }

  public boolean exists() {
    return collection.exists();
  }

  public long size() {
    return byName.size();
  }

  /** NaN if there is no such member. */
  public double score(Bytes member) {
    Bytes stored = byName.get(member);
    return stored == null ? Double.NaN : Scores.decode(stored);
  }

  /** Adds a member, or changes its score. Returns the previous {@link #score}. */
  public double put(Bytes member, double score) {
    Bytes stored = Scores.encode(score);
    Bytes before = byName.put(member, stored);
    if (before == null) {
      addToScoreOrder(member, stored);
      return Double.NaN;
    }
    if (!before.equals(stored) && byScore.remove(before.concat(member)) != null) {
      byScore.put(stored.concat(member), Bytes.EMPTY);
    }
    return Scores.decode(before);
  }

  private void addToScoreOrder(Bytes member, Bytes score) {
    long others = isLarge ? Long.MAX_VALUE : size() - 1;
    isLarge = others > SMALL_SIZE || isLarge();
    if (isLarge) {
      byScore.put(score.concat(member), Bytes.EMPTY);
    } else if (others == SMALL_SIZE || member.length() > SMALL_MEMBER_BYTES) {
      sorted().forEach(name -> byScore.put(name, Bytes.EMPTY));
    }
  }

  /** See {@link CollectionView#changed}. */
  public void changed(Cause cause) {
    collection.changed(cause);
  }

  /** The members with these ranks, both inclusive. A negative rank counts from the other end. */
  public List<Scored> range(long start, long stop, boolean reverse) {
    return ScoredList.from(found -> range(start, stop, reverse, found));
  }

  void range(long start, long stop, boolean reverse, Scored.Visitor found) {
    long size = start == 0 && stop >= 0 ? Long.MAX_VALUE : size();
    long first = firstRank(start, size);
    long count = lastRank(stop, size) - first + 1;
    if (count > 0) {
      MemberRange range =
          first == 0
              ? MemberRange.ALL
              : startingAt(MemberRange.ALL, reverse ? size - 1 - first : first, reverse);
      range(range, reverse, 0, count, found);
    }
  }

  /** Visits the scores from {@code min} on and below {@code max}. */
  public void scan(double min, double max, Scored.Visitor visitor) {
    MemberRange range = new MemberRange(false, Scores.encode(min), Scores.encode(max));
    range(range, false, 0, Long.MAX_VALUE, visitor);
  }

  /** Visits at most {@code limit} members of a range, after the first {@code offset}. */
  void range(MemberRange range, boolean reverse, long offset, long limit, Scored.Visitor found) {
    if (limit == 0 || offset < 0) {
      return;
    }
    if (offset > FEW) {
      long start = rankOfStart(range);
      long end = rankOfEnd(range);
      if (offset < end - start) {
        long rank = reverse ? end - 1 - offset : start + offset;
        range(startingAt(range, rank, reverse), reverse, 0, limit, found);
      }
      return;
    }
    long[] seen = {-offset};
    scan(
        range,
        reverse,
        each -> seen[0]++ < 0 || (visit(each, range.byName(), found) && seen[0] < limit));
  }

  long count(MemberRange range) {
    if (range.equals(MemberRange.ALL)) {
      return size();
    }
    long[] count = {0};
    scan(range, false, _ -> ++count[0] <= FEW);
    return count[0] <= FEW ? count[0] : rankOfEnd(range) - rankOfStart(range);
  }

  long rank(Scored member) {
    return rank(false, name(member, false));
  }

  List<Scored> sample(long seed, long count, boolean distinct) {
    return byName.sample(seed, count, distinct).stream()
        .map(each -> new Scored(each.name(), Scores.decode(each.value())))
        .toList();
  }

  boolean remove(Bytes member) {
    Bytes before = byName.remove(member);
    if (before != null) {
      byScore.remove(before.concat(member));
    }
    return before != null;
  }

  /** Removes and returns the members at one end. */
  List<Scored> pop(long count, boolean highest) {
    List<Scored> taken = ScoredList.from(it -> range(MemberRange.ALL, highest, 0, count, it));
    removeRun(highest ? taken.reversed() : taken, false);
    return taken;
  }

  /** Returns the number of removed members. {@link #changed} must be the next call. */
  long removeRange(long start, long stop) {
    long size = size();
    return firstRank(start, size) == 0 && lastRank(stop, size) == size - 1
        ? clear()
        : removeRun(range(start, stop, false), false);
  }

  /** Returns the number of removed members. {@link #changed} must be the next call. */
  long removeRange(MemberRange range) {
    boolean isAll =
        (range.to() == null || isEmpty(new MemberRange(range.byName(), range.to(), null)))
            && (range.from() == null
                || isEmpty(new MemberRange(range.byName(), null, range.from())));
    return isAll
        ? clear()
        : removeRun(
            ScoredList.from(it -> range(range, false, 0, Long.MAX_VALUE, it)), range.byName());
  }

  /** Part 1 is deleted with the key. */
  private long clear() {
    return byName.removeRange(null, null);
  }

  /** Removes members that follow each other in one of the orders. */
  private long removeRun(List<Scored> run, boolean isByName) {
    CollectionView.Part ordered = isByName ? byName : byScore;
    for (Scored each : run.size() > FEW ? inOtherOrder(run, isByName) : run) {
      (isByName ? byScore : byName).remove(name(each, !isByName));
    }
    if (run.size() == 1) {
      ordered.remove(name(run.getFirst(), isByName));
    } else if (!run.isEmpty()) {
      ordered.removeRange(
          name(run.getFirst(), isByName), CollectionView.Part.after(name(run.getLast(), isByName)));
    }
    return run.size();
  }

  /**
   * Changes in the order of a part stay within a leaf of the tree, which is several times faster.
   */
  private static List<Scored> inOtherOrder(List<Scored> run, boolean isByName) {
    ScoredList all = ScoredList.of(run);
    return all.in(isByName ? all.byScore(all.byName()) : all.byName());
  }

  /** The rest of a range from a rank on, in the direction of a scan. */
  private MemberRange startingAt(MemberRange range, long rank, boolean reverse) {
    Bytes name =
        range.byName() || isLarge() ? part(range).at(rank).name() : sorted().get((int) rank);
    return reverse
        ? new MemberRange(range.byName(), range.from(), CollectionView.Part.after(name))
        : new MemberRange(range.byName(), name, range.to());
  }

  private long rankOfStart(MemberRange range) {
    return range.from() == null ? 0 : rank(range.byName(), range.from());
  }

  private long rankOfEnd(MemberRange range) {
    return range.to() == null ? size() : rank(range.byName(), range.to());
  }

  private long rank(boolean isByName, Bytes name) {
    return isByName || isLarge()
        ? (isByName ? byName : byScore).rank(name)
        : sorted().stream().filter(other -> other.compareTo(name) < 0).count();
  }

  private boolean isEmpty(MemberRange range) {
    boolean[] isEmpty = {true};
    scan(range, false, _ -> isEmpty[0] = false);
    return isEmpty[0];
  }

  /** Tries the stored order first, so that a large set need not be asked for its form. */
  private void scan(MemberRange range, boolean reverse, Predicate<ElementSlice> visitor) {
    part(range)
        .walk(
            range.from(),
            range.to(),
            reverse,
            each -> {
              isLarge |= !range.byName();
              return visitor.test(each);
            });
    if (!range.byName() && !isLarge()) {
      ElementSlice slice = new ElementSlice();
      for (Bytes name : reverse ? sorted().reversed() : sorted()) {
        if (range.contains(name) && !visitor.test(slice.setName(name.array(), 0, name.length()))) {
          return;
        }
      }
    }
  }

  private boolean isLarge() {
    isLarge = isLarge || byScore.first(null, null, false) != null;
    return isLarge;
  }

  /** The names that part 1 of a small set would have. */
  private List<Bytes> sorted() {
    List<Bytes> names = new ArrayList<>();
    byName.walk(
        null,
        null,
        false,
        each -> {
          int score = each.valueTo() - each.valueFrom();
          byte[] name = new byte[(int) each.length()];
          System.arraycopy(each.valueArray(), each.valueFrom(), name, 0, score);
          System.arraycopy(each.nameArray(), each.nameFrom(), name, score, name.length - score);
          return names.add(Bytes.wrap(name));
        });
    Collections.sort(names);
    return names;
  }

  private CollectionView.Part part(MemberRange range) {
    return range.byName() ? byName : byScore;
  }

  private static long firstRank(long start, long size) {
    return start < 0 ? Math.max(0, size + start) : Math.min(start, size);
  }

  private static long lastRank(long stop, long size) {
    return stop < 0 ? Math.max(-1, size + stop) : Math.min(stop, size - 1);
  }

  private static Bytes name(Scored each, boolean isByName) {
    return isByName ? each.member() : Scores.encode(each.score()).concat(each.member());
  }

  private static boolean visit(ElementSlice each, boolean isByName, Scored.Visitor visitor) {
    byte[] name = each.nameArray();
    int from = each.nameFrom();
    return isByName
        ? visitor.visit(
            name, from, each.nameTo(), Scores.decode(each.valueArray(), each.valueFrom()))
        : visitor.visit(
            name, from + Scores.length(name, from), each.nameTo(), Scores.decode(name, from));
  }
}
