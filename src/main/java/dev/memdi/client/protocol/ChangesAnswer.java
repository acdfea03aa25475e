package dev.memdi.client.protocol;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.ChangesCodec;

/**
 * The answer to a {@link ChangesRequest} that is not refused.
 *
 * @param changes with the number of the shard in the cluster
 */
public record ChangesAnswer(long sequence, boolean moved, Changes changes) implements NodeAnswer {
  @Override
  public Bytes toBytes() {
    int causes = ChangesCodec.tellsCauses(changes) ? CAUSES : 0;
    ByteWriter out = NodeAnswer.begin(sequence, CHANGES | causes | (moved ? MOVED : 0));
    ChangesCodec.write(changes, out);
    return out.toBytes();
  }
}
