package dev.memdi.leaderless.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Cell;
import dev.memdi.table.Elements;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a partition in a storage engine, in the order of {@link TableKeys}. A key without
 * elements has no {@link CollectionSize}, so a search for its elements needs no scan.
 *
 * @param sizes by the prefix of all elements of a key
 * @param elements by the number of their collection, and the rest of their row's key
 */
record EngineCells(OrderedCells keys, OrderedCells sizes, OrderedCells elements)
    implements OrderedCells {
  @Override
  public @Nullable StoredValue get(byte[] key) {
    Key row = new Key(Bytes.wrap(key));
    if (!TableKeys.isElement(row)) {
      return keys.get(key);
    }
    Bytes collection = TableKeys.collection(row).bytes();
    StoredValue size = TableKeys.isCollection(row) ? null : sizes.get(collection.array());
    StoredValue found = size == null ? null : elements.get(inner(size.revision(), collection, key));
    return found == null ? null : found.as(row.bytes(), found.revision(), found.deadline());
  }

  @Override
  public void scan(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    boolean[] continues = {true};
    BPlusTree.Visitor noting =
        row ->
            continues[0] = (to == null || Cell.compare(row.cell(), to) < 0) && visitor.visit(row);
    byte[] rest = TableKeys.ELEMENTS.array();
    Key first = new Key(Bytes.wrap(from));
    if (TableKeys.isElement(first)) {
      rest = TableKeys.endOf(TableKeys.collection(first)).bytes().array();
      StoredValue size = sizes.get(TableKeys.collection(first).bytes().array());
      if (size != null) {
        scanElements(size, from, noting);
      }
    } else {
      keys.scan(from, to, noting);
    }
    if (continues[0] && (to == null || !isOneCollection(first, to))) {
      sizes.scan(
          rest,
          to,
          size -> {
            scanElements(size, size.key().array(), noting);
            return continues[0];
          });
    }
  }

  private static boolean isOneCollection(Key from, byte[] to) {
    return TableKeys.isElement(from)
        && Arrays.compareUnsigned(
                to,
                Objects.requireNonNull(
                    OrderedCells.behind(TableKeys.collection(from).bytes().array())))
            <= 0;
  }

  private void scanElements(StoredValue size, byte[] from, BPlusTree.Visitor visitor) {
    Bytes collection = size.key();
    elements.scan(
        inner(size.revision(), collection, from),
        Elements.prefix(size.revision() + 1),
        row -> {
          Bytes key = collection.concat(rest(row.key().array(), Long.BYTES));
          return visitor.visit(row.as(key, row.revision(), row.deadline()));
        });
  }

  /** The key among {@code elements} for the key of an element's row. */
  static byte[] inner(long number, Bytes collection, byte[] key) {
    return Bytes.wrap(Elements.prefix(number)).concat(rest(key, collection.length())).array();
  }

  private static Bytes rest(byte[] key, int from) {
    return Bytes.copyOf(key, from, key.length);
  }

  /** Only for the prefix of a key's elements of one type. It leaves out cancelled ones. */
  @Override
  public long count(byte[] prefix) {
    return size(prefix).count(prefix[prefix.length - 1]);
  }

  /** See {@link #count}. */
  @Override
  public long totalWeight(byte[] prefix) {
    return size(prefix).weight(prefix[prefix.length - 1]);
  }

  private CollectionSize size(byte[] prefix) {
    return CollectionSize.of(sizes.get(Arrays.copyOf(prefix, prefix.length - 1)));
  }
}
