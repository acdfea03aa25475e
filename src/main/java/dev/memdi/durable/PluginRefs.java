package dev.memdi.durable;

import dev.memdi.durable.journal.EmbeddedJournal;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.jspecify.annotations.Nullable;

/** Sends the plugins requests that Pekko's persistent actors can't make, for one persistence id. */
record PluginRefs(ActorRef journal, ActorRef snapshots, String id, ActorRef replyTo) {
  /** The replies go to the actor of {@code context}. */
  static PluginRefs of(ActorContext<?> context, DurableLog.Plugins plugins, String id) {
    Persistence persistence = Persistence.get(context.getSystem());
    return new PluginRefs(
        persistence.journalFor(plugins.journal(), persistence.journalFor$default$2()),
        persistence.snapshotStoreFor(plugins.snapshots(), persistence.snapshotStoreFor$default$2()),
        id,
        Adapter.toClassic(context.getSelf()));
  }

  void saveSnapshot(long sequenceNr, Object snapshot) {
    var metadata = new SnapshotMetadata(id, sequenceNr, sequenceNr); // memdi ignores the timestamp
    snapshots.tell(new SnapshotProtocol.SaveSnapshot(metadata, snapshot), replyTo);
  }

  /** The replies are events, for {@link #eventOf}, and then one that is none. */
  void replay(long from, long to, boolean isEmbedded) {
    journal.tell(
        isEmbedded
            ? new EmbeddedJournal.Read(id, from, to)
            : new JournalProtocol.ReplayMessages(from, to, Long.MAX_VALUE, id, replyTo),
        replyTo);
  }

  static @Nullable PersistentRepr eventOf(Object reply) {
    Object event = reply instanceof JournalProtocol.ReplayedMessage it ? it.persistent() : reply;
    return event instanceof PersistentRepr found ? found : null;
  }

  void deleteEvents(long toSequenceNr) {
    journal.tell(new JournalProtocol.DeleteMessagesTo(id, toSequenceNr, replyTo), replyTo);
  }

  void deleteSnapshots(long toSequenceNr) {
    var criteria = SnapshotSelectionCriteria.create(toSequenceNr, Long.MAX_VALUE);
    snapshots.tell(new SnapshotProtocol.DeleteSnapshots(id, criteria), replyTo);
  }
}
