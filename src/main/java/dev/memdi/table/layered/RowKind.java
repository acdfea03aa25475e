package dev.memdi.table.layered;

import dev.memdi.table.Cell;
import dev.memdi.table.StoredValue;

/** What a row holds. Its key in the engine begins with the kind's code, which must never change. */
public enum RowKind {
  /** Which flushes the store has got. Never in a delta. */
  MARKER(0),
  KEY(1),
  ELEMENT(2),
  /** The number and the weight of a collection's elements. */
  SIZE(3),
  DEADLINE(4),
  /** A range of elements that is hidden in the store. Only in a delta. */
  REMOVED_RANGE(6);

  final int code;

  RowKind(int code) {
    this.code = code;
  }

  /** The key in the engine. */
  byte[] row(byte[] key) {
    return row(key, 0, key.length);
  }

  byte[] row(StoredValue stored) {
    return row(stored.cell(), Cell.keyAt(stored.cell()), Cell.keyLength(stored.cell()));
  }

  /** The first key after all rows of this kind. */
  byte[] end() {
    return new byte[] {(byte) (code + 1)};
  }

  private byte[] row(byte[] source, int at, int length) {
    byte[] row = new byte[1 + length];
    row[0] = (byte) code;
    System.arraycopy(source, at, row, 1, length);
    return row;
  }
}
