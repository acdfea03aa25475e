package dev.memdi.table;

import dev.memdi.api.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A string whose bytes are in the tree of {@link Elements}, so that a change copies only the pieces
 * that it touches. No piece ends with a zero, and whatever is not stored is zero. A string keeps
 * its number only while it does not shrink. This layout is a stored format.
 *
 * <pre>
 *   value of the key = 0, 1 byte | number, 8 bytes | length, 4 bytes | piece size, 4 bytes
 *   name of a piece  = its offset in the string, 4 bytes
 * </pre>
 */
public record StringPieces(long number, int length, int pieceBytes) {
  /** In place of the code of a collection's type. */
  static final int TYPE = 0;

  private static final int LENGTH_AT = Cell.COLLECTION_BYTES;
  private static final int PIECE_BYTES_AT = LENGTH_AT + Integer.BYTES;
  static final int BYTES = PIECE_BYTES_AT + Integer.BYTES;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /** Decodes the value of a key. */
  public static StringPieces at(byte[] array, int at) {
    return new StringPieces(
        (long) LONG.get(array, at + 1),
        (int) INT.get(array, at + LENGTH_AT),
        (int) INT.get(array, at + PIECE_BYTES_AT));
  }

  /** The entry for a key that holds this string. */
  public StoredValue entry(Bytes key, long revision, long deadline) {
    byte[] value = new byte[BYTES];
    LONG.set(value, 1, number);
    INT.set(value, LENGTH_AT, length);
    INT.set(value, PIECE_BYTES_AT, pieceBytes);
    return StoredValue.at(Cell.asCollection(Cell.pack(key.array(), value, revision, deadline)));
  }

  public StringPieces withLength(int other) {
    return new StringPieces(number, other, pieceBytes);
  }

  /** The key of the piece that has the byte at that offset. */
  public byte[] keyAt(int offset) {
    byte[] key = new byte[Elements.PREFIX + Integer.BYTES]; // of the part MAIN
    LONG.set(key, 0, number);
    INT.set(key, Elements.PREFIX, offset - offset % pieceBytes);
    return key;
  }

  /** The offset at which the piece with that key starts. */
  public static int offsetOf(byte[] key) {
    return (int) INT.get(key, Elements.PREFIX);
  }

  public static int offsetOf(StoredValue piece) {
    return (int) INT.get(piece.cell(), Elements.nameAt(piece));
  }

  /** Visits the stored pieces that have bytes from {@code from} on and before {@code to}. */
  public void scan(OrderedCells cells, int from, int to, BPlusTree.Visitor visitor) {
    if (from >= to) {
      return;
    }
    if (from / pieceBytes < (to - 1) / pieceBytes) {
      cells.scan(keyAt(from), OrderedCells.after(keyAt(to - 1)), visitor);
      return;
    }
    StoredValue only = cells.get(keyAt(from)); // much cheaper than a scan in a storage engine
    if (only != null) {
      var _ = visitor.visit(only);
    }
  }

  /** A copy of the bytes from {@code from} on and before {@code to}. */
  public byte[] read(OrderedCells cells, int from, int to) {
    byte[] bytes = new byte[to - from];
    scan(
        cells,
        from,
        to,
        piece -> {
          copy(piece, bytes, from);
          return true;
        });
    return bytes;
  }

  /** Copies a piece into the part of its string that starts at {@code from}, where they overlap. */
  public static void copy(StoredValue piece, byte[] part, int from) {
    byte[] cell = piece.cell();
    int at = offsetOf(piece) - from;
    int skipped = Math.max(0, -at);
    int count = Math.min(piece.length(), part.length - at) - skipped;
    if (count > 0) {
      System.arraycopy(cell, Cell.valueAt(cell) + skipped, part, at + skipped, count);
    }
  }

  /** The end of a part of an array without its last zeros. */
  public static int endWithoutZeros(byte[] bytes, int from, int to) {
    int end = to;
    while (end > from && bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }

  /** The bytes of a piece from an offset on, with the zeros that are not stored. */
  public static Bytes slice(@Nullable StoredValue piece, int offset, int length) {
    if (piece == null || offset >= piece.length()) {
      return Bytes.wrap(new byte[length]);
    }
    int from = Cell.valueAt(piece.cell()) + offset;
    return Bytes.wrap(Arrays.copyOfRange(piece.cell(), from, from + length));
  }

  /** The piece with other bytes from an offset on. */
  static StoredValue patched(byte[] key, @Nullable StoredValue piece, int offset, Bytes bytes) {
    int kept = piece == null ? 0 : piece.length();
    byte[] cell =
        Cell.blank(key.length, Math.max(kept, offset + bytes.length()), 0, StoredValue.NO_DEADLINE);
    int valueAt = Cell.valueAt(cell);
    System.arraycopy(key, 0, cell, Cell.keyAt(cell), key.length);
    if (piece != null) {
      System.arraycopy(piece.cell(), Cell.valueAt(piece.cell()), cell, valueAt, kept);
    }
    System.arraycopy(bytes.array(), 0, cell, valueAt + offset, bytes.length());
    int end = endWithoutZeros(cell, valueAt, cell.length);
    return StoredValue.at(end == cell.length ? cell : Arrays.copyOf(cell, end));
  }
}
