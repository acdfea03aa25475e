package dev.memdi.leaderless.replication;

import dev.memdi.api.Bytes;
import dev.memdi.leaderless.core.replication.ResendBackoff;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.message.PartitionSerializer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Sends messages that are larger than the transport takes, such as the state of a key that has many
 * large values. They travel in slices. The receiver puts them together before it reads them, so
 * states still arrive whole.
 *
 * <p>A node gets one such message at a time, and the next slice when it has the one before. Further
 * large messages to it are dropped meanwhile. That does no harm: what a replica lacks is sent
 * again.
 */
final class MessageSlices {
  private static final int MAX_SLICE = 1 << 20;

  private static final class Outgoing {
    private final long number;
    private final byte[] message;
    private int next; // where the slice begins that is in flight
    private final ResendBackoff backoff = new ResendBackoff();

    private Outgoing(long number, byte[] message) {
      this.number = number;
      this.message = message;
    }
  }

  private static final class Incoming {
    private final long number;
    private byte[] message; // empty after its last slice
    private int length;

    private Incoming(long number, int total) {
      this.number = number;
      this.message = new byte[total];
    }
  }

  private final String self;
  private final long largest;
  private final Map<String, Outgoing> outgoing = new TreeMap<>();
  private final Map<String, Incoming> incoming = new TreeMap<>();
  private long last;

  /**
   * @param first differs between incarnations, since slices of an earlier one may still arrive
   * @param largest the size up to which a message is sent whole
   */
  MessageSlices(String self, long first, long largest) {
    this.self = self;
    this.last = first;
    this.largest = largest;
  }

  /** Returns the message or its first slice; empty if it can't be sent now. */
  Optional<PartitionMessage> toSend(String node, PartitionMessage message) {
    if (message.sizeEstimate() <= largest || message instanceof PartitionMessage.Slice) {
      return Optional.of(message);
    }
    if (outgoing.containsKey(node)) {
      return again(node);
    }
    Outgoing begun = new Outgoing(++last, PartitionSerializer.toBytes(message));
    outgoing.put(node, begun);
    return Optional.of(slice(begun));
  }

  private PartitionMessage slice(Outgoing of) {
    int size = (int) Math.min(largest, MAX_SLICE);
    int end = (int) Math.min(of.message.length, (long) of.next + size);
    Bytes slice = Bytes.copyOf(of.message, of.next, end);
    return new PartitionMessage.Slice(self, of.number, of.message.length, of.next, slice);
  }

  /** The nodes that are being sent a large message. */
  Set<String> receivers() {
    return new TreeSet<>(outgoing.keySet());
  }

  /** Counts one tick, and returns the slice that a node has not acknowledged for too long. */
  Optional<PartitionMessage> again(String node) {
    return Optional.ofNullable(outgoing.get(node))
        .filter(of -> of.backoff.isDue())
        .map(this::slice);
  }

  /** The next slice, if there is one. */
  Optional<PartitionMessage> answered(PartitionMessage.SliceAck ack) {
    Outgoing of = outgoing.get(ack.from());
    if (of == null || of.number != ack.number() || of.next == ack.length()) {
      return Optional.empty(); // the answer has come twice
    }
    if (ack.length() >= of.message.length) {
      outgoing.remove(ack.from());
      return Optional.empty();
    }
    of.next = ack.length();
    of.backoff.answered();
    return Optional.of(slice(of));
  }

  /** Adds a slice. Returns the message if that was the last one. */
  Optional<PartitionMessage> take(PartitionMessage.Slice slice) {
    Incoming of = incoming.get(slice.from());
    if (slice.begin() == 0 && (of == null || of.number != slice.number())) {
      of = new Incoming(slice.number(), slice.total());
      incoming.put(slice.from(), of);
    }
    if (of == null || of.number != slice.number() || of.length != slice.begin()) {
      return Optional.empty();
    }
    System.arraycopy(slice.bytes().array(), 0, of.message, of.length, slice.bytes().length());
    of.length += slice.bytes().length();
    if (of.length < slice.total()) {
      return Optional.empty();
    }
    byte[] whole = of.message;
    of.message = new byte[0];
    return PartitionSerializer.ofBytes(whole);
  }

  /** Tells how much of the message is here. If that is nothing, it is sent from its beginning. */
  PartitionMessage answer(PartitionMessage.Slice slice) {
    Incoming of = incoming.get(slice.from());
    int length = of == null || of.number != slice.number() ? 0 : of.length;
    return new PartitionMessage.SliceAck(self, slice.number(), length);
  }

  /** Forgets what other nodes than these were sending, and were sent. */
  void retain(Set<String> nodes) {
    outgoing.keySet().retainAll(nodes);
    incoming.keySet().retainAll(nodes);
  }
}
