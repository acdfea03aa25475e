package dev.memdi.client.protocol;

import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Request;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.OperationCodec;
import java.util.List;

/**
 * A request of a client.
 *
 * @param sequence a number that its answer echoes
 * @param shard the shard for which the client has chosen this node; {@link #ANY} if any node will
 *     do
 */
public record ClientRequest(long sequence, String keyspace, int shard, Request request)
    implements ClientMessage {
  public static final int ANY = -1;

  static final int KIND = 1;

  @Override
  public void write(ByteWriter out) {
    out.putByte(KIND);
    writeContent(out);
  }

  void writeContent(ByteWriter out) {
    out.putVarint(sequence);
    out.putText(keyspace);
    out.putVarint(shard + 1L);
    RequestOptions.of(request).write(out);
    OperationCodec.write(request.operation(), out);
  }

  static ClientRequest read(ByteReader in) {
    long sequence = in.takeVarint();
    String keyspace = in.takeText();
    int shard = (int) in.takeUpTo(Integer.MAX_VALUE, "a shard") - 1;
    RequestOptions options = RequestOptions.read(in);
    return new ClientRequest(sequence, keyspace, shard, options.with(OperationCodec.read(in)));
  }

  /** The shard whose leader should get an operation; {@link #ANY} if it has no keys. */
  public static int shardOf(Operation operation, int shards) {
    List<Key> keys = operation.keys();
    if (keys.isEmpty()) {
      return ANY;
    }
    int first = HashSlot.shardOf(keys.getFirst(), shards);
    boolean spansShards =
        (operation instanceof Operation.Batch || operation instanceof Operation.Steps)
            && keys.size() > 1
            && keys.stream().anyMatch(key -> HashSlot.shardOf(key, shards) != first);
    return spansShards ? 0 : first; // the leader of shard 0 coordinates such writes
  }
}
