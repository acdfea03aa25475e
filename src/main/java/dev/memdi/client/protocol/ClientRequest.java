package dev.memdi.client.protocol;

import dev.memdi.api.Request;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.OperationCodec;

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
}
