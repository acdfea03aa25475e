package dev.memdi.cli.terminal;

import java.io.PrintWriter;

/** Prints the progress of a long task every few seconds. */
public final class ProgressPrinter {
  private static final long EVERY_NANOS = 2_000_000_000L;

  private final PrintWriter out;
  private long printedAt = System.nanoTime();

  public ProgressPrinter(PrintWriter out) {
    this.out = out;
  }

  /** Prints a line if the last one is more than two seconds old. */
  public void update(String line) {
    if (System.nanoTime() - printedAt > EVERY_NANOS) {
      print(line);
    }
  }

  public void print(String line) {
    printedAt = System.nanoTime();
    out.println(line);
    out.flush();
  }

  /** As in {@code 1 key} or {@code 12 keys}. */
  public static String keys(long keys) {
    return keys + (keys == 1 ? " key" : " keys");
  }
}
