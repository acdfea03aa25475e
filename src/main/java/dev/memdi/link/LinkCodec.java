package dev.memdi.link;

import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.cluster.transport.Relays;
import io.netty.buffer.ByteBuf;
import java.io.NotSerializableException;
import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes messages with their receivers, for one direction of one link. The path of a receiver is
 * sent once. After that, a number replaces it.
 *
 * <pre>
 *   receiver (int) | length of its path (short), path: if the number is a new one
 *   serializer (int) | length of the manifest (byte), manifest | the message by its serializer
 * </pre>
 *
 * Not thread-safe.
 */
final class LinkCodec {
  private static final Logger LOG = LoggerFactory.getLogger(Link.class);

  private static final int HEAD = 4 + 2 + 1024 + 4 + 1 + 255;

  private final ActorRefResolver resolver;
  private final Serialization serialization;
  private final Relays relays;
  private final ReceiverNumbers numbers = new ReceiverNumbers();
  private final List<Receiver> receivers = new ArrayList<>();

  private static final class Receiver {
    final String path;
    final boolean isRemote; // this node is its relay
    ActorRef<Object> ref;

    Receiver(String path, ActorRef<Object> ref) {
      this.path = path;
      this.isRemote = ref.path().address().hasGlobalScope();
      this.ref = ref;
    }
  }

  LinkCodec(ActorSystem<?> system) {
    this.resolver = ActorRefResolver.get(system);
    this.relays = Relays.of(system);
    this.serialization = SerializationExtension.get(Adapter.toClassic(system));
  }

  /** Whether messages to that receiver can be encoded. */
  boolean knows(ActorRef<?> to) {
    return numbers.takes(to);
  }

  /** Appends a message of about {@code sizeEstimate} bytes to {@code out}. */
  void write(ActorRef<?> to, Object message, int sizeEstimate, ByteBuf out) {
    OptionalInt number = numbers.of(to);
    Serializer serializer = serialization.findSerializerFor(message);
    String manifest = Serializers.manifestFor(serializer, message);
    int capacity = HEAD + sizeEstimate + sizeEstimate / 8;
    while (true) {
      out.ensureWritable(capacity);
      ByteBuffer buffer =
          out.nioBuffer(out.writerIndex(), out.writableBytes()).order(ByteOrder.LITTLE_ENDIAN);
      int begin = buffer.position();
      try {
        if (number.isPresent()) {
          buffer.putInt(number.getAsInt());
        } else {
          putPath(to, buffer);
        }
        buffer.putInt(serializer.identifier());
        buffer.put((byte) manifest.length());
        putLatin(manifest, buffer);
        if (serializer instanceof ByteBufferSerializer direct) {
          direct.toBinary(message, buffer);
        } else {
          buffer.put(serializer.toBinary(message));
        }
        out.writerIndex(out.writerIndex() + buffer.position() - begin);
        if (number.isEmpty()) {
          numbers.add(to);
        }
        return;
      } catch (BufferOverflowException e) { // the estimate was too low
        capacity = 2 * Math.max(capacity, out.writableBytes());
      }
    }
  }

  private void putPath(ActorRef<?> to, ByteBuffer out) {
    byte[] path = resolver.toSerializationFormat(to).getBytes(StandardCharsets.UTF_8);
    out.putInt(numbers.next()).putShort((short) path.length).put(path);
  }

  private static void putLatin(String text, ByteBuffer out) {
    for (int i = 0; i < text.length(); i++) {
      out.put((byte) text.charAt(i));
    }
  }

  /**
   * Delivers the message in the rest of {@code in} to its receiver. A message that can't be read is
   * dropped, for example one of a later version. The link continues.
   *
   * @throws MalformedBytesException if the bytes are no envelope
   */
  void deliver(ByteBuffer in) {
    in.order(ByteOrder.LITTLE_ENDIAN);
    int size = in.remaining();
    Receiver receiver;
    int serializer;
    String manifest;
    try {
      receiver = takeReceiver(in);
      serializer = in.getInt();
      manifest = takeText(Byte.toUnsignedInt(in.get()), in);
    } catch (BufferUnderflowException e) {
      throw new MalformedBytesException("an envelope is cut short");
    }
    Object message;
    try {
      message = serialization.deserializeByteBuffer(in, serializer, manifest);
    } catch (NotSerializableException | RuntimeException e) {
      LOG.warn("a message for {} can't be read and is dropped", receiver.path, e);
      return;
    }
    if (receiver.isRemote) {
      relays.forward(receiver.ref, message, size);
    } else {
      live(receiver).tell(message);
    }
  }

  private Receiver takeReceiver(ByteBuffer in) {
    int number = in.getInt();
    if (number == receivers.size() && number < ReceiverNumbers.MAX) {
      String path = takeText(Short.toUnsignedInt(in.getShort()), in);
      receivers.add(new Receiver(path, resolver.resolveActorRef(path)));
    }
    if (number < 0 || number >= receivers.size()) {
      throw new MalformedBytesException("no receiver has the number " + number);
    }
    return receivers.get(number);
  }

  /** A reference is valid only for the actor that existed when it was created. */
  private ActorRef<Object> live(Receiver receiver) {
    if (ActorLocator.hasEnded(receiver.ref)) {
      receiver.ref = resolver.resolveActorRef(receiver.path);
    }
    return receiver.ref;
  }

  private static String takeText(int length, ByteBuffer in) {
    byte[] text = new byte[length];
    in.get(text);
    return new String(text, StandardCharsets.UTF_8);
  }
}
