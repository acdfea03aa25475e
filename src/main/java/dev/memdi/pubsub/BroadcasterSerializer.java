package dev.memdi.pubsub;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import java.io.NotSerializableException;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Serializes {@link Broadcaster.Remote} messages. Registered in {@code reference.conf}. */
public final class BroadcasterSerializer extends SerializerWithStringManifest {
  /** Every node knows this number: it must never change. */
  public static final int IDENTIFIER = 4110;

  private static final String PUBLISHED = "p1";

  /** For a shard channel; the bytes are the same. */
  private static final String SHARDED = "s1";

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return published(message).sharded() ? SHARDED : PUBLISHED;
  }

  @Override
  public byte[] toBinary(Object message) {
    Broadcaster.Published published = published(message);
    ByteWriter out = new ByteWriter(published.sizeEstimate());
    out.putBytes(published.channel());
    out.putBytes(published.message());
    published.whenSent().run();
    return out.toBytes().array();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    boolean sharded = manifest.equals(SHARDED);
    if (!sharded && !manifest.equals(PUBLISHED)) {
      throw new NotSerializableException(
          "this node knows no broadcaster message with the manifest '%s'".formatted(manifest));
    }
    ByteReader in = new ByteReader(bytes, 0, bytes.length);
    try {
      Broadcaster.Published published =
          new Broadcaster.Published(sharded, in.takeBytes(), in.takeBytes());
      in.expectEnd();
      return published;
    } catch (MalformedBytesException e) {
      throw new MalformedBytesException("a broadcaster message: " + e.getMessage());
    }
  }

  private static Broadcaster.Published published(Object message) {
    if (message instanceof Broadcaster.Published published) {
      return published;
    }
    throw new IllegalArgumentException("not a broadcaster message: " + message.getClass());
  }
}
