package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.store.transaction.ShardEffects.ElementWrite;
import dev.memdi.table.Elements;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.StringPieces;
import java.util.BitSet;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The bytes of {@link StringPieces} that a batch has overwritten. Its effects have only these, and
 * each of them once.
 */
final class PatchedBytes {
  private static final int BYTES_PER_PIECE = 128;
  private static final int BYTES_PER_PATCH = 16;

  private final NavigableMap<Bytes, BitSet> pieces = new TreeMap<>();
  private long footprint;

  void note(byte[] piece, int offset, int length) {
    BitSet changed = pieces.computeIfAbsent(Bytes.wrap(piece), _ -> new BitSet(0));
    if (changed.nextClearBit(offset) < offset + length) {
      footprint += (changed.isEmpty() ? BYTES_PER_PIECE : 0) + BYTES_PER_PATCH + length;
      footprint -= changed.size() / Byte.SIZE;
      changed.set(offset, offset + length);
      footprint += changed.size() / Byte.SIZE;
    }
  }

  /** About the heap that it takes, and an upper bound for the size of the effects. */
  long footprint() {
    return footprint;
  }

  /** Adds the changes of one string, with the bytes that it has now. */
  void addTo(ElementPacker writes, long number, OrderedCells cells) {
    pieces
        .subMap(Bytes.wrap(Elements.prefix(number)), Bytes.wrap(Elements.prefix(number + 1)))
        .forEach((key, changed) -> {
          StoredValue piece = cells.get(key.array()); // null if all its changes were undone
          Bytes place = key.from(Long.BYTES);
          for (int from = changed.nextSetBit(0), to; piece != null && from >= 0; ) {
            to = changed.nextClearBit(from);
            Bytes bytes = StringPieces.slice(piece, from, to - from);
            writes.add(new ElementWrite.Patch(place, from, bytes), place.length() + 2L + to - from);
            from = changed.nextSetBit(to);
          }
        });
  }
}
