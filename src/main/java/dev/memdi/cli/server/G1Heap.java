package dev.memdi.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The heap of this process under G1, which can return memory to the system. {@code System.gc()}
 * must run concurrently ({@code -XX:+ExplicitGCInvokesConcurrent}, set in conf/jvm.options). G1
 * reads the limits for free heap again after each marking.
 */
final class G1Heap implements IdleHeap.Heap {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(20);
  private static final String MIN_FREE = "MinHeapFreeRatio";
  private static final String MAX_FREE = "MaxHeapFreeRatio";

  private final HotSpotDiagnosticMXBean jvm;
  private final GarbageCollectorMXBean young;

  private G1Heap(HotSpotDiagnosticMXBean jvm, GarbageCollectorMXBean young) {
    this.jvm = jvm;
    this.young = young;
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

  /** Starts to return unused memory of this process when it is idle, if that is possible. */
  static void watch() {
    ofThisProcess()
        .ifPresent(heap -> {
          IdleHeap idle = new IdleHeap(heap);
          long between = CHECK_INTERVAL.toSeconds();
          var _ =
              Executors.newSingleThreadScheduledExecutor(
                      Thread.ofPlatform().daemon().name("idle-heap").factory())
                  .scheduleWithFixedDelay(idle::check, between, between, TimeUnit.SECONDS);
        });
  }

  @Override
  public long youngCollections() {
    return young.getCollectionCount();
  }

  @Override
  public void releaseMemory() {
    String least = jvm.getVMOption(MIN_FREE).getValue();
    String most = jvm.getVMOption(MAX_FREE).getValue();
    jvm.setVMOption(MIN_FREE, "5"); // the minimum first: it must not exceed the maximum
    jvm.setVMOption(MAX_FREE, "15");
    try {
      System.gc(); // returns after the marking, which resizes the heap
    } finally {
      jvm.setVMOption(MAX_FREE, most);
      jvm.setVMOption(MIN_FREE, least);
    }
  }
}
