package dev.memdi.durable;

import dev.memdi.durable.journal.Chunked;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsFailure;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.jspecify.annotations.Nullable;

/** Actors that delete the old part of a log while the log itself continues writing. */
final class LogTruncation {
  private LogTruncation() {}

  /** Saves a snapshot, and only then deletes the events and snapshots before it. */
  static Behavior<Object> saveSnapshot(
      DurableLog.Plugins plugins,
      String id,
      long sequenceNr,
      DurableLog.SaveSnapshot<?> save,
      KeptEvents kept) {
    // An actor retains what its first behavior refers to. The deletions may take long, and a
    // snapshot retains values and entries that its replica has dropped.
    AtomicReference<@Nullable Chunked> unsent = new AtomicReference<>(save.snapshot());
    ActorRef<DurableLog.Reply> replyTo = save.replyTo();
    long ticket = save.ticket();
    return Behaviors.setup(context -> {
      PluginRefs refs = PluginRefs.of(context, plugins, id);
      refs.saveSnapshot(sequenceNr, Objects.requireNonNull(unsent.getAndSet(null)));
      return Behaviors.receiveMessage(answer ->
          switch (answer) {
            case SaveSnapshotSuccess saved -> {
              replyTo.tell(new DurableLog.SnapshotSaved(ticket));
              refs.deleteEvents(kept.replaced(sequenceNr));
              yield Behaviors.same();
            }
            case SaveSnapshotFailure failure -> {
              replyTo.tell(new DurableLog.SnapshotFailed(ticket, failure.cause()));
              yield Behaviors.stopped();
            }
            case DeleteMessagesSuccess deleted -> {
              refs.deleteSnapshots(sequenceNr - 1);
              yield Behaviors.same();
            }
            // Undeleted events only take space; the next snapshot tries again.
            case DeleteMessagesFailure failure -> {
              context.getLog().warn("{}: old events not deleted", id, failure.cause());
              yield Behaviors.stopped();
            }
            case DeleteSnapshotsFailure failure -> {
              context.getLog().warn("{}: old snapshots not deleted", id, failure.cause());
              yield Behaviors.stopped();
            }
            case DeleteSnapshotsSuccess deleted -> Behaviors.stopped();
            default -> Behaviors.unhandled();
          });
    });
  }

  /** Deletes the events up to a sequence number, and no snapshot. */
  static Behavior<Object> deleteEvents(DurableLog.Plugins plugins, String id, long sequenceNr) {
    return Behaviors.setup(context -> {
      PluginRefs.of(context, plugins, id).deleteEvents(sequenceNr);
      return Behaviors.receiveMessage(answer -> {
        // Undeleted events only take space; the next deletion includes them.
        if (answer instanceof DeleteMessagesFailure failure) {
          context.getLog().warn("{}: old events not deleted", id, failure.cause());
        }
        return Behaviors.stopped();
      });
    });
  }
}
