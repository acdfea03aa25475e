package dev.memdi.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.OtherJvm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Compares estimates of memory with the heap that a full collection leaves. */
public final class LiveHeap {
  private static final double MAX_RATIO = 1.5;

  /** A path that runs for the first time links classes and lambdas. */
  private static final int NOISE_BYTES = 4 << 10;

  private final List<String> tooLow = new ArrayList<>();

  /**
   * Runs a class that ends with {@link #report} in a JVM of its own: memory that other tests
   * release would count here. By default, a full collection may leave some garbage, and a thread's
   * allocation buffer counts as used.
   */
  public static void check(Class<?> main) throws IOException, InterruptedException {
    List<String> options =
        List.of(
            "-XX:+UseSerialGC",
            "-XX:MarkSweepDeadRatio=0",
            "-XX:-UseTLAB",
            "-XX:TieredStopAtLevel=1",
            "-Xmx512m");
    assertThat(OtherJvm.run(main, options, "")).isEqualTo("too low: []");
  }

  public static long bytes() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  /** Compares what was counted with the growth of the heap since it had {@code before} bytes. */
  public void compare(String what, long before, long counted) {
    long live = bytes() - before;
    String line = "%s: %d live, %d counted".formatted(what, live, counted);
    System.out.printf("%.2f %s%n", (double) live / counted, line);
    if (live > MAX_RATIO * counted + NOISE_BYTES) {
      tooLow.add(line);
    }
  }

  public void report() {
    System.out.println("too low: " + tooLow);
  }
}
