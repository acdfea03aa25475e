package dev.memdi.table.layered;

import dev.memdi.table.Elements;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The elements of a {@link LayeredTable}. Each collection also has a row with its size. */
final class LayeredElements extends Elements {
  private final LayeredStore store;
  private final LayeredTree rows;
  private final LayeredTree sizes;
  private Size total = Size.NONE;

  LayeredElements(LayeredStore store) {
    this.store = store;
    this.rows = store.tree(RowKind.ELEMENT);
    this.sizes = store.tree(RowKind.SIZE);
  }

  /** Elements whose total size, and that of each collection, is known without a scan. */
  static OrderedCells cells(OrderedCells rows, OrderedCells sizes, Size total) {
    return new SizedCells(
        rows,
        prefix ->
            switch (prefix.length) {
              case 0 -> total;
              case PREFIX -> Size.of(sizes.get(prefix));
              default -> null;
            });
  }

  Size total() {
    return total;
  }

  void restore(Size restored) {
    total = restored;
  }

  @Override
  public OrderedCells cells() {
    return cells(rows, sizes, total);
  }

  @Override
  public @Nullable StoredValue put(StoredValue stored) {
    byte[] key = stored.key().array();
    StoredValue before = rows.put(key, stored);
    count(key, before, stored);
    return before;
  }

  /** Adds an element that is certainly new, without reading it. */
  void add(StoredValue stored) {
    rows.write(stored);
    count(stored.key().array(), null, stored);
  }

  @Override
  public @Nullable StoredValue remove(byte[] key) {
    StoredValue before = rows.remove(key);
    if (before != null) {
      count(key, before, null);
    }
    return before;
  }

  @Override
  public void removeAll(long number) {
    List<StoredValue> parts = new ArrayList<>();
    sizes.scan(prefix(number), prefix(number + 1), parts::add);
    for (StoredValue size : parts) {
      sizes.delete(size.key().array());
      total = total.minus(Size.of(size));
    }
    if (!parts.isEmpty()) {
      store.removeCollection(number);
    }
  }

  private void count(byte[] key, @Nullable StoredValue before, @Nullable StoredValue after) {
    total = total.replacing(before, after);
    byte[] collection = Arrays.copyOf(key, PREFIX);
    Size size = Size.of(sizes.get(collection)).replacing(before, after);
    if (size.count() == 0) {
      sizes.delete(collection);
    } else {
      sizes.write(size.toRow(collection));
    }
  }
}
