package dev.memdi.leaderless.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.StoredValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Sums up the elements of one key in a storage engine. They are stored under its number, so that
 * one change of the delta removes them all. Types are given by their codes.
 */
final class CollectionSize {
  private final long number;
  private long rows;
  private long[] shown = {}; // a count and a weight for each type, without cancelled elements

  CollectionSize(long number) {
    this.number = number;
  }

  /** A missing row gives a size without elements. */
  static CollectionSize of(@Nullable StoredValue row) {
    CollectionSize size = new CollectionSize(row == null ? 0 : row.revision());
    if (row != null) {
      ByteReader in = row.reader();
      size.rows = in.takeVarint();
      size.shown = in.takeList("sums", in::takeVarint).stream().mapToLong(sum -> sum).toArray();
    }
    return size;
  }

  /** A removal if there are no elements. */
  StoredValue toRow(Bytes collection) {
    ByteWriter out = new ByteWriter(32);
    out.putVarint(rows);
    out.putVarint(shown.length);
    Arrays.stream(shown).forEach(out::putVarint);
    return rows == 0
        ? StoredValue.removal(collection, 0)
        : StoredValue.of(collection, out, number, StoredValue.NO_DEADLINE);
  }

  /** Counts an element in ({@code sign} 1) or out (-1). */
  void add(Key collection, @Nullable StoredValue element, int sign) {
    rows += element == null ? 0 : sign;
    if (element != null && !VersionTable.isCancelled(VersionTable.versions(element))) {
      int at = 2 * (element.key().at(collection.bytes().length()) & 0xFF);
      shown = Arrays.copyOf(shown, Math.max(shown.length, at + 2));
      shown[at] += sign;
      shown[at + 1] += sign * BPlusTree.weight(element.cell());
    }
  }

  long number() {
    return number;
  }

  long rows() {
    return rows;
  }

  long count(int type) {
    return 2 * type < shown.length ? shown[2 * type] : 0;
  }

  long weight(int type) {
    return 2 * type < shown.length ? shown[2 * type + 1] : 0;
  }
}
