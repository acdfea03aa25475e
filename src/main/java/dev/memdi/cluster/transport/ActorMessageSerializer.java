package dev.memdi.cluster.transport;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Serializes the messages that actors of one kind send to each other on different nodes. A subclass
 * knows the fields of each message. Registered in {@code reference.conf}.
 */
public abstract class ActorMessageSerializer<M> extends SerializerWithStringManifest {
  private final int identifier;
  private final Class<M> type;
  private final String kind;

  /**
   * @param identifier every node knows this number: it must never change
   * @param kind what the messages are, such as "message between balancers"
   */
  protected ActorMessageSerializer(int identifier, Class<M> type, String kind) {
    this.identifier = identifier;
    this.type = type;
    this.kind = kind;
  }

  /** Names the fields that follow; another name is another message or another set of fields. */
  protected abstract String nameOf(M message);

  protected abstract void write(M message, ByteWriter out);

  /** Reads the fields; throws {@link #unknown} for a name of a later version. */
  protected abstract M read(String name, ByteReader in) throws NotSerializableException;

  protected final NotSerializableException unknown(String name) {
    return new NotSerializableException(
        "this node knows no %s with the manifest '%s'".formatted(kind, name));
  }

  @Override
  public final int identifier() {
    return identifier;
  }

  @Override
  public final String manifest(Object message) {
    return nameOf(checked(message));
  }

  @Override
  public final byte[] toBinary(Object message) {
    ByteWriter out = new ByteWriter();
    write(checked(message), out);
    return out.toBytes().array();
  }

  /** The bytes of {@link #toBinary}, without a copy of large values. */
  public final List<ByteBuffer> toPieces(Object message) {
    ByteWriter out = ByteWriter.inPieces(256);
    write(checked(message), out);
    return out.pieces();
  }

  @Override
  public final Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    ByteReader in = new ByteReader(bytes, 0, bytes.length);
    try {
      M message = read(manifest, in);
      in.expectEnd();
      return message;
    } catch (MalformedBytesException e) {
      throw new MalformedBytesException(
          "a %s with the manifest '%s': %s".formatted(kind, manifest, e.getMessage()));
    }
  }

  private M checked(Object message) {
    if (type.isInstance(message)) {
      return type.cast(message);
    }
    throw new IllegalArgumentException("not a %s: %s".formatted(kind, message.getClass()));
  }
}
