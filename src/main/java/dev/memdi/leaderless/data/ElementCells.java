package dev.memdi.leaderless.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.Header;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.ElementReader;
import dev.memdi.table.Elements;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The elements of one collection in a partition's table, in the form that an {@link ElementReader}
 * knows from shards.
 */
public final class ElementCells implements OrderedCells {
  /** The only collection that a reader finds here. */
  private static final long NUMBER = 0;

  private static final int NAME_AT = Elements.key(NUMBER, Elements.MAIN, Bytes.EMPTY).length;

  private final KeyTable.View table;
  private final Bytes start;
  private final boolean counted; // the table's counts have no cancelled elements
  private final boolean ranked; // nor have its ranks

  private ElementCells(
      KeyTable.View table, Key key, CollectionType type, boolean counted, boolean ranked) {
    this.table = table;
    this.start = TableKeys.elements(key, type.code());
    this.counted = counted;
    this.ranked = ranked;
  }

  /** Reads a collection as it is now. */
  public static ElementReader reader(KeyTable table, Key key, CollectionType type) {
    boolean ranked = !table.isInEngine() && !table.hasCancelledElements();
    return new ElementReader(
        new ElementCells(table.contents(), key, type, ranked || table.isInEngine(), ranked),
        NUMBER);
  }

  /** Reads a collection in a snapshot. Its size takes a scan. */
  static ElementReader reader(KeyTable.View table, Key key, CollectionType type) {
    return new ElementReader(new ElementCells(table, key, type, false, false), NUMBER);
  }

  /** Any version of any element of a key. */
  public static Optional<Version> any(KeyTable.View table, Key key) {
    return Stream.of(CollectionType.values())
        .flatMap(type -> any(table, key, type).stream())
        .findFirst();
  }

  /** A header that stands for the first visible element of that type, for a key without headers. */
  static Optional<Version> any(KeyTable.View table, Key key, CollectionType type) {
    List<Version> found = new ArrayList<>();
    table.scanPrefix(
        TableKeys.elements(key, type.code()),
        (_, versions) -> !found.addAll(VisibleVersions.of(versions, 0, false)));
    return found.stream()
        .findFirst()
        .map(shown ->
            new Version(shown.dot(), shown.stamp(), Version.NO_DEADLINE, new Header(type, 0)));
  }

  /** The rows of the elements of that type, up to {@code limit}. */
  public static List<Key> rows(KeyTable.View table, Key key, CollectionType type, int limit) {
    List<Key> rows = new ArrayList<>();
    table.scanPrefix(
        TableKeys.elements(key, type.code()),
        (row, versions) -> {
          if (!versions.stream().allMatch(Version::isCancelled)) {
            rows.add(row);
          }
          return rows.size() < limit;
        });
    return rows;
  }

  private Bytes row(byte[] key) {
    return start.concat(Bytes.copyOf(key, Math.min(NAME_AT, key.length), key.length));
  }

  private Optional<StoredValue> element(Key row, List<Version> versions) {
    return VisibleVersions.element(versions)
        .map(shown -> {
          byte[] bytes = row.bytes().array();
          Bytes name = Bytes.copyOf(bytes, start.length(), bytes.length);
          return StoredValue.of(
              Bytes.wrap(Elements.key(NUMBER, Elements.MAIN, name)),
              shown.value(),
              0,
              StoredValue.NO_DEADLINE);
        });
  }

  @Override
  public @Nullable StoredValue get(byte[] key) {
    Key row = new Key(row(key));
    return element(row, table.get(row)).orElse(null);
  }

  @Override
  public long count(byte[] prefix) {
    return counted ? table.count(start) : OrderedCells.super.count(prefix);
  }

  @Override
  public long totalWeight(byte[] prefix) {
    return counted ? table.weight(start) : OrderedCells.super.totalWeight(prefix);
  }

  @Override
  public void select(byte[] prefix, long[] ranks, BPlusTree.Visitor visitor) {
    if (ranked) {
      table.select(start, ranks, visitor(visitor));
    } else {
      OrderedCells.super.select(prefix, ranks, visitor);
    }
  }

  /** A reader always scans up to the end of the collection. */
  @Override
  public void scan(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    table.scanPrefix(start, row(from), visitor(visitor));
  }

  private KeyTable.Visitor visitor(BPlusTree.Visitor visitor) {
    return (row, versions) -> element(row, versions).map(visitor::visit).orElse(true);
  }
}
