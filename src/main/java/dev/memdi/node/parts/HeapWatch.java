package dev.memdi.node.parts;

import com.sun.management.GarbageCollectionNotificationInfo;
import dev.memdi.api.Clock;
import dev.memdi.routing.memory.HeapGuard;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;
import org.apache.pekko.actor.typed.ActorSystem;

/** Reports the JVM's garbage collections to a {@link HeapGuard}. */
public final class HeapWatch implements NotificationListener {
  private static final Duration MIN_REST = Duration.ofSeconds(5);

  /** A collection may stop the process, so the rest after it is this many times as long. */
  private static final int REST_FACTOR = 20;

  private final HeapGuard guard;
  private final Clock clock;
  private final List<String> pools =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .map(MemoryPoolMXBean::getName)
          .toList();
  private final AtomicBoolean collecting = new AtomicBoolean();
  private volatile long restsUntil;

  private HeapWatch(HeapGuard guard, Clock clock) {
    this.guard = guard;
    this.clock = clock;
    this.restsUntil = clock.nanos();
  }

  /** Watches until the actor system has stopped. */
  public static void start(ActorSystem<?> system, HeapGuard guard, Clock clock) {
    HeapWatch watch = new HeapWatch(guard, clock);
    guard.start(clock::nanos, watch::collectSoon);
    for (Object collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      if (collector instanceof NotificationEmitter emitter) {
        emitter.addNotificationListener(watch, null, null);
        var _ = system.getWhenTerminated().thenRun(() -> watch.leave(emitter));
      }
    }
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
    long used = pools.stream().mapToLong(it -> used(after, it)).sum();
    if (used > 0) { // the pauses of ZGC and Shenandoah report nothing
      boolean complete = collection.getGcAction().equals("end of major GC");
      guard.collected(used, Runtime.getRuntime().maxMemory(), complete);
    }
  }

  private static long used(Map<String, MemoryUsage> all, String pool) {
    MemoryUsage usage = all.get(pool);
    return usage == null ? 0 : usage.getUsed();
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
    restsUntil = ended + Math.max(MIN_REST.toNanos(), REST_FACTOR * (ended - begun));
    collecting.set(false);
  }
}
