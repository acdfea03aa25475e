package dev.memdi.coordination;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * A task that can pause with its stack. It has a thread of its own, but runs only while its caller
 * waits in {@link #resume}. So both share their state without locks, and the simulator's runs stay
 * deterministic.
 */
final class Coroutine {
  /** Unwinds a task's stack. It is an error, so that no command catches it as its own failure. */
  static final class Cancelled extends Error {
    private static final long serialVersionUID = 1L;

    Cancelled() {
      super(null, null, false, false);
    }
  }

  private final Semaphore taskPermit = new Semaphore(0);
  private final Semaphore callerPermit = new Semaphore(0);
  private volatile boolean cancelled;
  private volatile boolean ended;
  private volatile @Nullable Throwable failure;

  /** Creates a suspended task. The executor must provide a thread immediately. */
  Coroutine(Executor threads, Runnable task) {
    threads.execute(() -> {
      try {
        awaitResume();
        task.run();
      } catch (RuntimeException | Error e) {
        failure = e;
      } finally {
        ended = true;
        callerPermit.release();
      }
    });
  }

  /**
   * Runs the task until it pauses or ends. Returns whether it has ended, or rethrows its failure.
   */
  boolean resume() {
    taskPermit.release();
    callerPermit.acquireUninterruptibly();
    return switch (failure) {
      case Error e -> throw e;
      case RuntimeException e -> throw e;
      case null, default -> ended;
    };
  }

  /** Suspends the task until the next {@link #resume}. Only the task itself may call it. */
  void pause() {
    callerPermit.release();
    awaitResume();
  }

  /** Ends the task at its current or next pause. Any thread may call it. */
  void cancel() {
    cancelled = true;
    taskPermit.release();
  }

  private void awaitResume() {
    try {
      taskPermit.acquire();
    } catch (InterruptedException e) {
      cancelled = true; // see CoroutineSetup
    }
    if (cancelled) {
      throw new Cancelled();
    }
  }
}
