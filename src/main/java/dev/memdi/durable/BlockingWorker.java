package dev.memdi.durable;

import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * An actor that runs tasks which wait for the disk, one after the other. Spawn it on a blocking
 * dispatcher, and watch it: it fails if a task does.
 */
public final class BlockingWorker {
  private BlockingWorker() {}

  public static Behavior<Runnable> create() {
    return Behaviors.receiveMessage(task -> {
      task.run();
      return Behaviors.same();
    });
  }

  /** Runs a single task, and stops. */
  public static Behavior<Runnable> once(Runnable task) {
    return Behaviors.setup(_ -> {
      task.run();
      return Behaviors.stopped();
    });
  }
}
