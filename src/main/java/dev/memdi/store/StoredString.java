package dev.memdi.store;

import dev.memdi.api.Footprint;
import dev.memdi.command.StringView;
import dev.memdi.table.Cell;
import dev.memdi.table.ElementReader;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * The string of a key, whether it is whole or in pieces.
 *
 * @param work counts the bytes of each read
 */
record StoredString(StoredValue stored, OrderedCells elements, LongConsumer work)
    implements StringView {
  @Override
  public int length() {
    return stored.stringLength();
  }

  @Override
  public long footprint() {
    long key = Footprint.of(Cell.keyLength(stored.cell()), stored.length(), stored.hasDeadline());
    return stored.isInPieces()
        ? key + new ElementReader(elements, stored.number()).footprint()
        : key;
  }

  @Override
  public byte[] read(int from, int to) {
    work.accept(to - from);
    if (stored.isInPieces()) {
      return stored.pieces().read(elements, from, to);
    }
    int at = Cell.valueAt(stored.cell());
    return Arrays.copyOfRange(stored.cell(), at + from, at + to);
  }
}
