package dev.memdi.table;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import java.util.Arrays;

/**
 * Encodes an entry without its key, as a storage engine holds it. Unlike a {@link Cell}, these
 * bytes are the same on every machine.
 *
 * <pre>
 *   flags, 1 byte | revision, varint | deadline, signed varint, if there is one | value
 * </pre>
 */
public final class RowCodec {
  private static final int HAS_DEADLINE = 1;
  private static final int COLLECTION = 2;
  private static final int REMOVAL = 4;
  private static final int MAX_HEAD = 1 + 10 + 10;

  private RowCodec() {}

  public static byte[] encode(StoredValue stored) {
    ByteWriter head = new ByteWriter(MAX_HEAD);
    head.putByte(
        (stored.hasDeadline() ? HAS_DEADLINE : 0)
            | (stored.hasElements() ? COLLECTION : 0)
            | (stored.isRemoval() ? REMOVAL : 0));
    head.putVarint(stored.revision());
    if (stored.hasDeadline()) {
      head.putSigned(stored.deadline());
    }
    byte[] row = Arrays.copyOf(head.array(), head.size() + stored.length());
    System.arraycopy(stored.cell(), Cell.valueAt(stored.cell()), row, head.size(), stored.length());
    return row;
  }

  /** Reads all of {@code key} and of {@code row}. */
  public static StoredValue decode(ByteReader key, ByteReader row) {
    int flags = (int) row.takeUpTo(HAS_DEADLINE | COLLECTION | REMOVAL, "the flags of a row");
    long revision = row.takeUpTo(Long.MAX_VALUE, "a revision");
    if ((flags & REMOVAL) != 0) {
      return StoredValue.removal(key.takeRest(), revision);
    }
    long deadline = (flags & HAS_DEADLINE) != 0 ? row.takeSigned() : StoredValue.NO_DEADLINE;
    byte[] cell = Cell.blank(key.remaining(), row.remaining(), revision, deadline);
    key.copyRest(cell, Cell.keyAt(cell));
    row.copyRest(cell, Cell.valueAt(cell));
    return StoredValue.at((flags & COLLECTION) != 0 ? Cell.asCollection(cell) : cell);
  }
}
