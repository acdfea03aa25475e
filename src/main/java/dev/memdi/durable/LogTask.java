package dev.memdi.durable;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Runs an actor that works on a log, for a thread that may block until it has finished. */
public final class LogTask {
  private static final AtomicLong NUMBER = new AtomicLong();

  private LogTask() {}

  /**
   * Returns the result when the actor and its children have stopped, so that the log is free again.
   *
   * @param task completes the result, and stops
   * @throws IOException if the task has failed, or the actor system stops
   */
  public static <T> T await(ActorSystem<?> system, Function<CompletableFuture<T>, Behavior<?>> task)
      throws IOException {
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    Behavior<Object> parent =
        Behaviors.setup(context -> {
          context.watch(context.spawn(task.apply(result), "task"));
          return Behaviors.receive(Object.class)
              .onSignal(Terminated.class, _ -> done(ended, true))
              // The caller may be an actor, and then the system can't end before it.
              .onSignal(PostStop.class, _ -> done(ended, true))
              .build();
        });
    try {
      system.systemActorOf(parent, "memdi-log-task-" + NUMBER.incrementAndGet(), Props.empty());
      CompletableFuture.anyOf(ended, system.getWhenTerminated().toCompletableFuture()).join();
      result.completeExceptionally(new IOException("the work on the log was interrupted"));
      return result.join();
    } catch (CompletionException | IllegalStateException e) {
      throw new IOException(DurableLog.reason(e), e);
    }
  }

  /** Ends a task with its result. */
  public static <T, M> Behavior<M> done(CompletableFuture<T> result, T value) {
    result.complete(value);
    return Behaviors.stopped();
  }

  static <M> Behavior<M> failed(CompletableFuture<?> result, Throwable cause) {
    result.completeExceptionally(cause);
    return Behaviors.stopped();
  }

  /** Deletes a log that is not in use, and its quarantined files. */
  public static void delete(ActorSystem<?> system, String name, DurableLog.Plugins plugins)
      throws IOException {
    empty(system, plugins, JournalQuarantine.idOf(system, name));
    if (DamagedLog.place(system, name, plugins).isPresent()) {
      try {
        DamagedLog.quarantineOf(system, plugins, name).dispose().toCompletableFuture().join();
      } catch (CompletionException e) {
        throw new IOException(DurableLog.reason(e), e);
      }
    }
  }

  /** Deletes everything that is stored under a persistence id. */
  static void empty(ActorSystem<?> system, DurableLog.Plugins plugins, String id)
      throws IOException {
    LogTask.<Boolean>await(
        system,
        result ->
            Behaviors.<DurableLog.Discarded>setup(context -> {
              context.spawnAnonymous(LogRemoval.deleting(plugins, id, context.getSelf()));
              return Behaviors.receiveMessage(over ->
                  over.failure().isPresent()
                      ? failed(result, over.failure().get())
                      : done(result, true));
            }));
  }
}
