package dev.memdi.pekko;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.jdk.Failures;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Erases entities from memdi's plugins of Pekko Persistence, and imports them from other plugins.
 * The entities must not run meanwhile. Each call may be repeated after a failure.
 */
public final class MemdiEntities {
  private static final int PAGE = 256;

  private final ActorSystem<?> system;
  private final StoredFormat format;
  private final KeyspaceConnection journal;
  private final KeyspaceConnection snapshots;
  private final KeyspaceConnection states;
  private final EventLog log;

  private MemdiEntities(ActorSystem<?> system, String journal, String snapshots, String states) {
    this.system = system;
    this.format = StoredFormat.of(system);
    this.journal = KeyspaceConnection.of(system, journal);
    this.snapshots = KeyspaceConnection.of(system, snapshots);
    this.states = KeyspaceConnection.of(system, states);
    this.log = new EventLog(this.journal, this.journal.keys);
  }

  /** For the plugins with memdi's own IDs, such as {@code memdi-cluster-journal}. */
  public static MemdiEntities of(ActorSystem<?> system) {
    return of(
        system, "memdi-cluster-journal", "memdi-cluster-snapshot-store", "memdi-cluster-state");
  }

  /** For the plugins with these IDs. */
  public static MemdiEntities of(
      ActorSystem<?> system, String journal, String snapshotStore, String stateStore) {
    return new MemdiEntities(system, journal, snapshotStore, stateStore);
  }

  /**
   * Deletes the events, snapshots and states of these entities, the copies under all tags, and the
   * IDs. It reads the streams of all tags, so pass many IDs at once.
   */
  public CompletionStage<Done> erase(Set<String> persistenceIds) {
    Set<Bytes> stored =
        persistenceIds.stream()
            .map(id -> Bytes.utf8(KeyNames.escape(id)))
            .collect(Collectors.toUnmodifiableSet());
    return Source.from(List.copyOf(persistenceIds))
        .mapAsync(8, this::deleteKeys)
        .run(system)
        .thenCompose(deleted ->
            tagStreams()
                .flatMapConcat(
                    tag -> entriesOf(stored, tag).mapAsync(1, it -> eraseCopies(tag, it)))
                .run(system))
        .thenCompose(erased -> {
          Bytes ids = journal.keys.persistenceIds();
          return entriesOf(stored, ids).mapAsync(1, it -> delete(ids, it)).run(system);
        });
  }

  private CompletionStage<ReplyValue> deleteKeys(String id) {
    return journal
        .call("DEL", journal.keys.events(id))
        .thenCompose(deleted -> snapshots.call("DEL", snapshots.keys.snapshots(id)))
        .thenCompose(deleted -> states.call("DEL", states.keys.state(id)));
  }

  private Source<Bytes, NotUsed> tagStreams() {
    Bytes first = Bytes.utf8("0");
    String pattern = journal.keys.tag("").utf8().replaceAll("[*?\\[\\]\\\\]", "\\\\$0") + "*";
    return Source.<Optional<Bytes>, List<ReplyValue>>unfoldAsync(
            Optional.of(first),
            cursor ->
                cursor.isEmpty()
                    ? CompletableFuture.completedStage(Optional.empty())
                    : journal
                        .call(
                            "SCAN", cursor.get(), "MATCH", pattern, "COUNT", 1000, "TYPE", "stream")
                        .thenApply(StoreCommands::items)
                        .thenApply(reply ->
                            Optional.of(
                                Pair.create(
                                    Optional.of(StoreCommands.bytes(reply.getFirst()))
                                        .filter(next -> !next.equals(first)),
                                    StoreCommands.items(reply.getLast())))))
        .mapConcat(keys -> keys)
        .map(StoreCommands::bytes);
  }

  /** The numbers of the stream's entries with one of the IDs, in pages. */
  private Source<List<Long>, NotUsed> entriesOf(Set<Bytes> ids, Bytes stream) {
    return new EventCursor.Range(journal, stream, 0, Long.MAX_VALUE, EventCursor.Gaps.ANYWHERE)
        .current()
        .filter(entry -> ids.contains(EventCursor.field(entry, EventLog.PERSISTENCE_ID)))
        .map(EventCursor::numberOf)
        .grouped(PAGE);
  }

  /** The offsets are noted first, so that no reader takes the gap for a trim. */
  private CompletionStage<ReplyValue> eraseCopies(Bytes tag, List<Long> offsets) {
    return journal
        .call(
            "ZADD", journal.keys.erased(tag), offsets.stream().map(it -> List.of(it, it)).toList())
        .thenCompose(noted -> delete(tag, offsets));
  }

  private CompletionStage<ReplyValue> delete(Bytes stream, List<Long> numbers) {
    return journal.call("XDEL", stream, numbers.stream().map(EventLog::entryId).toList());
  }

  /**
   * Stores an event of another journal with its sequence number, time and metadata. Import the
   * events of an entity in order. Returns false if memdi has this number or a later one.
   */
  public CompletionStage<Boolean> importEvent(EventEnvelope envelope, Set<String> tags) {
    String id = envelope.persistenceId();
    PersistentRepr event =
        PersistentRepr.apply(
            envelope.event(),
            envelope.sequenceNr(),
            id,
            /* manifest= */ "",
            /* deleted= */ false,
            ActorRef.noSender(),
            /* writerUuid= */ "imported");
    Bytes stored =
        format.encodeEvent(
            envelope.getEventMetaData().map(event::withMetadata).orElse(event),
            envelope.event(),
            envelope.timestamp());
    log.mayBeginAnywhere(id);
    return log.append(
            id, List.of(new EventLog.Event(event.sequenceNr(), stored, List.copyOf(tags))))
        .handle((done, failure) -> {
          if (failure == null
              || Failures.causeOf(failure) instanceof EventLog.NumberTakenException) {
            return failure == null;
          }
          throw new CompletionException(Failures.causeOf(failure));
        });
  }

  /** Stores a snapshot of another plugin. An entity needs it if its first events were deleted. */
  public CompletionStage<Done> importSnapshot(SnapshotMetadata about, Object snapshot) {
    Bytes key = snapshots.keys.snapshots(about.persistenceId());
    return snapshots
        .call("HSET", key, about.sequenceNr(), format.encodeSnapshot(about, snapshot))
        .thenApply(reply -> Done.getInstance());
  }
}
