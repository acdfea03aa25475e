package dev.memdi.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The heap of this process under G1, which can return memory to the system. {@code System.gc()}
 * must run concurrently ({@code -XX:+ExplicitGCInvokesConcurrent}, set in conf/jvm.options). G1
 * reads the limits for free heap again after each concurrent GC cycle.
 */
public final class G1Heap implements IdleHeap.Heap, MarkingPacer.Heap {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(20);
  private static final Duration PACING_INTERVAL = Duration.ofMillis(500);
  private static final String MIN_FREE = "MinHeapFreeRatio";
  private static final String MAX_FREE = "MaxHeapFreeRatio";

  /** After each concurrent GC cycle of a start, the heap is four times as large as its data. */
  private static final int FREE_AT_START = 75;

  /** A node that is not ready may serve all the same, and then makes garbage. */
  private static final Duration MAX_START = Duration.ofMinutes(2);

  private final HotSpotDiagnosticMXBean jvm;
  private final GarbageCollectorMXBean young;
  private final MemoryPoolMXBean old;

  private G1Heap(HotSpotDiagnosticMXBean jvm, GarbageCollectorMXBean young) {
    this.jvm = jvm;
    this.young = young;
    this.old =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getName().equals("G1 Old Gen"))
            .findFirst()
            .orElseThrow();
  }

  /** Returns empty if another collector runs, or if {@code System.gc()} would stop the process. */
  static Optional<G1Heap> ofThisProcess() {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .filter(collector -> collector.getName().equals("G1 Young Generation"))
        .filter(collector -> isOn(jvm, "ExplicitGCInvokesConcurrent"))
        .filter(collector -> !isOn(jvm, "DisableExplicitGC"))
        .map(collector -> new G1Heap(jvm, collector))
        .findFirst();
  }

  private static boolean isOn(HotSpotDiagnosticMXBean jvm, String flag) {
    return Boolean.parseBoolean(jvm.getVMOption(flag).getValue());
  }

  /** Starts to keep the heap of this process near the size of its data, if that is possible. */
  public static void watch(BooleanSupplier isReady) {
    ofThisProcess()
        .ifPresent(heap ->
            Thread.ofPlatform().daemon().name("heap-size").start(() -> heap.check(isReady)));
  }

  /**
   * Lets the heap grow in large steps until the node is ready. Nearly all that a start loads stays
   * live, so the concurrent GC cycle before each step would find nothing.
   */
  void growFastUntil(BooleanSupplier isReady) {
    int usual = percent(MIN_FREE);
    jvm.setVMOption(
        MIN_FREE, Integer.toString(Math.clamp(FREE_AT_START, usual, percent(MAX_FREE))));
    long begun = System.nanoTime();
    while (!isReady.getAsBoolean() && System.nanoTime() - begun < MAX_START.toNanos()) {
      LockSupport.parkNanos(PACING_INTERVAL.toNanos());
    }
    jvm.setVMOption(MIN_FREE, Integer.toString(usual));
  }

  /** An idle process wakes less and less often. */
  private void check(BooleanSupplier isReady) {
    IdleHeap idle = new IdleHeap(this);
    MarkingPacer pacer = new MarkingPacer(this, System.nanoTime());
    growFastUntil(isReady); // the pacer then shrinks the heap, since it sees all of that growth
    long idleCheckedAt = System.nanoTime();
    long pause = PACING_INTERVAL.toNanos();
    while (true) {
      long collections = youngCollections();
      LockSupport.parkNanos(pause);
      pause =
          youngCollections() > collections
              ? PACING_INTERVAL.toNanos()
              : Math.min(2 * pause, 8 * PACING_INTERVAL.toNanos());
      pacer.check(System.nanoTime());
      if (System.nanoTime() - idleCheckedAt >= CHECK_INTERVAL.toNanos()) {
        idle.check();
        idleCheckedAt = System.nanoTime();
      }
    }
  }

  @Override
  public long oldBytes() {
    return old.getUsage().getUsed();
  }

  @Override
  public long maxBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /** Returns after the concurrent GC cycle, which resizes the heap. */
  @Override
  public long mark(int maxFreePercent) {
    long begun = System.nanoTime();
    int max = percent(MAX_FREE);
    setMaxFree(Math.clamp(maxFreePercent, percent(MIN_FREE), max));
    try {
      System.gc();
    } finally {
      setMaxFree(max);
    }
    return System.nanoTime() - begun;
  }

  @Override
  public long youngCollections() {
    return young.getCollectionCount();
  }

  @Override
  public void releaseMemory() {
    var _ = mark(0);
  }

  private int percent(String option) {
    return Integer.parseInt(jvm.getVMOption(option).getValue());
  }

  private void setMaxFree(int percent) {
    jvm.setVMOption(MAX_FREE, Integer.toString(percent));
  }
}
