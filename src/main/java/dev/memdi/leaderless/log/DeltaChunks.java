package dev.memdi.leaderless.log;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.wire.StatesCodec;
import dev.memdi.table.layered.DeltaEncoder;
import java.util.List;

/**
 * The snapshot of a partition in a storage engine. {@link PartitionLoader} reads it.
 *
 * <pre>
 *   the byte 1, which is shorter than any chunk of {@link PartitionChunks}
 *   DELTA | a piece of the delta, for each piece
 *   METADATA | a page of {@code PartitionState.metadata}, at least once
 * </pre>
 */
record DeltaChunks(DeltaEncoder delta, List<Page> metadata) implements Chunked.Chunks {
  static final Bytes FORMAT = Bytes.wrap(new byte[] {1});
  static final int DELTA = 0;
  static final int METADATA = 1;

  @Override
  public int count() {
    return 1 + delta.count() + metadata.size();
  }

  @Override
  public Bytes chunk(int number) {
    if (number == 0) {
      return FORMAT;
    }
    ByteWriter out = new ByteWriter();
    if (number <= delta.count()) {
      out.putByte(DELTA);
      delta.encode(number - 1, out);
    } else {
      out.putByte(METADATA);
      StatesCodec.write(metadata.get(number - 1 - delta.count()), out);
    }
    return out.toBytes();
  }

  @Override
  public void release() {}
}
