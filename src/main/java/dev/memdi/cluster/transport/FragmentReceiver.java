package dev.memdi.cluster.transport;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.actor.ActorPath;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Joins the fragments of messages. A sender waits while other messages take too much memory. */
final class FragmentReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(FragmentReceiver.class);

  /** More than a sender waits, so that no late fragment begins its message again. */
  private static final int SILENT_TICKS = 2 * FragmentSender.SILENT_TICKS;

  /** Garbage can make a heap look full, and two nodes can wait for each other. */
  static final int MAX_HEAP_TICKS = 32;

  private record Source(ActorPath sender, long id) {}

  private static final class Arrival {
    final Fragment.Header first;
    int length; // 0 while the sender encodes it
    byte @Nullable [] message;
    int received;
    int silentTicks;
    int heapTicks = -1; // since it began to wait for the heap
    boolean decoding;
    boolean ended;

    Arrival(Fragment.Header first) {
      this.first = first;
    }
  }

  private final FragmentHost host;
  private final long heap;
  private final Map<Source, Arrival> arrivals = new LinkedHashMap<>();
  private long heldBytes;

  FragmentReceiver(FragmentHost host, long heap) {
    this.host = host;
    this.heap = heap;
  }

  /** The bytes of the messages that it joins. */
  long heldBytes() {
    return heldBytes;
  }

  boolean isIdle() {
    return arrivals.isEmpty();
  }

  void received(Fragment.Data data) {
    Arrival arrival = arrival(data.header());
    byte[] message = arrival.message;
    int length = data.bytes().length();
    if (message != null
        && !arrival.decoding
        && data.offset() == arrival.received
        && length <= message.length - arrival.received) {
      System.arraycopy(data.bytes().array(), 0, message, arrival.received, length);
      arrival.received += length;
      if (arrival.received == message.length) {
        arrival.decoding = true;
        heldBytes -= message.length; // or its receiver would take it for other work
        host.deliver(
            data.header(),
            message,
            () -> {
              end(arrival);
              answer(arrival, 0);
            });
      }
    }
    answer(arrival, 0);
  }

  void received(Fragment.Probe probe) {
    Arrival arrival = arrival(probe.header());
    answer(arrival, arrival.message != null && arrival.received < probe.sent() ? probe.round() : 0);
  }

  private Arrival arrival(Fragment.Header header) {
    Arrival arrival =
        arrivals.computeIfAbsent(
            new Source(header.from().path(), header.id()),
            _ -> {
              host.count(header.to(), 1);
              return new Arrival(header);
            });
    arrival.silentTicks = 0;
    int length = header.length();
    if (length == 0 || arrival.message != null || arrival.ended) {
      return arrival;
    }
    arrival.length = length;
    if (length > heap / 3) { // it is there twice while it is decoded
      LOG.warn(
          "dropped a message of {} bytes from {}, since the heap is too small: raise -Xmx, or lower"
              + " memdi.limits.message on all nodes",
          length,
          header.from().path().address());
      end(arrival);
    } else if (hasCapacity(arrival) && !waitsForHeap(arrival, header)) {
      arrival.message = new byte[length];
      heldBytes += length;
    }
    return arrival;
  }

  /**
   * Small and large messages each have a part of the heap, so that neither kind blocks the other.
   * Within a kind, they take turns. Large ones get less, since each causes further large copies.
   */
  private boolean hasCapacity(Arrival arrival) {
    long held = 0;
    boolean isEarlier = true;
    for (Arrival other : arrivals.values()) {
      isEarlier &= other != arrival;
      if (!other.ended && isSmall(other) == isSmall(arrival)) {
        held += isEarlier || other.message != null ? other.length : 0;
      }
    }
    return held == 0 || held + arrival.length <= heap / (isSmall(arrival) ? 8 : 16);
  }

  /**
   * A delivered message lives on in logs, queues and further transfers. Only the real heap shows
   * when those copies are gone. A replica can't refuse an entry, so it delays the next one.
   */
  private boolean waitsForHeap(Arrival arrival, Fragment.Header header) {
    boolean waits =
        !isSmall(arrival) && arrival.heapTicks < MAX_HEAP_TICKS && !host.hasHeapFor(header);
    arrival.heapTicks = waits ? Math.max(0, arrival.heapTicks) : arrival.heapTicks;
    return waits;
  }

  private boolean isSmall(Arrival arrival) {
    return arrival.length <= heap / 64;
  }

  private void answer(Arrival arrival, int lossIn) {
    int received =
        arrival.ended
            ? Fragment.Receipt.ENDED
            : arrival.message == null ? Fragment.Receipt.WAIT : arrival.received;
    host.send(arrival.first.from(), new Fragment.Receipt(arrival.first.id(), received, lossIn));
  }

  void tick() {
    arrivals
        .values()
        .removeIf(arrival -> {
          arrival.heapTicks += arrival.heapTicks < 0 ? 0 : 1;
          if (++arrival.silentTicks > FragmentSender.SILENT_TICKS && !arrival.decoding) {
            end(arrival);
          }
          return arrival.ended && arrival.silentTicks > SILENT_TICKS;
        });
  }

  private void end(Arrival arrival) {
    if (!arrival.ended) {
      arrival.ended = true;
      heldBytes -= (arrival.message == null || arrival.decoding) ? 0 : arrival.length;
      arrival.message = null;
      host.count(arrival.first.to(), -1);
    }
  }
}
