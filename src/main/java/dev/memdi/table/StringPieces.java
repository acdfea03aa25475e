package dev.memdi.table;

import dev.memdi.api.Bytes;
import java.nio.ByteBuffer;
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

  static final int BYTES = Cell.COLLECTION_BYTES + 2 * Integer.BYTES;

  /** Decodes the value of a key. */
  public static StringPieces at(byte[] array, int at) {
    ByteBuffer in = ByteBuffer.wrap(array, at + 1, BYTES - 1);
    return new StringPieces(in.getLong(), in.getInt(), in.getInt());
  }

  /** The entry for a key that holds this string. */
  public StoredValue entry(Bytes key, long revision, long deadline) {
    ByteBuffer out = ByteBuffer.allocate(BYTES);
    out.put((byte) TYPE).putLong(number).putInt(length).putInt(pieceBytes);
    return StoredValue.at(
        Cell.asCollection(Cell.pack(key.array(), out.array(), revision, deadline)));
  }

  public StringPieces withLength(int other) {
    return new StringPieces(number, other, pieceBytes);
  }

  /** The key of the piece that has the byte at that offset. */
  public byte[] keyAt(int offset) {
    byte[] name = ByteBuffer.allocate(Integer.BYTES).putInt(offset - offset % pieceBytes).array();
    return Elements.key(number, Elements.MAIN, Bytes.wrap(name));
  }

  /** The offset at which the piece with that key starts. */
  public static int offsetOf(byte[] key) {
    return ByteBuffer.wrap(key).getInt(Elements.PREFIX);
  }

  public static int offsetOf(StoredValue piece) {
    return ByteBuffer.wrap(piece.cell()).getInt(Elements.nameAt(piece));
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
