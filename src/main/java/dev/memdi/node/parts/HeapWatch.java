package dev.memdi.node.parts;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.HotSpotDiagnosticMXBean;
import dev.memdi.api.Clock;
import dev.memdi.api.codec.MessageCopies;
import dev.memdi.cluster.transport.Transfers;
import dev.memdi.routing.memory.HeapGuard;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;
import org.apache.pekko.actor.typed.ActorSystem;

/** Reports the JVM's heap to the {@link HeapGuard}, and to the receiver of large messages. */
public final class HeapWatch implements NotificationListener {
  private static final Duration MIN_REST = Duration.ofMillis(500);

  /** A collection takes CPU time, so the rest after it is this many times as long. */
  private static final int REST_FACTOR = 4;

  /** These collect nothing of the old generation, or only its empty regions. */
  private static final Set<String> LEAVE_OLD_GARBAGE =
      Set.of("Copy", "PS Scavenge", "G1 Concurrent GC", "ZGC Minor Cycles");

  private final HeapGuard guard;
  private final Clock clock;
  private final List<MemoryPoolMXBean> pools =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .filter(
              pool -> !pool.getName().contains("Eden")) // the pauses of a marking do not empty it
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
    boolean concurrent = collectsConcurrently();
    guard.start(clock::nanos, concurrent ? watch::collectSoon : () -> {});
    if (concurrent) { // else garbage would delay each large message
      Transfers.of(system).receiveIf(watch::hasRoomForCopies);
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
    var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    Predicate<String> isOn = flag -> Boolean.parseBoolean(jvm.getVMOption(flag).getValue());
    return jvm != null
        && (isOn.test("UseZGC")
            || (isOn.test("UseG1GC") && isOn.test("ExplicitGCInvokesConcurrent")));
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
    long used = pools.stream().mapToLong(it -> used(after, it.getName())).sum();
    long max = Runtime.getRuntime().maxMemory();
    if (used == 0) {
      return; // the pauses of ZGC and Shenandoah report nothing
    } else if (LEAVE_OLD_GARBAGE.contains(collection.getGcName())) {
      guard.bounded(used, max);
    } else {
      guard.collected(used, max, collection.getGcAction().equals("end of major GC"));
    }
  }

  private static long used(Map<String, MemoryUsage> all, String pool) {
    MemoryUsage usage = all.get(pool);
    return usage == null ? 0 : usage.getUsed();
  }

  private boolean hasRoomForCopies(long bytes) {
    long used = pools.stream().mapToLong(pool -> pool.getUsage().getUsed()).sum();
    boolean fits = used + (MessageCopies.AT_ONCE + 1) * bytes <= Runtime.getRuntime().maxMemory();
    if (!fits) {
      collectSoon();
    }
    return fits;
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
