package dev.memdi.durable;

import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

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

  void deleteEvents(long toSequenceNr) {
    journal.tell(new JournalProtocol.DeleteMessagesTo(id, toSequenceNr, replyTo), replyTo);
  }

  void deleteSnapshots(long toSequenceNr) {
    var criteria = SnapshotSelectionCriteria.create(toSequenceNr, Long.MAX_VALUE);
    snapshots.tell(new SnapshotProtocol.DeleteSnapshots(id, criteria), replyTo);
  }
}
