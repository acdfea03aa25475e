package dev.memdi.client.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import java.util.List;

/** The answer to a {@link ChangesRequest} whose watch must continue in another generation. */
public record ContinuationAnswer(long sequence, Continuation continuation) implements NodeAnswer {
  /** The client's map has the leaders of other shards. */
  @Override
  public boolean moved() {
    return true;
  }

  @Override
  public Bytes toBytes() {
    ByteWriter out = NodeAnswer.begin(sequence, CONTINUATION | MOVED);
    out.putVarint(continuation.generation().first());
    out.putVarint(continuation.generation().shards());
    out.putList(continuation.positions(), out::putVarint);
    return out.toBytes();
  }

  static ContinuationAnswer read(long sequence, ByteReader in) {
    int first = (int) in.takeUpTo(Integer.MAX_VALUE, "a shard");
    int shards = (int) in.takeUpTo(Keyspaces.MOST_SHARDS, "the number of shards");
    List<Long> positions =
        in.takeList("positions", () -> in.takeUpTo(Long.MAX_VALUE, "a revision"));
    try {
      return new ContinuationAnswer(
          sequence, new Continuation(new ShardGeneration(first, shards), positions));
    } catch (IllegalArgumentException e) {
      throw new MalformedBytesException(String.valueOf(e.getMessage()));
    }
  }
}
