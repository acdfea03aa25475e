package dev.memdi.table.layered;

import dev.memdi.table.BPlusTree;
import dev.memdi.table.Elements;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The elements of a {@link LayeredTable}. Each collection also has a row with its size. */
final class LayeredElements extends Elements {
  /** A range of at most this weight is removed element by element. */
  private static final long MAX_REMOVED_BY_KEY = 16 << 10;

  private static final byte[] ALL = {};

  private final LayeredStore store;
  private final LayeredTree rows;
  private final LayeredTree sizes;
  private final EmptyRangeCache gaps;
  private final RankCache ranks;
  private Size total = Size.NONE;

  LayeredElements(LayeredStore store, Function<OrderedCells, RankCache> newRanks) {
    this.store = store;
    this.rows = store.tree(RowKind.ELEMENT);
    this.sizes = store.tree(RowKind.SIZE);
    this.gaps = new EmptyRangeCache(rows, PREFIX);
    this.ranks = newRanks.apply(gaps);
  }

  static boolean isPart(byte[] prefix) {
    return prefix.length == PREFIX;
  }

  /** Elements whose total size, and that of each collection, is known without a scan. */
  static SizedCells cells(
      OrderedCells rows, OrderedCells sizes, Size total, @Nullable RankCache ranks) {
    return new SizedCells(
        rows,
        prefix ->
            switch (prefix.length) {
              case 0 -> total;
              case Long.BYTES -> ofParts(sizes, prefix);
              case PREFIX -> Size.of(sizes.get(prefix));
              default -> null;
            },
        ranks);
  }

  private static Size ofParts(OrderedCells sizes, byte[] collection) {
    Size[] sum = {Size.NONE};
    sizes.scan(
        collection,
        OrderedCells.behind(collection),
        part -> (sum[0] = sum[0].plus(Size.of(part))) != null);
    return sum[0];
  }

  Size total() {
    return total;
  }

  void restore(Size restored) {
    total = restored;
    gaps.forget(KeyRange.of(ALL, null));
    ranks.forget(KeyRange.of(ALL, null));
  }

  @Override
  public SizedCells cells() {
    return cells(gaps, sizes, total, ranks);
  }

  @Override
  public @Nullable StoredValue put(StoredValue stored) {
    byte[] key = stored.key().array();
    recordChange(key);
    StoredValue before = rows.put(key, stored);
    Size size = count(key, before, stored);
    if (before == null) {
      gaps.added(key);
      ranks.added(partOf(key), size, key);
      if (size.count() == 1) {
        rows.noteNewPart(partOf(key));
      }
    }
    return before;
  }

  /** Adds an element that is certainly new, without reading it. */
  void add(StoredValue stored) {
    rows.write(stored);
    count(stored.key().array(), null, stored);
  }

  @Override
  public @Nullable StoredValue remove(byte[] key) {
    recordChange(key);
    StoredValue before = rows.remove(key);
    if (before != null) {
      KeyRange range = new KeyRange(key, OrderedCells.after(key));
      gaps.removed(range, 1);
      countRange(range, Size.NONE.replacing(before, null));
    }
    return before;
  }

  @Override
  public Removed removeRange(byte[] from, byte[] to) {
    KeyRange range = new KeyRange(from, to);
    Size size = cells().measure(partOf(from), range);
    if (size.weight() <= MAX_REMOVED_BY_KEY) {
      return super.removeRange(from, to);
    }
    Runnable back = store.markElements();
    recordRemoval(from, to);
    store.removeRange(range);
    gaps.removed(range, size.count());
    countRange(range, Size.NONE.minus(size));
    return new Removed(
        size.count(),
        size.weight(),
        () -> {
          back.run();
          gaps.forget(range);
          countRange(range, size);
        });
  }

  @Override
  public Runnable mark() {
    Runnable back = store.markElements();
    BPlusTree.View sizesBefore = store.delta(RowKind.SIZE).view();
    Size before = total;
    return () -> {
      back.run();
      store.delta(RowKind.SIZE).restore(sizesBefore);
      restore(before);
    };
  }

  @Override
  public void removeAll(long number) {
    recordRemoval(number);
    List<StoredValue> parts = new ArrayList<>();
    sizes.scan(prefix(number), prefix(number + 1), parts::add);
    for (StoredValue size : parts) {
      sizes.delete(size.key().array());
      total = total.minus(Size.of(size));
    }
    if (!parts.isEmpty()) {
      store.removeCollection(number);
    }
    KeyRange all = new KeyRange(prefix(number), prefix(number + 1));
    gaps.forget(all);
    ranks.forget(all);
  }

  private Size count(byte[] key, @Nullable StoredValue before, @Nullable StoredValue after) {
    return grow(key, Size.NONE.replacing(before, after));
  }

  private void countRange(KeyRange range, Size growth) {
    grow(range.from(), growth);
    ranks.changed(partOf(range.from()), range, growth.count());
  }

  private static byte[] partOf(byte[] key) {
    return Arrays.copyOf(key, PREFIX);
  }

  /** Returns the new size of the key's part. */
  private Size grow(byte[] key, Size growth) {
    total = total.plus(growth);
    byte[] collection = partOf(key);
    Size size = Size.of(sizes.get(collection)).plus(growth);
    if (size.count() == 0) {
      sizes.delete(collection);
    } else {
      sizes.write(size.toRow(collection));
    }
    return size;
  }
}
