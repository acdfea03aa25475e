package dev.memdi.cluster.transport;

import dev.memdi.api.codec.FrameReader;
import dev.memdi.api.codec.FrameWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.cluster.transport.LargeMessageReceiver.LargeMessage;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.serialization.Serializers;

/**
 * Serializes {@link LargeMessageReceiver.LargeMessage}: a header, and then the message, which its
 * own serializer writes into the same buffer. Registered in {@code reference.conf}.
 */
public final class LargeMessageSerializer extends SerializerWithStringManifest
    implements ByteBufferSerializer {
  /** Identifies this serializer on every node, so it must never change. */
  public static final int IDENTIFIER = 4101;

  private static final String MANIFEST = "p1";

  private final ExtendedActorSystem system;
  private final RefCodec refs;

  public LargeMessageSerializer(ExtendedActorSystem system) {
    this.system = system;
    this.refs = new RefCodec(system);
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object large) {
    return MANIFEST;
  }

  @Override
  public byte[] toBinary(Object message) {
    LargeMessage<?> large = large(message);
    Serializer serializer = serializerOf(large);
    FrameWriter head = head(large, serializer);
    byte[] payload = serializer.toBinary(large.message());
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(head.sizeInBytes() + payload.length));
    head.writeTo(out);
    return out.put(payload).array();
  }

  @Override
  public void toBinary(Object message, ByteBuffer out) {
    LargeMessage<?> large = large(message);
    Serializer serializer = serializerOf(large);
    head(large, serializer).writeTo(out);
    if (serializer instanceof ByteBufferSerializer direct) {
      direct.toBinary(large.message(), out);
    } else {
      out.put(serializer.toBinary(large.message()));
    }
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    // the byte order that Pekko's own serializers expect
    return fromBinary(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN), manifest);
  }

  @Override
  public Object fromBinary(ByteBuffer bytes, String manifest) throws NotSerializableException {
    if (!manifest.equals(MANIFEST)) {
      throw new NotSerializableException(
          "this node knows no large message with the manifest '%s'".formatted(manifest));
    }
    try {
      return read(bytes);
    } catch (MalformedBytesException e) {
      throw new MalformedBytesException(
          "a large message with the manifest '%s': %s".formatted(manifest, e.getMessage()));
    }
  }

  private LargeMessage<?> read(ByteBuffer bytes) throws NotSerializableException {
    FrameReader in = new FrameReader(bytes);
    ActorRef<Object> to = refs.read(in.head());
    int serializer = in.head().takeInt();
    String manifest = in.head().takeText();
    in.head().expectEnd();
    if (serializer == IDENTIFIER) {
      throw new MalformedBytesException("a large message within a large message");
    }
    Object message = serialization().deserializeByteBuffer(bytes, serializer, manifest);
    return new LargeMessage<>(to, message);
  }

  private FrameWriter head(LargeMessage<?> large, Serializer serializer) {
    FrameWriter out = new FrameWriter();
    refs.write(large.to(), out.head());
    out.head().putInt(serializer.identifier());
    out.head().putText(Serializers.manifestFor(serializer, large.message()));
    return out;
  }

  private Serializer serializerOf(LargeMessage<?> large) {
    if (large.message() instanceof LargeMessage<?>) {
      throw new IllegalArgumentException("a large message within a large message");
    }
    return serialization().findSerializerFor(large.message());
  }

  private Serialization serialization() {
    return SerializationExtension.get(system);
  }

  private static LargeMessage<?> large(Object message) {
    if (message instanceof LargeMessage<?> large) {
      return large;
    }
    throw new IllegalArgumentException("not a large message: " + message.getClass());
  }
}
