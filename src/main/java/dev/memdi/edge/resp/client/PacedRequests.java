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

  private record Waiting(long bytes, Runnable start) {}

  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private boolean closed;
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
    add(0, start);
  }

  /**
   * Like {@link #add(Runnable)}, and counts the request's bytes until its outcome subtracts them.
   */
  public void add(long bytes, Runnable start) {
    if (!closed) {
      answers.countRequest(bytes);
      waiting.add(new Waiting(bytes, start));
      resume();
    }
  }

  /** The client has gone, so no further request starts. */
  public void close() {
    closed = true;
    waiting.forEach(request -> answers.countRequest(-request.bytes()));
    waiting.clear();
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
      waiting.remove().start().run();
    }
    Runnable then = next;
    if (waiting.isEmpty() && then != null) {
      next = null;
      then.run();
    }
  }
}
