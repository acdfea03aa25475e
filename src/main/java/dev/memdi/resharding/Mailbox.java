package dev.memdi.resharding;

import java.time.Duration;

/** Runs tasks in the driver's actor. */
interface Mailbox {
  /** Any thread may call it. */
  void run(Runnable task);

  /** Replaces the task with the same key. Only the actor may call it. */
  void schedule(Object key, Duration delay, Runnable task);

  void cancel(Object key);
}
