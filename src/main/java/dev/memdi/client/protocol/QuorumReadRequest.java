package dev.memdi.client.protocol;

import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import java.time.Duration;

/**
 * Reads a key from several replicas of its shard.
 *
 * @param all whether to wait for all replicas, and not just for a majority
 */
public record QuorumReadRequest(
    long sequence, String keyspace, int shard, Key key, boolean all, Duration timeout)
    implements ClientMessage {
  static final int KIND = 3;

  @Override
  public void write(ByteWriter out) {
    out.putByte(KIND);
    out.putVarint(sequence);
    out.putText(keyspace);
    out.putVarint(shard);
    out.putBytes(key.bytes());
    out.putBoolean(all);
    out.putVarint(Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE));
  }

  static QuorumReadRequest read(ByteReader in) {
    return new QuorumReadRequest(
        in.takeVarint(),
        in.takeText(),
        (int) in.takeUpTo(Integer.MAX_VALUE, "a shard"),
        new Key(in.takeBytes()),
        in.takeBoolean(),
        Duration.ofMillis(in.takeUpTo(Integer.MAX_VALUE, "a timeout")));
  }
}
