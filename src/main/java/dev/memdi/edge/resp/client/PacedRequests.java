package dev.memdi.edge.resp.client;

import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Starts the requests of a client in their order, and pauses while {@link PushedAnswers} hold too
 * much memory. Only the channel's thread may use it.
 */
public final class PacedRequests {
  private final PushedAnswers answers;

  /** {@code write} is null if the request may overtake earlier writes. */
  private record Waiting(long bytes, Operation.@Nullable Write write, Runnable start) {}

  /** The keys of the writes in flight that may wait for memory. */
  private final Set<Key> guarded = ConcurrentHashMap.newKeySet();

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
    add(0, null, start);
  }

  /**
   * Like {@link #add(Runnable)}, and counts the request's bytes until its outcome subtracts them. A
   * write also waits while one of its keys is {@linkplain #guard guarded}.
   */
  public void add(long bytes, Operation.@Nullable Write write, Runnable start) {
    if (!closed) {
      answers.countRequest(bytes);
      waiting.add(new Waiting(bytes, write, start));
      resume();
    }
  }

  /** Keeps later writes of these keys from overtaking one that may wait for memory. */
  public void guard(List<Key> keys) {
    guarded.addAll(keys);
  }

  /** Ends a {@link #guard}, on any thread. The write's answer then resumes the others. */
  public void release(List<Key> keys) {
    keys.forEach(guarded::remove);
  }

  private boolean isGuarded(Operation.@Nullable Write write) {
    return write != null && !guarded.isEmpty() && write.keys().stream().anyMatch(guarded::contains);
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
    while (!waiting.isEmpty() && answers.hasCapacity() && !isGuarded(waiting.element().write())) {
      waiting.remove().start().run();
    }
    Runnable then = next;
    if (waiting.isEmpty() && then != null) {
      next = null;
      then.run();
    }
  }
}
