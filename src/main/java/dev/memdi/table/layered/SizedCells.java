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
 */
record SizedCells(OrderedCells rows, Function<byte[], @Nullable Size> sizes)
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
}
