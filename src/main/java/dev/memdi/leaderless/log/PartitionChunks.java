package dev.memdi.leaderless.log;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.leaderless.core.FullSync;
import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.wire.StatesCodec;

/**
 * All keys of a partition as the chunks of a snapshot: the pages that another replica would get.
 * Each is made when the snapshot is written, so the partition does not wait for that.
 */
public final class PartitionChunks implements Chunked.Chunks {
  private static final int MAX_KEYS = 10_000;

  private final FullSync counted;
  private final FullSync written;
  private int count;
  private int made;
  private Bytes last = Bytes.EMPTY;

  /** The keys as they are now. */
  PartitionChunks(PartitionState state) {
    this.counted = state.fullSync();
    this.written = state.fullSync();
  }

  @Override
  public int count() {
    while (!counted.isOver()) {
      counted.next(MAX_KEYS);
      count++;
    }
    return count;
  }

  @Override
  public Bytes chunk(int number) {
    if (number == made) {
      last = ByteWriter.encode(out -> StatesCodec.write(written.next(MAX_KEYS), out));
      made++;
    } else if (number != made - 1) {
      throw new IllegalStateException("page %d after page %d".formatted(number, made - 1));
    }
    return last;
  }

  @Override
  public void release() {}

  public static Page read(Bytes chunk) {
    return ByteReader.decode(chunk, StatesCodec::readPage);
  }
}
