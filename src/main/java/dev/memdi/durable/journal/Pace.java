package dev.memdi.durable.journal;

import dev.memdi.config.PerSystem;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ActorSystem;

/**
 * Decides when a pass over a snapshot pauses, so that clients get the cores and the disk. It pauses
 * after each {@link #BURST_BYTES}, if the node has served a request or written to its journal
 * meanwhile. Pauses have a fixed length, so the pass always ends. Used by one thread at a time.
 */
public final class Pace {
  public static final long BURST_BYTES = 2 << 20;
  private static final Duration PAUSE = Duration.ofMillis(10);

  /**
   * A pass pauses only while it is that many times as fast as the journal grows. The log can't be
   * truncated before the pass ends.
   */
  static final int LEAD = 32;

  private final LongSupplier requests;
  private final LongSupplier journalBytes;
  private final Executor afterPause;
  private final long journalAtStart;
  private long lastActivity;
  private long done;
  private long burst;

  public Pace(LongSupplier requests, LongSupplier journalBytes, Executor afterPause) {
    this.requests = requests;
    this.journalBytes = journalBytes;
    this.afterPause = afterPause;
    this.journalAtStart = journalBytes.getAsLong();
    this.lastActivity = journalAtStart + requests.getAsLong();
  }

  /** The pace of a pass that begins now on this node. */
  public static Pace of(ActorSystem system) {
    return of(system, () -> 0);
  }

  /** The same, with the growth of a log that is in no journal. */
  public static Pace of(ActorSystem system, LongSupplier unjournaledBytes) {
    Load load = Load.of(system);
    return new Pace(
        load.requests,
        () -> load.journalBytes.get() + unjournaledBytes.getAsLong(),
        task -> system.scheduler().scheduleOnce(PAUSE, task, system.dispatcher()));
  }

  /** The pace of a pass that never pauses. */
  public static Pace full() {
    return new Pace(() -> 0, () -> 0, Runnable::run);
  }

  /** Counts processed bytes, and returns whether the pass should {@link #pause} now. */
  public boolean pausesAfter(long bytes) {
    done += bytes;
    burst += bytes;
    if (burst < BURST_BYTES) {
      return false;
    }
    burst = 0;
    long before = lastActivity;
    long journal = journalBytes.getAsLong();
    lastActivity = journal + requests.getAsLong();
    return lastActivity != before && (journal - journalAtStart) * LEAD <= done;
  }

  public CompletionStage<Void> pause() {
    var over = new CompletableFuture<Void>();
    afterPause.execute(() -> over.complete(null));
    return over;
  }

  /** The counters of a node's work for clients. */
  public static final class Load {
    private static final PerSystem<Load> INSTANCE = new PerSystem<>(_ -> new Load());

    final AtomicLong journalBytes = new AtomicLong();
    private volatile LongSupplier requests = () -> 0;

    public static Load of(ActorSystem system) {
      return INSTANCE.of(system);
    }

    public void countRequestsBy(LongSupplier counter) {
      requests = counter;
    }
  }
}
