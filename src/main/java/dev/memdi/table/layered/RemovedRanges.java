package dev.memdi.table.layered;

import dev.memdi.api.Bytes;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.RankedCells;
import dev.memdi.table.StoredValue;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of elements that a delta hides in the store. They don't overlap. A cell has the end of
 * a range as its key, and the start as its value.
 */
record RemovedRanges(RankedCells cells) {
  /** Adds a range, and joins it with those that it overlaps. */
  static void add(KeyRange range, BPlusTree tree) {
    RemovedRanges ranges = new RemovedRanges(tree);
    KeyRange all = range;
    for (KeyRange other; (other = ranges.first(range, false)) != null; ) {
      tree.remove(other.to());
      all = all.span(other);
    }
    tree.put(
        StoredValue.of(Bytes.wrap(all.to()), Bytes.wrap(all.from()), 0, StoredValue.NO_DEADLINE));
  }

  static KeyRange rangeOf(StoredValue cell) {
    return new KeyRange(cell.value().array(), cell.key().array());
  }

  boolean hides(byte[] key) {
    return cells.count() > 0 && first(new KeyRange(key, OrderedCells.after(key)), false) != null;
  }

  /** The first range that overlaps another one, or the last if {@code backward}. */
  @Nullable KeyRange first(KeyRange within, boolean backward) {
    long rank = cells.rank(backward ? within.to() : OrderedCells.after(within.from()));
    KeyRange found = at(rank, within);
    return found == null && backward ? at(rank - 1, within) : found;
  }

  private @Nullable KeyRange at(long rank, KeyRange within) {
    StoredValue cell = rank < 0 || rank >= cells.count() ? null : cells.at(new byte[0], rank);
    KeyRange range = cell == null ? null : rangeOf(cell);
    return range != null && range.overlaps(within) ? range : null;
  }
}
