package dev.memdi.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;

/** Waits for the end of something that the cluster does, and prints the progress. */
public final class ProgressWait {
  private static final long PAUSE_MILLIS = 500;

  /** For how long a node may fail to answer, for example while it restarts. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final long EVERY_NANOS = 2_000_000_000L;

  private final PrintWriter err;
  private String answer = "";
  private String printed = "";
  private long printedAt = System.nanoTime() - EVERY_NANOS;

  public ProgressWait(PrintWriter err) {
    this.err = err;
  }

  /** Asks a node. */
  public interface Question {
    String ask() throws IOException;
  }

  /** Reads from an answer how far it is; empty if it has ended. */
  public interface Progress {
    Optional<String> of(JsonNode answer) throws IOException;
  }

  /** Returns the first answer after the end. */
  public String until(Question question, Progress progress)
      throws IOException, InterruptedException {
    answer = question.ask();
    while (true) {
      Optional<String> open = progress.of(ClusterCommand.parse(answer));
      if (open.isEmpty()) {
        return answer;
      }
      print(open.get());
      Thread.sleep(PAUSE_MILLIS);
      new Retry(PATIENCE).run(() -> answer = question.ask());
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
