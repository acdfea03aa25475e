package dev.memdi.resharding;

import dev.memdi.resharding.ReshardingDriver.Command;
import dev.memdi.resharding.ReshardingDriver.Task;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Runs tasks in the driver's actor. */
record Mailbox(ActorRef<Command> driver, TimerScheduler<Command> timers) {
  /** Any thread may call it. */
  void run(Runnable task) {
    driver.tell(new Task(task));
  }

  /** Replaces the task with the same key. Only the actor may call it. */
  void schedule(Object key, Duration delay, Runnable task) {
    timers.startSingleTimer(key, new Task(task), delay);
  }

  void cancel(Object key) {
    timers.cancel(key);
  }
}
