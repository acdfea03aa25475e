package dev.memdi;

import java.io.IOException;
import java.util.List;

/** Runs the {@code memdi} command in a JVM with a heap of 128 MiB. */
public final class SmallHeap {
  private SmallHeap() {}

  /** Fails unless the command succeeds. */
  public static void run(String... arguments) throws IOException, InterruptedException {
    var _ = OtherJvm.run(SmallHeap.class, List.of("-Xmx128m"), String.join("\n", arguments));
  }

  public static void main(String[] lines) {
    System.setErr(System.out);
    Main.main(lines[0].split("\n"));
  }
}
