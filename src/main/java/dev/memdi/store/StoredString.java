package dev.memdi.store;

import dev.memdi.api.Footprint;
import dev.memdi.command.StringView;
import dev.memdi.table.Cell;
import dev.memdi.table.ElementReader;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.StringPieces;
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

  /** Each change of a string gives its key a new cell. */
  @Override
  public Object version() {
    return stored.cell();
  }

  @Override
  public byte[] read(int from, int to) {
    byte[] bytes = new byte[to - from];
    visit(from, to, (offset, array, at, n) -> System.arraycopy(array, at, bytes, offset - from, n));
    return bytes;
  }

  @Override
  public void visit(int from, int to, Visitor visitor) {
    int end = Math.min(to, length());
    if (from >= length()) {
      return;
    }
    work.accept(end - from);
    if (stored.isInPieces()) {
      stored
          .pieces()
          .scan(
              elements,
              from,
              end,
              piece -> {
                int start = StringPieces.offsetOf(piece);
                show(piece, start, Math.max(from, start), end, visitor);
                return true;
              });
    } else {
      show(stored, 0, from, end, visitor);
    }
  }

  /** The value of {@code part} begins at {@code start} in the string. */
  private static void show(StoredValue part, int start, int from, int to, Visitor visitor) {
    int count = Math.min(to, start + part.length()) - from;
    if (count > 0) {
      visitor.visit(from, part.cell(), Cell.valueAt(part.cell()) + from - start, count);
    }
  }
}
