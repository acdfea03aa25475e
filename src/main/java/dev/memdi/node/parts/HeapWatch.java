package dev.memdi.node.parts;

import com.sun.management.GarbageCollectionNotificationInfo;
import dev.memdi.api.Clock;
import dev.memdi.api.codec.MessageCopies;
import dev.memdi.cluster.transport.Transfers;
import dev.memdi.memory.HeapGuard;
import dev.memdi.table.JvmOptions;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;
import org.apache.pekko.actor.typed.ActorSystem;

/** Reports the JVM's heap to the {@link HeapGuard}, and to the receiver of large messages. */
public final class HeapWatch implements NotificationListener {
  private static final Duration MIN_REST = Duration.ofMillis(500);
  private static final Duration MAX_REST = Duration.ofSeconds(30);
  private static final int MIXED_COLLECTIONS = 12;

  /** A collection takes CPU time, so the rest after it is this many times as long. */
  private static final int REST_FACTOR = 4;

  private final HeapGuard guard;
  private final Clock clock;
  private final boolean isG1;
  private final List<MemoryPoolMXBean> pools =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .toList();
  private final AtomicBoolean collecting = new AtomicBoolean();
  private volatile long restsUntil;

  // Since its own last collection, or since G1's heap has become nearly full.
  private final AtomicLong collections = new AtomicLong();
  private volatile long countsSince;

  HeapWatch(HeapGuard guard, Clock clock, boolean isG1) {
    this.isG1 = isG1;
    this.guard = guard;
    this.clock = clock;
    this.restsUntil = clock.nanos();
    this.countsSince = restsUntil;
  }

  /** Watches until the actor system has stopped. */
  public static void start(ActorSystem<?> system, HeapGuard guard, Clock clock) {
    HeapWatch watch = new HeapWatch(guard, clock, JvmOptions.isOn("UseG1GC"));
    boolean concurrent = collectsConcurrently();
    guard.start(clock::nanos, concurrent ? watch::collectIfDue : () -> {});
    if (concurrent) { // else garbage would delay each large message
      Transfers.of(system).receiveIf(watch::hasMemoryForCopies);
    }
    for (Object collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      if (collector instanceof NotificationEmitter emitter) {
        emitter.addNotificationListener(watch, null, null);
        var _ = system.getWhenTerminated().thenRun(() -> watch.leave(emitter));
      }
    }
  }

  /** A collection that stops the process could cause elections. */
  private static boolean collectsConcurrently() {
    boolean mayBeConcurrent = JvmOptions.isOn("UseG1GC") || JvmOptions.isOn("UseShenandoahGC");
    return (JvmOptions.isOn("UseZGC")
            || (mayBeConcurrent && JvmOptions.isOn("ExplicitGCInvokesConcurrent")))
        && !JvmOptions.isOn("DisableExplicitGC");
  }

  private void leave(NotificationEmitter emitter) {
    try {
      emitter.removeNotificationListener(this);
    } catch (ListenerNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void handleNotification(Notification notification, Object handback) {
    var collection =
        GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData());
    Map<String, MemoryUsage> after = collection.getGcInfo().getMemoryUsageAfterGc();
    boolean complete = collection.getGcAction().equals("end of major GC");
    long used =
        (complete ? pools.stream() : outsideEden())
            .mapToLong(it -> used(after, it.getName()))
            .sum();
    measured(used, Runtime.getRuntime().maxMemory(), complete);
  }

  void measured(long used, long max, boolean complete) {
    collections.incrementAndGet();
    if (used == 0) {
      return; // the pauses of ZGC and Shenandoah report nothing
    } else if (isG1 && used <= HeapGuard.NEARLY_FULL * max) {
      countAnew();
    }
    if (complete) {
      guard.collected(used, max, true);
    } else {
      guard.bounded(used, max);
    }
  }

  private void countAnew() {
    collections.set(0);
    countsSince = clock.nanos();
  }

  private static long used(Map<String, MemoryUsage> all, String pool) {
    MemoryUsage usage = all.get(pool);
    return usage == null ? 0 : usage.getUsed();
  }

  /** The pauses of a concurrent GC cycle do not empty the eden. */
  private Stream<MemoryPoolMXBean> outsideEden() {
    return pools.stream().filter(pool -> !pool.getName().contains("Eden"));
  }

  private long usedNow() {
    return outsideEden().mapToLong(pool -> pool.getUsage().getUsed()).sum();
  }

  boolean hasMemoryForCopies(long bytes) {
    boolean fits =
        usedNow() + (MessageCopies.AT_ONCE + 1) * bytes <= Runtime.getRuntime().maxMemory();
    if (!fits) {
      collectSoon();
    }
    return fits;
  }

  private void collectIfDue() {
    if (isCollectionDue()) {
      collectSoon();
    }
  }

  /**
   * G1 frees scattered garbage in the collections after a concurrent GC cycle, and starts one by
   * itself before the heap is nearly full. A new cycle would cancel these collections.
   */
  boolean isCollectionDue() {
    return collections.get() >= MIXED_COLLECTIONS
        || clock.nanos() - countsSince > MAX_REST.toNanos();
  }

  private void collectSoon() {
    if (clock.nanos() - restsUntil >= 0 && collecting.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon().name("heap-guard").start(this::collect);
    }
  }

  private void collect() {
    long begun = clock.nanos();
    System.gc();
    long ended = clock.nanos();
    countAnew();
    guard.collected(usedNow(), Runtime.getRuntime().maxMemory(), false);
    restsUntil = ended + Math.max(MIN_REST.toNanos(), REST_FACTOR * (ended - begun));
    collecting.set(false);
  }
}
