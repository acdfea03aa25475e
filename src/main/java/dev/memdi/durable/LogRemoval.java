package dev.memdi.durable;

import java.io.IOException;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;

/**
 * Quarantines a log, then deletes all its snapshots, and then all its events. The order matters: an
 * old snapshot without the events after it would pass for a log, while events without their
 * snapshot are recognised as incomplete.
 */
final class LogRemoval {
  /** The changes to the quarantined files are durable, or the reason why not. */
  private record Forced(Optional<Throwable> failure) {}

  private LogRemoval() {}

  static Behavior<Object> quarantining(
      DurableLog.Plugins plugins,
      String name,
      boolean besideEarlier,
      ActorRef<DurableLog.Discarded> replyTo) {
    return Behaviors.setup(context -> {
      LogQuarantine quarantine;
      try {
        quarantine = DamagedLog.quarantineOf(context.getSystem(), plugins, name);
        context.pipeToSelf(
            besideEarlier ? quarantine.keepBesideEarlier() : quarantine.keep(),
            (done, failure) -> new Forced(Optional.ofNullable(failure)));
      } catch (IOException e) {
        return done(replyTo, Optional.of(e));
      }
      return Behaviors.receive(Object.class)
          .onMessage(
              Forced.class,
              forced ->
                  forced.failure().isEmpty() && quarantine.keepsCopy()
                      ? deleting(plugins, name, replyTo)
                      : done(replyTo, forced.failure()))
          .build();
    });
  }

  /** Deletes what is stored under a persistence id, without a quarantine. */
  static Behavior<Object> deleting(
      DurableLog.Plugins plugins, String id, ActorRef<DurableLog.Discarded> replyTo) {
    return Behaviors.setup(context -> {
      PluginRefs refs = PluginRefs.of(context, plugins, id);
      refs.deleteSnapshots(Long.MAX_VALUE);
      return Behaviors.receiveMessage(answer ->
          switch (answer) {
            case DeleteSnapshotsSuccess deleted -> {
              refs.deleteEvents(Long.MAX_VALUE);
              yield Behaviors.same();
            }
            case DeleteMessagesSuccess deleted -> done(replyTo, Optional.empty());
            case DeleteMessagesFailure failure -> done(replyTo, Optional.of(failure.cause()));
            case DeleteSnapshotsFailure failure -> done(replyTo, Optional.of(failure.cause()));
            default -> Behaviors.unhandled();
          });
    });
  }

  private static Behavior<Object> done(
      ActorRef<DurableLog.Discarded> replyTo, Optional<Throwable> failure) {
    replyTo.tell(new DurableLog.Discarded(failure));
    return Behaviors.stopped();
  }
}
