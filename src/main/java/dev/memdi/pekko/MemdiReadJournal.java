package dev.memdi.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Streams;
import dev.memdi.pekko.EventCursor.Gaps;
import dev.memdi.pekko.EventCursor.Range;
import java.util.List;
import org.apache.pekko.ConfigurationException;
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
import org.apache.pekko.persistence.query.typed.javadsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventsBySliceQuery;
import org.apache.pekko.stream.javadsl.Source;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The queries of {@code memdi-cluster-journal}. Live ones wait with blocking reads, and resume
 * after a failover. The offsets of a tag are a {@link Sequence} without gaps, in the order of
 * commits.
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
        CurrentEventsByTagQuery,
        EventsBySliceQuery,
        CurrentEventsBySliceQuery {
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
    if (!system.settings().config().hasPath(journal)) {
      throw new ConfigurationException(
          "the write-plugin %s must be in the actor system's configuration".formatted(journal));
    }
    connection =
        new KeyspaceConnection(
            Adapter.toTyped(system),
            config.withFallback(system.settings().config().getConfig(journal)));
    keys = connection.keys;
    format = StoredFormat.of(system);
    adapters = Persistence.get(system).adaptersFor(journal, ConfigFactory.empty());
  }

  @Override
  public Source<String, NotUsed> persistenceIds() {
    return ids().live().map(MemdiReadJournal::idOf);
  }

  @Override
  public Source<String, NotUsed> currentPersistenceIds() {
    return ids().current().map(MemdiReadJournal::idOf);
  }

  @Override
  public Source<EventEnvelope, NotUsed> eventsByPersistenceId(String id, long from, long to) {
    return events(id, from, to).live().mapConcat(it -> envelopes(it, id, EventCursor.numberOf(it)));
  }

  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
      String id, long from, long to) {
    return events(id, from, to)
        .current()
        .mapConcat(it -> envelopes(it, id, EventCursor.numberOf(it)));
  }

  @Override
  public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
    return tagged(tag, offset).live().mapConcat(this::envelopesOfTag);
  }

  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
    return tagged(tag, offset).current().mapConcat(this::envelopesOfTag);
  }

  private Range ids() {
    return new Range(connection, keys.persistenceIds(), 0, ALL, Gaps.ANYWHERE);
  }

  private Range events(String id, long from, long to) {
    return new Range(connection, keys.events(id), Math.max(1, from) - 1, to, Gaps.ANYWHERE);
  }

  /** A reader without an offset expects all events, so it fails after a trim. */
  private Range tagged(String tag, Offset offset) {
    if (offset instanceof Sequence sequence) {
      return new Range(connection, keys.tag(tag), sequence.value(), ALL, Gaps.NOWHERE);
    } else if (offset.equals(Offset.noOffset())) {
      return new Range(connection, keys.tag(tag), 0, ALL, Gaps.NOWHERE);
    }
    throw new IllegalArgumentException("the offset must be a Sequence or NoOffset: " + offset);
  }

  private List<EventEnvelope> envelopesOfTag(Streams.Entry entry) {
    String sequenceNr = EventCursor.field(entry, EventLog.SEQUENCE_NR).utf8();
    return envelopes(entry, idOf(entry), Long.parseLong(sequenceNr));
  }

  private static String idOf(Streams.Entry entry) {
    return KeyNames.unescape(EventCursor.field(entry, EventLog.PERSISTENCE_ID).utf8());
  }

  /** The journal's event adapters may turn one stored event into none or several. */
  private List<EventEnvelope> envelopes(Streams.Entry entry, String id, long sequenceNr) {
    PersistentRepr stored =
        format.decodeEvent(id, sequenceNr, EventCursor.field(entry, EventLog.EVENT));
    Offset offset = Offset.sequence(EventCursor.numberOf(entry));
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

  @Override
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> eventsBySlices(
          String type, int min, int max, Offset offset) {
    throw NoSlices.refusal();
  }

  @Override
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed>
          currentEventsBySlices(String type, int min, int max, Offset offset) {
    throw NoSlices.refusal();
  }

  @Override
  public int sliceForPersistenceId(String id) {
    throw NoSlices.refusal();
  }

  @Override
  public List<Pair<Integer, Integer>> sliceRanges(int count) {
    throw NoSlices.refusal();
  }
}
