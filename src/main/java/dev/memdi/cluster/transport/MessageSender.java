package dev.memdi.cluster.transport;

import dev.memdi.api.Answers;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Sends messages of any size to actors of any node. Messages that take more than three quarters of
 * an ordinary frame (192 of 256 KiB) go through the receiving node's {@link LargeMessageReceiver}.
 * Those above 16 times that size go in fragments ({@link Transfers}). Others use the {@link
 * DirectTransport} if that accepts them, and {@link Relays} if a link is broken. Two messages to
 * one actor may arrive in any order if they take different routes. Thread-safe.
 */
public final class MessageSender {
  private static final String FRAME = "pekko.remote.artery.advanced.maximum-frame-size";

  private final ActorRefResolver resolver;
  private final DirectTransport direct;
  private final Relays relays;
  private final Transfers transfers;
  private final long largestOrdinary;
  private final Predicate<String> admitted;

  /** Uses Pekko remoting only, and may send to every node. */
  public MessageSender(ActorSystem<?> system) {
    this(system, DirectTransport.NONE, _ -> true);
  }

  /**
   * Prefers {@code direct} to Pekko remoting.
   *
   * @param admitted answers {@link #maySendTo}
   */
  public MessageSender(ActorSystem<?> system, DirectTransport direct, Predicate<String> admitted) {
    this.direct = direct;
    this.relays = Relays.of(system);
    this.admitted = admitted;
    this.resolver = ActorRefResolver.get(system);
    this.transfers = Transfers.of(system);
    this.largestOrdinary = largestOrdinary(system);
  }

  /** Leaves space for the envelope, and for estimates that are slightly too low. */
  static int largestOrdinary(ActorSystem<?> system) {
    return (int) (system.settings().config().getBytes(FRAME) / 4 * 3);
  }

  /**
   * The approximate size of the messages that are in flight to that actor in fragments. Above 0
   * also for an actor of this node, while such a message arrives.
   */
  public long bytesInFlight(ActorRef<?> to) {
    return transfers.bytesInFlight(to);
  }

  /** Whether fragments are in flight to that actor, or too many of them to its node. */
  public boolean isSending(ActorRef<?> to) {
    return bytesInFlight(to) > 0 || transfers.isCongested(to.path().address());
  }

  /** Builds a large message on another thread, and sends it. It counts as in flight from now on. */
  public <T> void buildAndSend(ActorRef<T> to, Supplier<T> message, int sizeEstimate) {
    transfers.count(to, sizeEstimate);
    transfers.onWorker(() -> {
      try {
        send(to, message.get(), sizeEstimate);
      } finally {
        transfers.count(to, -sizeEstimate);
      }
    });
  }

  /**
   * Counts a large message that is about to be built, until {@link #endBuilding}. Returns false if
   * it must not be built, since many bytes are in flight.
   */
  public boolean beginBuilding(long bytes) {
    boolean fits = !transfers.isCongested();
    transfers.countBuilding(fits ? bytes : 0);
    return fits;
  }

  public void endBuilding(long bytes) {
    transfers.countBuilding(-bytes);
  }

  /** Whether admission allows replicas to send to the node at that address. */
  public boolean maySendTo(String address) {
    return admitted.test(address);
  }

  /**
   * Sends a reply that its receiver requests again if it is lost. Drops a large one while many
   * bytes are in flight, since the replies to a slow node would otherwise fill the heap.
   */
  public <T> void sendUnlessCongested(ActorRef<T> to, T message, int sizeEstimate) {
    if (!isLargeAndRemote(to, sizeEstimate) || !transfers.isCongested()) {
      sendCounted(to, message, sizeEstimate);
    }
  }

  /** Sends a large message in fragments , so it counts as in flight. */
  public <T> void sendCounted(ActorRef<T> to, T message, int sizeEstimate) {
    if (!isLargeAndRemote(to, sizeEstimate)
        || !transfers.send(to, message, sizeEstimate, /* isCopy= */ true)) {
      send(to, message, sizeEstimate);
    }
  }

  /** Like {@link #sendCounted}, for a message that its sender pays for. */
  public <T> void sendInFragments(ActorRef<T> to, T message, int sizeEstimate) {
    if (!isLargeAndRemote(to, sizeEstimate)
        || !transfers.send(to, message, sizeEstimate, /* isCopy= */ false)) {
      send(to, message, sizeEstimate);
    }
  }

  /** Whether others may overtake a message of that size, which does not count as in flight. */
  public boolean isLargeButWhole(int sizeEstimate) {
    return sizeEstimate > largestOrdinary
        && sizeEstimate <= FragmentSender.WINDOW * largestOrdinary;
  }

  private boolean isLargeAndRemote(ActorRef<?> to, int sizeEstimate) {
    return sizeEstimate > largestOrdinary && to.path().address().hasGlobalScope();
  }

  /** Sends a message that takes about {@code sizeEstimate} bytes. */
  public <T> void send(ActorRef<T> to, T message, int sizeEstimate) {
    Address node = to.path().address();
    boolean remote = node.hasGlobalScope();
    if (remote && sizeEstimate > largestOrdinary) {
      boolean inFragments = // also if it would overtake another large message
          !isLargeButWhole(sizeEstimate) || bytesInFlight(to) > 0;
      if (!(inFragments && transfers.send(to, message, sizeEstimate, message instanceof Answers))
          && !relays.send(to, message, sizeEstimate, true)) {
        LargeMessageReceiver.at(node, resolver)
            .tell(new LargeMessageReceiver.LargeMessage<>(to, message));
      }
    } else if (!remote
        || !(direct.send(to, message, sizeEstimate)
            || relays.send(to, message, sizeEstimate, false))) {
      to.tell(message);
    }
  }
}
