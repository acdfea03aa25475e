package dev.memdi.durable;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Keeps a damaged log in quarantine while a new log of the same name takes its place. memdi's own
 * journal uses a {@link Quarantine}, others a {@link JournalQuarantine}. Names and plugins are
 * those of {@link DurableLog}.
 *
 * <pre>
 *   damaged ── DurableLog.quarantine ──► being discarded ── a new log begins, markReplaced ──►
 *     in quarantine ── no longer needed, dispose ──► deleted
 * </pre>
 */
public final class DamagedLog {
  private DamagedLog() {}

  /** The note that the old log is being discarded was removed for good, or the reason why not. */
  public record Replaced(Optional<Throwable> failure) {}

  /** The quarantined log was deleted, or the reason why not. */
  public record Disposed(Optional<Throwable> failure) {}

  /** The place in which the damaged log is quarantined, if there is one. */
  public static Optional<String> place(
      ActorSystem<?> system, String name, DurableLog.Plugins plugins) {
    try {
      return quarantineOf(system, plugins, name).place();
    } catch (IOException e) {
      return Optional.empty(); // reading the log reports the same failure
    }
  }

  /**
   * Whether discarding the log has begun, and {@link #markReplaced} was not called since. What is
   * left may look like a whole log and be an outdated one. It has to be discarded again, not read.
   *
   * @throws IOException if that can't be known at the moment
   */
  public static boolean isBeingDiscarded(
      ActorSystem<?> system, String name, DurableLog.Plugins plugins) throws IOException {
    return quarantineOf(system, plugins, name).isBeingDiscarded();
  }

  /** Notes on disk that a new log has taken the old one's place. */
  public static Behavior<Object> markReplaced(
      String name, DurableLog.Plugins plugins, ActorRef<Replaced> replyTo) {
    return asking(
        name, plugins, LogQuarantine::markReplaced, failure -> replyTo.tell(new Replaced(failure)));
  }

  /** Deletes the quarantined log. */
  public static Behavior<Object> dispose(
      String name, DurableLog.Plugins plugins, ActorRef<Disposed> replyTo) {
    return asking(
        name, plugins, LogQuarantine::dispose, failure -> replyTo.tell(new Disposed(failure)));
  }

  private interface Work {
    CompletionStage<Void> of(LogQuarantine subdirectory) throws IOException;
  }

  private record Done(Optional<Throwable> failure) {}

  private static Behavior<Object> asking(
      String name, DurableLog.Plugins plugins, Work work, Consumer<Optional<Throwable>> told) {
    return Behaviors.setup(context -> {
      try {
        context.pipeToSelf(
            work.of(quarantineOf(context.getSystem(), plugins, name)),
            (done, failure) -> new Done(Optional.ofNullable(failure)));
      } catch (IOException e) {
        told.accept(Optional.of(e));
        return Behaviors.stopped();
      }
      return Behaviors.receiveMessage(message -> {
        if (message instanceof Done done) {
          told.accept(done.failure());
        }
        return Behaviors.stopped();
      });
    });
  }

  static LogQuarantine quarantineOf(ActorSystem<?> system, DurableLog.Plugins plugins, String name)
      throws IOException {
    Optional<LogQuarantine> inJournal = JournalQuarantine.of(system, name);
    return inJournal.isPresent()
        ? inJournal.get()
        : Quarantine.of(system.classicSystem(), plugins.journal(), plugins.snapshots(), name);
  }
}
