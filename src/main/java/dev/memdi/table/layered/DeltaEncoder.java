package dev.memdi.table.layered;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.table.Pieces;
import dev.memdi.table.RowCodec;
import java.util.EnumMap;
import java.util.Map;

/**
 * Encodes a delta for a snapshot on disk, in pieces. {@link DeltaDecoder} reads them. Thread-safe.
 *
 * <pre>
 *   first piece = engine | store | needs | index | number of counters | counters…
 *   other piece = code of the RowKind | (key | row)…, each with its length
 * </pre>
 */
public final class DeltaEncoder {
  private final Delta delta;
  private final Map<RowKind, Pieces> pieces = new EnumMap<>(RowKind.class);

  public DeltaEncoder(Delta delta, int pieceBytes) {
    this.delta = delta;
    for (RowKind kind : RowKind.values()) {
      pieces.put(kind, Pieces.of(delta.cells(kind), pieceBytes));
    }
  }

  public int count() {
    return 1 + pieces.values().stream().mapToInt(Pieces::count).sum();
  }

  public void encode(int piece, ByteWriter out) {
    if (piece == 0) {
      out.putText(delta.stores().engineName());
      out.putText(delta.store().name());
      out.putVarint(delta.needs());
      out.putVarint(delta.index());
      out.putList(delta.counters(), out::putSigned);
      return;
    }
    delta.stores().progressed();
    int rest = piece - 1;
    for (Map.Entry<RowKind, Pieces> kind : pieces.entrySet()) {
      if (rest < kind.getValue().count()) {
        out.putByte(kind.getKey().code);
        kind.getValue()
            .visit(
                rest,
                stored -> {
                  out.putBytes(stored.key());
                  out.putBytes(Bytes.wrap(RowCodec.encode(stored)));
                });
        return;
      }
      rest -= kind.getValue().count();
    }
    throw new IndexOutOfBoundsException("piece " + piece + " of " + count());
  }
}
