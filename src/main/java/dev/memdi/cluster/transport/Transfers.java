package dev.memdi.cluster.transport;

import dev.memdi.config.PerSystem;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;

/**
 * The messages that this node sends or receives in fragments. Actors ask for these, so that they
 * resend no message whose original is in flight. Thread-safe.
 */
public final class Transfers {
  private static final PerSystem<Transfers> INSTANCE = PerSystem.typed(Transfers::new);

  private final ActorSystem<?> system;
  private final Map<ActorPath, Long> bytesByReceiver = new ConcurrentHashMap<>();
  private final AtomicLong building = new AtomicLong();
  private volatile @Nullable ActorRef<LargeMessageReceiver.Command> actor;
  private volatile LongPredicate hasHeapFor = _ -> true;

  private Transfers(ActorSystem<?> system) {
    this.system = system;
  }

  public static Transfers of(ActorSystem<?> system) {
    return INSTANCE.of(system);
  }

  /** Sets the test whether the heap has space for the copies of a message of a given length. */
  public void receiveIf(LongPredicate test) {
    hasHeapFor = test;
  }

  boolean hasHeapFor(long length) {
    return hasHeapFor.test(length);
  }

  void runBy(ActorRef<LargeMessageReceiver.Command> started) {
    actor = started;
  }

  /**
   * Returns false if the message must be sent whole.
   *
   * @param isCopy whether nothing else pays for the message, as a log does for its entries
   */
  <T> boolean send(ActorRef<T> to, T message, int sizeEstimate, boolean isCopy) {
    ActorRef<LargeMessageReceiver.Command> sender = actor;
    if (sender == null) {
      return false;
    }
    count(to, sizeEstimate);
    Reservation paid = MemoryAccount.of(system).reserve(Use.REPLIES);
    paid.set(isCopy ? sizeEstimate : 0);
    sender.tell(new FragmentSender.Send(to, message, sizeEstimate, paid));
    return true;
  }

  /** See {@link MessageSender#bytesInFlight}. */
  public long bytesInFlight(ActorRef<?> to) {
    return bytesByReceiver.isEmpty() ? 0 : bytesByReceiver.getOrDefault(to.path(), 0L);
  }

  /**
   * Whether the messages to all actors of that node take a 32nd of the heap. One message is enough
   * while the memory for them is full, since the other nodes then have as little for its copies.
   */
  boolean isCongested(Address node) {
    long bytes = 0;
    for (Map.Entry<ActorPath, Long> receiver : bytesByReceiver.entrySet()) {
      bytes += receiver.getKey().address().equals(node) ? receiver.getValue() : 0;
    }
    return bytes > Runtime.getRuntime().maxMemory() / 32
        || (bytes > 0 && !MemoryAccount.of(system).child(Use.REPLIES).fits(bytes));
  }

  /** Whether the outgoing messages take an eighth of the heap. */
  boolean isCongested() {
    long bytes = bytesByReceiver.values().stream().mapToLong(Long::longValue).sum();
    return bytes + building.get() > Runtime.getRuntime().maxMemory() / 8;
  }

  void countBuilding(long more) {
    building.addAndGet(more);
  }

  void count(ActorRef<?> to, long more) {
    bytesByReceiver.merge(to.path(), more, (a, b) -> a + b == 0 ? null : a + b);
  }

  /** Runs work that takes too long for an event loop. */
  void onWorker(Runnable work) {
    system.dispatchers().lookup(DispatcherSelector.blocking()).execute(work);
  }
}
