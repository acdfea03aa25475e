package dev.memdi.edge.resp.client;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Starts the requests of a client in their order, and pauses while {@link PushedAnswers} hold too
 * much memory. Only the channel's thread may use it.
 */
public final class PacedRequests {
  private final PushedAnswers answers;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private @Nullable Runnable next;

  PacedRequests(PushedAnswers answers) {
    this.answers = answers;
  }

  /** Whether requests wait for free memory. The connection must then execute no further ones. */
  public boolean isPausing() {
    return !waiting.isEmpty();
  }

  /** Starts a request as soon as there is free memory for its answer. */
  public void add(Runnable start) {
    waiting.add(start);
    resume();
  }

  /** Runs {@code then} once, when no request waits. */
  public void whenStarted(Runnable then) {
    next = then;
    resume();
  }

  /** Starts waiting requests after answers were sent. */
  public void resume() {
    while (!waiting.isEmpty() && answers.hasCapacity()) {
      waiting.remove().run();
    }
    Runnable then = next;
    if (waiting.isEmpty() && then != null) {
      next = null;
      then.run();
    }
  }
}
