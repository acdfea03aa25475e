package dev.memdi.cli.client;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;

/** Waits for the end of something that the cluster does, and prints the progress. */
public final class ProgressWait {
  private static final long PAUSE_MILLIS = 500;

  private static final long EVERY_NANOS = 2_000_000_000L;

  private final PrintWriter err;

  private String printed = "";
  private long printedAt = System.nanoTime() - EVERY_NANOS;

  public ProgressWait(PrintWriter err) {
    this.err = err;
  }

  /** Describes the progress in a response. Returns empty after the end. */
  public interface Progress<T> {
    Optional<String> of(T answer) throws IOException;
  }

  /** Returns the first answer after the end. */
  public <T> String until(NodeClient node, String route, Class<T> type, Progress<T> progress)
      throws IOException, InterruptedException {
    String answer = node.send("GET", route);
    while (true) {
      Optional<String> open = progress.of(ClusterCommand.parse(answer, type));
      if (open.isEmpty()) {
        return answer;
      }
      print(open.get());
      Thread.sleep(PAUSE_MILLIS);
      answer = Retry.poll(node, route);
    }
  }

  private void print(String state) {
    if (!state.equals(printed) && System.nanoTime() - printedAt >= EVERY_NANOS) {
      err.println(state);
      err.flush();
      printed = state;
      printedAt = System.nanoTime();
    }
  }
}
