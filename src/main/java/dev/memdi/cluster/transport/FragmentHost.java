package dev.memdi.cluster.transport;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/** The network and the worker threads, as the two ends of a transfer use them. */
interface FragmentHost {
  record Encoded(int serializer, String manifest, List<ByteBuffer> pieces) {}

  /** Sends a fragment to the node of that actor. Fragments keep their order, but may be lost. */
  void send(ActorRef<?> onNode, Fragment fragment);

  /** Encodes on another thread; {@code then} runs on the caller's, without a value on failure. */
  void encode(Object message, Consumer<Optional<Encoded>> then);

  /** Decodes and delivers a message on another thread; {@code then} runs on the caller's. */
  void deliver(Fragment.Header header, byte[] message, Runnable then);

  /** Whether the heap has space for the copies of that large message. */
  boolean hasHeapFor(Fragment.Header header);

  /** Changes the bytes that are in flight to that actor. */
  void count(ActorRef<?> to, long more);
}
