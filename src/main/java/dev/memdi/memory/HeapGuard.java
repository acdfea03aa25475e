package dev.memdi.memory;

import dev.memdi.api.Refusal;
import dev.memdi.api.codec.MessageCopies;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A circuit breaker on the real heap, for memory that the account underestimates. While the heap is
 * certainly nearly full, the node refuses large requests. If it stays full, the node closes its
 * heaviest connections, and then gives up its largest search indexes. Thread-safe.
 */
public final class HeapGuard {
  private static final Logger LOG = LoggerFactory.getLogger(HeapGuard.class);

  public static final Refusal FULL = new Refusal.Busy("this node's heap");

  /** Smaller requests are never refused, so that clients can still read and delete. */
  public static final int SMALL = 64 << 10;

  public static final double NEARLY_FULL = 0.9;

  /** A concurrent GC cycle leaves garbage, so two must exceed this share to close connections. */
  private static final double CRITICAL = 0.95;

  /** Connections are closed until their memory would bring the heap down to this level. */
  private static final double TARGET = 0.8;

  /** If all connections hold a smaller share of the heap, closing them would not help. */
  private static final double NEGLIGIBLE = 0.02;

  /** An older reading needs a new GC, which a node that refuses requests may never trigger. */
  private static final long FRESH_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  private record Reading(long used, long max, long at) {
    boolean exceeds(double share) {
      return used > share * max;
    }
  }

  private final MemoryAccount account;
  private final LongAdder refusals = new LongAdder();
  private final LongAdder disconnects = new LongAdder();
  private volatile LongSupplier nanos = () -> 0;
  private volatile Runnable collect = () -> {};
  private volatile LongConsumer failIndexes = _ -> {};
  private volatile @Nullable Reading nearlyFull;
  private volatile boolean isCertain; // that reading is not one of garbage
  private long loggedAt;
  private long closedAt;

  HeapGuard(MemoryAccount account) {
    this.account = account;
  }

  /** {@code collect} asks for a garbage collection, and must not block. */
  public synchronized void start(LongSupplier nanos, Runnable collect) {
    this.nanos = nanos;
    this.collect = collect;
    loggedAt = nanos.getAsLong() - LOG_INTERVAL_NANOS;
    closedAt = nanos.getAsLong() - FRESH_NANOS;
  }

  /** Names what frees that many bytes of search indexes, which can be built again. */
  public void relievedBy(LongConsumer indexes) {
    failIndexes = indexes;
  }

  /**
   * Records the heap usage after a collection of all generations.
   *
   * @param complete whether it was a stop-the-world collection, and so removed all garbage
   */
  public synchronized void collected(long used, long max, boolean complete) {
    Reading before = nearlyFull;
    Reading now = new Reading(used, max, nanos.getAsLong());

    nearlyFull = now.exceeds(NEARLY_FULL) ? now : null;
    if (nearlyFull == null) {
      account.measured(used, complete, false);
      return;
    }
    boolean staysCritical = now.exceeds(CRITICAL) && before != null && before.exceeds(CRITICAL);
    isCertain = complete || staysCritical; // a concurrent cycle keeps what is allocated meanwhile
    account.measured(used, isCertain, isCertain);
    // The memory of closed connections shows only after a while, or after a complete collection.
    if (complete || (staysCritical && now.at - closedAt >= FRESH_NANOS)) {
      long left = now.used - closeConnections(now);
      if (staysCritical && left > CRITICAL * max) {
        closedAt = now.at;
        failIndexes.accept(left - (long) (NEARLY_FULL * max));
      }
    }
  }

  /**
   * Records an upper bound of the heap usage, which may be mostly garbage. A low value clears the
   * nearly-full state. A high value requests a collection.
   */
  public synchronized void bounded(long used, long max) {
    account.measured(used, false, false);
    if (used > NEARLY_FULL * max) {
      collect.run();

      nearlyFull = nearlyFull == null ? null : new Reading(used, max, nanos.getAsLong());
    } else {
      nearlyFull = null;
    }
  }

  public boolean isNearlyFull() {
    return nearlyFull != null;
  }

  /** Returns the bytes that the closed connections held. */
  private long closeConnections(Reading heap) {
    long excess = heap.used - (long) (TARGET * heap.max);
    var closed = account.connections().relieve(excess, (long) (NEGLIGIBLE * heap.max));
    if (closed.connections() > 0) {
      closedAt = heap.at;
      disconnects.add(closed.connections());
      LOG.warn(
          "the heap is nearly full ({} of {} MiB after a collection): closed the {} heaviest"
              + " connections, which held {} MiB. Raise the heap (-Xmx), or lower"
              + " memdi.limits.memory",
          heap.used >> 20,
          heap.max >> 20,
          closed.connections(),
          closed.bytes() >> 20);
    }
    return closed.bytes();
  }

  /** Whether a request of that size must be refused. A full heap counts and logs that. */
  public boolean refuses(long bytes) {
    if (bytes > SMALL && account.hasLentMemoryFor(bytes)) {
      return true;
    }
    Reading heap = bytes > SMALL ? nearlyFull : null;
    if (heap == null || !isCertain) {
      return false;
    }
    if (nanos.getAsLong() - heap.at > FRESH_NANOS) {
      collect.run();
      if (MessageCopies.COUNT * bytes < heap.max - heap.used) {
        return false;
      }
    }
    refusals.increment();
    logRefusal(heap);
    return true;
  }

  private synchronized void logRefusal(Reading heap) {
    if (nanos.getAsLong() - loggedAt >= LOG_INTERVAL_NANOS) {
      loggedAt = nanos.getAsLong();
      LOG.warn(
          "the heap is nearly full ({} of {} MiB after a collection): refusing requests above {}"
              + " KiB. Raise the heap (-Xmx), or lower memdi.limits.memory (logged at most once a"
              + " minute)",
          heap.used >> 20,
          heap.max >> 20,
          SMALL >> 10);
    }
  }

  public long refusals() {
    return refusals.sum();
  }

  public long disconnects() {
    return disconnects.sum();
  }
}
