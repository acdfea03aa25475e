package dev.memdi.cli.archive;

import dev.memdi.cli.terminal.TimeText;
import java.io.PrintWriter;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;

/** What an archiver or a standby prints. A lasting problem gets a line each minute. Thread-safe. */
public final class ArchiverLog {
  private static final long REPEAT_MILLIS = 60_000;

  private final PrintWriter out;
  private final Map<String, Long> printedAt = new HashMap<>(); // of lasting problems

  public ArchiverLog(PrintWriter out) {
    this.out = out;
  }

  public synchronized void print(String line) {
    out.println(time(System.currentTimeMillis()) + "  " + line);
    out.flush();
  }

  /**
   * @param task as in {@code default: storing a segment}
   */
  public void failed(String task, String why) {
    printEachMinute(task, "%s fails, and is retried: %s".formatted(task, why));
  }

  void warnOfClock(String problem) {
    printEachMinute("clock", "warning: " + problem);
  }

  public synchronized void printEachMinute(String topic, String line) {
    long now = System.currentTimeMillis();
    if (Math.abs(now - printedAt.getOrDefault(topic, 0L)) >= REPEAT_MILLIS) {
      printedAt.put(topic, now);
      print(line);
    }
  }

  public synchronized void succeeded(String task) {
    if (printedAt.remove(task) != null) {
      print(task + " works again");
    }
  }

  public static String time(long millis) {
    return TimeText.format(millis, ZoneId.systemDefault());
  }
}
