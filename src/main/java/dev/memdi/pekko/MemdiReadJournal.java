package dev.memdi.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Streams;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.EventAdapters;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.ReadJournalProvider;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.PersistenceIdsQuery;
import org.apache.pekko.stream.javadsl.Source;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The queries of {@code memdi-cluster-journal}. Live ones wait with blocking reads, and go on after
 * a failover. The offsets of a tag are a {@link Sequence} without gaps, in the order of commits.
 *
 * <pre>{@code
 * PersistenceQuery.get(system).getReadJournalFor(MemdiReadJournal.class, MemdiReadJournal.ID)
 * }</pre>
 */
public final class MemdiReadJournal
    implements ReadJournalProvider,
        PersistenceIdsQuery,
        CurrentPersistenceIdsQuery,
        EventsByPersistenceIdQuery,
        CurrentEventsByPersistenceIdQuery,
        EventsByTagQuery,
        CurrentEventsByTagQuery {
  /** The ID of this plugin. */
  public static final String ID = "memdi-cluster-query";

  private static final long ALL = Long.MAX_VALUE;

  private final KeyspaceConnection connection;
  private final KeyNames keys;
  private final StoredFormat format;
  private final EventAdapters adapters;

  /** Pekko calls this. */
  public MemdiReadJournal(ExtendedActorSystem system, Config config) {
    String journal = config.getString("write-plugin");
    connection =
        new KeyspaceConnection(
            Adapter.toTyped(system), system.settings().config().getConfig(journal));
    keys = connection.keys;
    format = StoredFormat.of(system);
    adapters = Persistence.get(system).adaptersFor(journal, ConfigFactory.empty());
  }

  @Override
  public Source<String, NotUsed> persistenceIds() {
    return LogCursor.live(connection, keys.persistenceIds(), 0, ALL).map(MemdiReadJournal::idOf);
  }

  @Override
  public Source<String, NotUsed> currentPersistenceIds() {
    return LogCursor.current(connection, keys.persistenceIds(), 0, ALL).map(MemdiReadJournal::idOf);
  }

  @Override
  public Source<EventEnvelope, NotUsed> eventsByPersistenceId(String id, long from, long to) {
    return LogCursor.live(connection, keys.events(id), Math.max(1, from) - 1, to)
        .mapConcat(entry -> envelopes(entry, id, LogCursor.numberOf(entry)));
  }

  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
      String id, long from, long to) {
    return LogCursor.current(connection, keys.events(id), Math.max(1, from) - 1, to)
        .mapConcat(entry -> envelopes(entry, id, LogCursor.numberOf(entry)));
  }

  @Override
  public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
    long after = numberOf(offset);
    return tagged(LogCursor.live(connection, keys.tag(tag), after, ALL), tag, after);
  }

  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
    long after = numberOf(offset);
    return tagged(LogCursor.current(connection, keys.tag(tag), after, ALL), tag, after);
  }

  /** Fails at a gap, which an operator's trim has left. Without an offset, it starts anywhere. */
  private Source<EventEnvelope, NotUsed> tagged(
      Source<Streams.Entry, NotUsed> entries, String tag, long after) {
    return entries
        .statefulMap(
            () -> after,
            (before, entry) -> {
              long offset = LogCursor.numberOf(entry);
              if (before > 0 && offset != before + 1) {
                throw new IllegalStateException(
                    "the events %d to %d of tag %s were deleted: to skip them, go on from offset %2$d"
                        .formatted(before + 1, offset - 1, tag));
              }
              return Pair.create(offset, entry);
            },
            _ -> Optional.<Streams.Entry>empty())
        .mapConcat(entry -> {
          String sequenceNr = LogCursor.field(entry, EventLog.SEQUENCE_NR).utf8();
          return envelopes(entry, idOf(entry), Long.parseLong(sequenceNr));
        });
  }

  private static long numberOf(Offset offset) {
    if (offset instanceof Sequence sequence) {
      return sequence.value();
    } else if (offset.equals(Offset.noOffset())) {
      return 0;
    }
    throw new IllegalArgumentException("the offset must be a Sequence or NoOffset: " + offset);
  }

  private static String idOf(Streams.Entry entry) {
    return KeyNames.unescape(LogCursor.field(entry, EventLog.PERSISTENCE_ID).utf8());
  }

  /** The journal's event adapters may turn one stored event into none or several. */
  private List<EventEnvelope> envelopes(Streams.Entry entry, String id, long sequenceNr) {
    PersistentRepr stored =
        format.decodeEvent(id, sequenceNr, LogCursor.field(entry, EventLog.EVENT));
    Offset offset = Offset.sequence(LogCursor.numberOf(entry));
    var events =
        adapters.get(stored.payload().getClass()).fromJournal(stored.payload(), stored.manifest());
    return CollectionConverters.asJava(events.events()).stream()
        .map(event ->
            new EventEnvelope(offset, id, sequenceNr, event, stored.timestamp(), stored.metadata()))
        .toList();
  }

  @Override
  public MemdiReadJournal javadslReadJournal() {
    return this;
  }

  @Override
  public org.apache.pekko.persistence.query.scaladsl.ReadJournal scaladslReadJournal() {
    return new ScalaReadJournal(this);
  }
}
