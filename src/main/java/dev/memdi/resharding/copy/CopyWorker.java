package dev.memdi.resharding.copy;

import dev.memdi.api.Clock;
import dev.memdi.config.Settings;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Runs the tasks of a node's copies one at a time. They may wait for the disk. Thread-safe. */
interface CopyWorker extends Executor {
  void schedule(Duration delay, Runnable task);

  /** The time of a monotonic clock. */
  long millis();

  static CopyWorker spawn(ActorContext<?> parent, Clock clock) {
    record Task(Duration delay, Runnable work) {}
    ActorRef<Task> actor =
        parent.spawn(
            Behaviors.<Task>receive((context, task) -> {
              if (task.delay().isZero()) {
                task.work().run();
              } else {
                var _ =
                    context.scheduleOnce(
                        task.delay(), context.getSelf(), new Task(Duration.ZERO, task.work()));
              }
              return Behaviors.same();
            }),
            "copies",
            DispatcherSelector.fromConfig(Settings.LONG_RUNS));
    return new CopyWorker() {
      @Override
      public void execute(Runnable task) {
        schedule(Duration.ZERO, task);
      }

      @Override
      public void schedule(Duration delay, Runnable task) {
        actor.tell(new Task(delay, task));
      }

      @Override
      public long millis() {
        return clock.nanos() / 1_000_000;
      }
    };
  }
}
