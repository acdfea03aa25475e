package dev.memdi.table.layered;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.StoredValue;
import org.jspecify.annotations.Nullable;

/** The number of some entries, and the sum of their {@linkplain BPlusTree#weight weights}. */
record Size(long count, long weight) {
  static final Size NONE = new Size(0, 0);

  /** Reads a row of the kind {@link RowKind#SIZE}; a missing one has no entries. */
  static Size of(@Nullable StoredValue row) {
    if (row == null) {
      return NONE;
    }
    ByteReader in = row.reader();
    return new Size(in.takeVarint(), in.takeVarint());
  }

  StoredValue toRow(byte[] key) {
    ByteWriter out = new ByteWriter(2 * Long.BYTES);
    out.putVarint(count);
    out.putVarint(weight);
    return StoredValue.of(Bytes.wrap(key), out, 0, StoredValue.NO_DEADLINE);
  }

  /** The size after one entry has replaced another. */
  Size replacing(@Nullable StoredValue before, @Nullable StoredValue after) {
    return new Size(
        count + (after == null ? 0 : 1) - (before == null ? 0 : 1),
        weight + BPlusTree.growth(before, after));
  }

  Size plus(Size other) {
    return new Size(count + other.count, weight + other.weight);
  }

  Size minus(Size other) {
    return new Size(count - other.count, weight - other.weight);
  }
}
