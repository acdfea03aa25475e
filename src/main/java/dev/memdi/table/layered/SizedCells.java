package dev.memdi.table.layered;

import dev.memdi.table.BPlusTree;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Rows whose size is known for some prefixes, so that these need no scan.
 *
 * @param sizes the size of the rows with a prefix, or null if it is not known
 * @param ranks null for a view, whose ranks take a scan
 */
record SizedCells(
    OrderedCells rows, Function<byte[], @Nullable Size> sizes, @Nullable RankCache ranks)
    implements OrderedCells {
  @Override
  public @Nullable StoredValue get(byte[] key) {
    return rows.get(key);
  }

  @Override
  public void scan(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    rows.scan(from, to, visitor);
  }

  @Override
  public void scanBackward(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    rows.scanBackward(from, to, visitor);
  }

  @Override
  public long rank(byte[] prefix, byte[] key) {
    return ranks != null && LayeredElements.isPart(prefix)
        ? ranks.rank(prefix, count(prefix), key)
        : measure(prefix, new KeyRange(prefix, key)).count();
  }

  @Override
  public void select(byte[] prefix, long[] wanted, BPlusTree.Visitor visitor) {
    long size = LayeredElements.isPart(prefix) ? count(prefix) : 0;
    if (ranks == null || size == 0 || ranks.prefersScan(wanted.length, size)) {
      rows.select(prefix, wanted, visitor);
      return;
    }
    for (long rank : wanted) {
      StoredValue found = ranks.at(prefix, size, rank);
      if (found == null || !visitor.visit(found)) {
        return;
      }
    }
  }

  @Override
  public @Nullable StoredValue at(byte[] prefix, long rank) {
    if (ranks != null && LayeredElements.isPart(prefix)) {
      return ranks.at(prefix, count(prefix), rank);
    }
    Size size = sizes.apply(prefix);
    if (size == null || rank < size.count() / 2) {
      return rows.at(prefix, rank);
    }
    long[] left = {size.count() - rank};
    @Nullable StoredValue[] found = new StoredValue[1];
    if (left[0] > 0) {
      rows.scanBackward(
          prefix, OrderedCells.behind(prefix), row -> (found[0] = row) != null && --left[0] > 0);
    }
    return left[0] == 0 ? found[0] : null;
  }

  /** The size of a range of a part. It scans the range and the rest in turn, until one ends. */
  Size measure(byte[] part, KeyRange range) {
    Tally inside = new Tally(rows, range);
    Tally below = new Tally(rows, new KeyRange(part, range.from()));
    Tally above = new Tally(rows, KeyRange.of(range.to(), OrderedCells.behind(part)));
    Size all = sizes.apply(part);
    for (int step = 16; !inside.ends(step); step = Math.min(2 * step, 1 << 14)) {
      if (all != null && below.ends(step) && above.ends(step)) {
        return all.minus(below.size).minus(above.size);
      }
    }
    return inside.size;
  }

  @Override
  public boolean isEmpty(byte[] prefix) {
    Size size = sizes.apply(prefix);
    return size == null ? rows.isEmpty(prefix) : size.count() == 0;
  }

  @Override
  public long count(byte[] prefix) {
    Size size = sizes.apply(prefix);
    return size == null ? rows.count(prefix) : size.count();
  }

  @Override
  public long totalWeight(byte[] prefix) {
    Size size = sizes.apply(prefix);
    return size == null ? rows.totalWeight(prefix) : size.weight();
  }

  /** Adds up a range, in steps. */
  private static final class Tally {
    private final OrderedCells rows;
    private KeyRange rest;
    private Size size = Size.NONE;

    Tally(OrderedCells rows, KeyRange range) {
      this.rows = rows;
      this.rest = range;
    }

    /** Adds up to that many rows. Returns whether these were the last. */
    boolean ends(int step) {
      long until = size.count() + step;
      if (!rest.isEmpty() && rest.scan(rows, false, row -> add(row, until))) {
        rest = new KeyRange(rest.to(), rest.to());
      }
      return rest.isEmpty();
    }

    private boolean add(StoredValue row, long until) {
      size = size.replacing(null, row);
      if (size.count() == until) {
        rest = new KeyRange(OrderedCells.after(row.key().array()), rest.to());
      }
      return size.count() < until;
    }
  }
}
