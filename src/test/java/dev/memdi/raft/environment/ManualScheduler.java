package dev.memdi.raft.environment;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/** Keeps the tasks of a {@link GroupCommit} until a test runs them. */
public final class ManualScheduler implements GroupCommit.Scheduler {
  private record Timer(Duration due, Runnable task) {}

  private final Queue<Runnable> atEndOfTurn = new ArrayDeque<>();
  private final Queue<Timer> timers = new ArrayDeque<>(); // all have the same delay
  private Duration now = Duration.ZERO;

  @Override
  public synchronized void atEndOfTurn(Runnable task) {
    atEndOfTurn.add(task);
  }

  @Override
  public synchronized void schedule(Duration delay, Runnable task) {
    timers.add(new Timer(now.plus(delay), task));
  }

  public void endTurn() {
    for (Runnable task = next(atEndOfTurn); task != null; task = next(atEndOfTurn)) {
      task.run();
    }
  }

  /** Returns false if no timer is left. */
  public boolean ringOldestTimer() {
    Timer timer = next(timers);
    if (timer != null) {
      timer.task().run();
    }
    return timer != null;
  }

  /** Lets time pass, and rings the timers that are due. Only for tests with a single thread. */
  void pass(Duration time) {
    now = now.plus(time);
    while (!timers.isEmpty() && timers.element().due().compareTo(now) <= 0) {
      ringOldestTimer();
    }
  }

  Duration now() {
    return now;
  }

  private synchronized <T> T next(Queue<T> tasks) {
    return tasks.poll();
  }
}
