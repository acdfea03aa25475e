package dev.memdi.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each test has a JVM with a node's options, so it notices a name that the JVM no longer knows. */
@Tag("long")
class G1HeapTest {
  @Test
  void idleHeapShrinksAndKeepsItsRatios() throws Exception {
    assertThat(outputOf(Resting.class)).contains("ratios 20 100, then 20 100", "less: true");
  }

  @Test
  void readsAfterAnIdleTimeDoNotMarkTheHeapAllTheTime() throws Exception {
    assertThat(Integer.parseInt(outputOf(Reading.class).strip()))
        .as("concurrent GC cycles in %d collections", Reading.COLLECTIONS)
        .isLessThan(3);
  }

  @Test
  void heapGrowsInLargeStepsOnlyDuringAStart() throws Exception {
    assertThat(outputOf(Starting.class)).contains("grown: true", "ratios 20 100");
  }

  private static String outputOf(Class<?> program) throws Exception {
    Process node =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@conf/jvm.options",
                "-XX:+UseG1GC",
                "-Xmx512m",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(node.waitFor()).as(output).isZero();
    return output;
  }

  /** Grows its heap with garbage, and then rests. */
  static final class Resting {
    public static void main(String[] args) {
      HotSpotDiagnosticMXBean jvm =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      IdleHeap idle = new IdleHeap(G1Heap.ofThisProcess().orElseThrow());
      List<byte[]> held = new ArrayList<>();
      for (int i = 0; i < 1_000_000; i++) {
        if (held.size() == 100_000) {
          held.clear();
        }
        held.add(new byte[2_000]);
      }
      held.clear();
      long before = Runtime.getRuntime().totalMemory();
      System.out.print("ratios " + ratios(jvm));
      for (int looks = 0; looks < 4; looks++) {
        idle.check(); // it has been busy, and is not any more
      }
      System.out.println(", then " + ratios(jvm));
      System.out.println("less: " + (Runtime.getRuntime().totalMemory() < before));
    }

    private static String ratios(HotSpotDiagnosticMXBean jvm) {
      return jvm.getVMOption("MinHeapFreeRatio").getValue()
          + " "
          + jvm.getVMOption("MaxHeapFreeRatio").getValue();
    }
  }

  /** Has 60 MB of data when a concurrent GC cycle ends during its start. */
  static final class Starting {
    private static final byte[][] DATA = new byte[30_000][2_000];

    public static void main(String[] args) {
      G1Heap heap = G1Heap.ofThisProcess().orElseThrow();
      heap.releaseMemory();
      heap.growFastUntil(() -> {
        System.gc();
        System.out.println(
            "grown: " + (Runtime.getRuntime().totalMemory() > 3L * DATA.length * 2_000));
        return true;
      });
      System.out.println(
          "ratios "
              + Resting.ratios(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)));
    }
  }

  /** Has 150 MB of data in a heap that it has shrunk, and then makes only short-lived garbage. */
  static final class Reading {
    static final int COLLECTIONS = 30;
    private static final byte[][] DATA = new byte[75_000][2_000];

    public static void main(String[] args) {
      G1Heap heap = G1Heap.ofThisProcess().orElseThrow();
      heap.releaseMemory();
      long cycles = cycles();
      long end = heap.youngCollections() + COLLECTIONS;
      byte[][] replies = new byte[1][];
      while (heap.youngCollections() < end) {
        for (int i = 0; i < 2_000; i++) {
          replies[0] = DATA[i].clone();
        }
        LockSupport.parkNanos(20_000_000); // a load that never rests would make G1 grow the heap
      }
      System.out.println(cycles() - cycles);
    }

    /** Each has two pauses. */
    private static long cycles() {
      return ManagementFactory.getGarbageCollectorMXBeans().stream()
              .filter(collector -> collector.getName().equals("G1 Concurrent GC"))
              .mapToLong(GarbageCollectorMXBean::getCollectionCount)
              .sum()
          / 2;
    }
  }
}
