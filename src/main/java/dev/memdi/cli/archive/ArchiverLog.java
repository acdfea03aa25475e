package dev.memdi.cli.archive;

import dev.memdi.cli.terminal.TimeText;
import java.io.PrintWriter;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;

/** What an archiver prints. A lasting problem gets a line each minute. Thread-safe. */
final class ArchiverLog {
  private static final long REPEAT_MILLIS = 60_000;

  private final PrintWriter out;
  private final Map<String, Long> printedAt = new HashMap<>(); // of lasting problems

  ArchiverLog(PrintWriter out) {
    this.out = out;
  }

  synchronized void print(String line) {
    out.println(time(System.currentTimeMillis()) + "  " + line);
    out.flush();
  }

  /**
   * @param task as in {@code default: storing a segment}
   */
  void failed(String task, String why) {
    printEachMinute(task, "%s fails, and is retried: %s".formatted(task, why));
  }

  void warnOfClock(String problem) {
    printEachMinute("clock", "warning: " + problem);
  }

  private synchronized void printEachMinute(String topic, String line) {
    long now = System.currentTimeMillis();
    if (Math.abs(now - printedAt.getOrDefault(topic, 0L)) >= REPEAT_MILLIS) {
      printedAt.put(topic, now);
      print(line);
    }
  }

  synchronized void succeeded(String task) {
    if (printedAt.remove(task) != null) {
      print(task + " works again");
    }
  }

  static String time(long millis) {
    return TimeText.format(millis, ZoneId.systemDefault());
  }
}
