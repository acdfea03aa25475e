package dev.memdi.command.sortedset;

import dev.memdi.api.Bytes;
import dev.memdi.api.PackedList;
import dev.memdi.command.Sorting;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Consumer;
import java.util.function.DoubleBinaryOperator;

/** Members with their scores, in a few bytes each. The list only grows. */
public final class ScoredList extends AbstractList<Scored> implements RandomAccess {
  /** The heap for a member besides its bytes, while the list is sorted. */
  public static final int BYTES_PER_MEMBER = 2 * Double.BYTES + Sorting.BYTES_PER_ITEM;

  private final List<Bytes> members = new PackedList<>();
  private double[] scores = new double[4];
  private Bytes last = Bytes.EMPTY;
  private boolean isByName = true;

  /** The list itself, or a copy. */
  static ScoredList of(List<Scored> all) {
    if (all instanceof ScoredList packed) {
      return packed;
    }
    ScoredList copy = new ScoredList();
    all.forEach(copy::add);
    return copy;
  }

  @Override
  public int size() {
    return members.size();
  }

  @Override
  public Scored get(int index) {
    return new Scored(members.get(index), scores[index]);
  }

  @Override
  public boolean add(Scored scored) {
    int size = size();
    scores = size < scores.length ? scores : Arrays.copyOf(scores, size + size / 2);
    scores[size] = scored.score();
    isByName = isByName && last.compareTo(scored.member()) <= 0;
    last = scored.member();
    return members.add(last);
  }

  /** The members that a source visits. */
  static ScoredList from(Consumer<Scored.Visitor> source) {
    ScoredList all = new ScoredList();
    source.accept((array, from, to, it) -> all.add(new Scored(Bytes.copyOf(array, from, to), it)));
    return all;
  }

  /** Adds a member, or combines the scores if it is the last one. Returns whether it is new. */
  boolean merge(Bytes member, double score, DoubleBinaryOperator combined) {
    if (isEmpty() || !last.equals(member)) {
      return add(new Scored(member, score));
    }
    scores[size() - 1] = combined.applyAsDouble(scores[size() - 1], score);
    return false;
  }

  /** The indexes in the order of the members. */
  int[] byName() {
    int[] order = Sorting.indexes(size());
    if (!isByName) {
      Sorting.byBytes(order, members);
    }
    return order;
  }

  /** Turns the order of the members into that of a sorted set, and returns it. */
  int[] byScore(int[] byName) {
    Sorting.byNumber(byName, index -> scores[index]);
    return byName;
  }

  /** A view of the members with these indexes. */
  public List<Scored> in(int[] order) {
    return new AbstractList<>() {
      @Override
      public int size() {
        return order.length;
      }

      @Override
      public Scored get(int index) {
        return ScoredList.this.get(order[index]);
      }
    };
  }
}
