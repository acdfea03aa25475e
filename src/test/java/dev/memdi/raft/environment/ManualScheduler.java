package dev.memdi.raft.environment;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/** Keeps the tasks of a {@link GroupCommit} until a test runs them. */
public final class ManualScheduler implements GroupCommit.Scheduler {
  private final Queue<Runnable> atEndOfTurn = new ArrayDeque<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();

  @Override
  public synchronized void atEndOfTurn(Runnable task) {
    atEndOfTurn.add(task);
  }

  @Override
  public synchronized void schedule(Duration delay, Runnable task) {
    timers.add(task);
  }

  public void endTurn() {
    for (Runnable task = next(atEndOfTurn); task != null; task = next(atEndOfTurn)) {
      task.run();
    }
  }

  /** Returns false if no timer is left. */
  public boolean ringOldestTimer() {
    Runnable task = next(timers);
    if (task != null) {
      task.run();
    }
    return task != null;
  }

  private synchronized Runnable next(Queue<Runnable> tasks) {
    return tasks.poll();
  }
}
