package dev.memdi.table.layered;

import dev.memdi.engine.EngineException;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.Pieces;
import dev.memdi.table.StoredValue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * Divides rows without ranks by their total weight. A row belongs to the piece in which it begins.
 * So a piece may be empty, or too heavy by one row. A read scans from the nearest piece that was
 * read a short time ago.
 */
final class ScannedPieces implements Pieces {
  private static final int CURSORS_PER_READER = 16;
  private static final int MAX_CURSORS = 8 * CURSORS_PER_READER;

  /** A key to scan from, and the weight of all rows before it. */
  private static final class Cursor {
    byte[] key;
    long offset;

    Cursor(byte[] key, long offset) {
      this.key = key;
      this.offset = offset;
    }
  }

  private final OrderedCells rows;
  private final long weight;
  private final int pieceBytes;
  private final SequencedMap<Integer, Cursor> cursors = new LinkedHashMap<>();

  ScannedPieces(OrderedCells rows, long weight, int pieceBytes) {
    this.rows = rows;
    this.weight = weight;
    this.pieceBytes = pieceBytes;
  }

  @Override
  public void dropBefore(int piece) {} // the rows are on disk

  @Override
  public int count() {
    return Math.toIntExact(Math.ceilDiv(weight, pieceBytes));
  }

  /** Throws if the rows don't have the weight that was counted: then some were lost. */
  @Override
  public synchronized void visit(int piece, Consumer<StoredValue> visitor) {
    long start = (long) piece * pieceBytes;
    long end = Math.min(start + pieceBytes, weight);
    Cursor at = nearest(piece);
    if (at.offset < end) {
      rows.scan(
          at.key,
          null,
          row -> {
            if (at.offset >= start) {
              visitor.accept(row);
            }
            at.offset += BPlusTree.weight(row.cell());
            if (at.offset >= end) {
              at.key = OrderedCells.after(row.key().array());
            }
            return at.offset < end;
          });
    }
    if (at.offset < end || at.offset > weight || (end == weight && hasRowFrom(at.key))) {
      throw EngineException.damage(
          "the rows of the store differ from the %d bytes that were written".formatted(weight),
          null);
    }
    cursors.putLast(piece + 1, at);
    cursors.remove(piece + 1 - CURSORS_PER_READER); // so that those of a slower reader stay
    if (cursors.size() > MAX_CURSORS) {
      cursors.pollFirstEntry();
    }
  }

  private boolean hasRowFrom(byte[] key) {
    boolean[] none = {true};
    rows.scan(key, null, _ -> none[0] = false);
    return !none[0];
  }

  private Cursor nearest(int piece) {
    return cursors.entrySet().stream()
        .filter(known -> known.getKey() <= piece)
        .max(Map.Entry.comparingByKey())
        .map(known -> new Cursor(known.getValue().key, known.getValue().offset))
        .orElseGet(() -> new Cursor(new byte[0], 0));
  }
}
