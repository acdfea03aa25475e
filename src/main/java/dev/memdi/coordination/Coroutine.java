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
  /** Unwinds a task. It is an error, so that no command takes it for a fault of its own. */
  static final class Cancelled extends Error {
    private static final long serialVersionUID = 1L;

    Cancelled() {
      super(null, null, false, false);
    }
  }

  private final Semaphore turnOfTask = new Semaphore(0);
  private final Semaphore turnOfCaller = new Semaphore(0);
  private volatile boolean cancelled;
  private volatile boolean ended;
  private volatile @Nullable Throwable failure;

  /**
   * @param threads gives each task a thread at once
   */
  Coroutine(Executor threads, Runnable task) {
    threads.execute(() -> {
      try {
        awaitTurn();
        task.run();
      } catch (RuntimeException | Error e) {
        failure = e;
      } finally {
        ended = true;
        turnOfCaller.release();
      }
    });
  }

  /** Lets the task run until it pauses or ends. Returns whether it has ended, or throws as it. */
  boolean resume() {
    turnOfTask.release();
    turnOfCaller.acquireUninterruptibly();
    return switch (failure) {
      case Error e -> throw e;
      case RuntimeException e -> throw e;
      case null, default -> ended;
    };
  }

  /** Only the task calls it. */
  void pause() {
    turnOfCaller.release();
    awaitTurn();
  }

  /** Ends the task at its present or next pause. Any thread may call it. */
  void cancel() {
    cancelled = true;
    turnOfTask.release();
  }

  private void awaitTurn() {
    try {
      turnOfTask.acquire();
    } catch (InterruptedException e) {
      cancelled = true; // see CoroutineSetup
    }
    if (cancelled) {
      throw new Cancelled();
    }
  }
}
