package dev.memdi.store;

import dev.memdi.api.Footprint;
import dev.memdi.command.StringView;
import dev.memdi.table.Cell;
import dev.memdi.table.ElementReader;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.StringPieces;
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

  /** Each change of a string gives its key a new cell. */
  @Override
  public Object version() {
    return stored.cell();
  }

  @Override
  public byte[] read(int from, int to) {
    int end = spendUpTo(from, to);
    if (stored.isInPieces()) {
      return stored.pieces().read(elements, from, to);
    }
    int at = Cell.valueAt(stored.cell());
    return from == end
        ? new byte[to - from]
        : Arrays.copyOfRange(stored.cell(), at + from, at + to);
  }

  @Override
  public void visit(int from, int to, Visitor visitor) {
    int end = spendUpTo(from, to);
    Walk walk = new Walk(from, to, visitor);
    if (stored.isInPieces()) {
      stored
          .pieces()
          .scan(elements, from, end, piece -> walk.show(StringPieces.offsetOf(piece), piece));
    } else {
      walk.show(0, stored);
    }
    walk.showZerosBefore(to);
  }

  /** Returns the end of the part of a range that lies in the string. */
  private int spendUpTo(int from, int to) {
    int end = Math.clamp(length(), from, to);
    if (from < length()) {
      work.accept(end - from);
    }
    return end;
  }

  /** Shows a visitor the stored bytes of a range, and the zeros between them. */
  private static final class Walk {
    private static final byte[] ZEROS = new byte[2048];

    private final int to;
    private final Visitor visitor;
    private int next;

    Walk(int from, int to, Visitor visitor) {
      this.next = from;
      this.to = to;
      this.visitor = visitor;
    }

    /** The value of {@code part} begins at that offset. Returns whether more is wanted. */
    boolean show(int offset, StoredValue part) {
      showZerosBefore(offset);
      int skipped = next - offset;
      show(part.cell(), Cell.valueAt(part.cell()) + skipped, part.length() - skipped);
      return next < to;
    }

    void showZerosBefore(int end) {
      while (next < end) {
        show(ZEROS, 0, Math.min(ZEROS.length, end - next));
      }
    }

    private void show(byte[] array, int at, int available) {
      int count = Math.min(available, to - next);
      if (count > 0) {
        next = visitor.visit(next, array, at, count) ? next + count : to;
      }
    }
  }
}
