package dev.memdi.pekko;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/**
 * The plugin {@code memdi-cluster-journal}: a replicated journal. Only an event that can't be
 * serialized is rejected. Any other error is a failure, since the write may have been done.
 */
public final class MemdiJournal extends AsyncWriteJournal {
  private final ActorSystem<Void> system = Adapter.toTyped(context().system());
  private final StoredFormat format = StoredFormat.of(system);
  private final KeyspaceConnection connection;
  private final EventLog log;

  /** The last write in flight of each persistence ID. Its next incarnation must see that write. */
  private final Map<String, CompletionStage<?>> inFlight = new ConcurrentHashMap<>();

  public MemdiJournal(Config config) {
    connection = new KeyspaceConnection(system, config).persistent();
    ActorRef self = self();
    log = new EventLog(connection, connection.keys, send -> self.tell(new Send(send), self));
  }

  /** Waits in the mailbox behind the writes that have arrived, so that they share a request. */
  private record Send(Runnable task) implements NoSerializationVerificationNeeded {}

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return ReceiveBuilder.create().match(Send.class, send -> send.task.run()).build().onMessage();
  }

  /** The writes of one call come from one actor. None is tried after one that has failed. */
  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    List<Optional<Exception>> rejections = new ArrayList<>();
    List<WriteBatch> batches = new ArrayList<>();
    for (AtomicWrite write : writes) {
      try {
        WriteBatch.add(write.persistenceId(), encode(write), batches);
        rejections.add(Optional.empty());
      } catch (Exception e) { // Scala's serializers also throw checked ones
        rejections.add(Optional.of(e));
      }
    }
    CompletionStage<?> written = CompletableFuture.completedStage(true);
    for (WriteBatch batch : batches) {
      written = written.thenCompose(before -> log.append(batch.persistenceId, batch.events));
    }
    for (WriteBatch batch : batches) {
      noteInFlight(batch.persistenceId, written);
    }
    return ScalaFutures.of(written.thenApply(done -> rejections));
  }

  private List<EventLog.Event> encode(AtomicWrite write) {
    long now = System.currentTimeMillis();
    List<EventLog.Event> events = new ArrayList<>();
    for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
      Object payload = event.payload();
      List<String> tags = List.of();
      if (payload instanceof Tagged tagged) {
        payload = tagged.payload();
        tags = List.copyOf(CollectionConverters.asJava(tagged.tags()));
      }
      events.add(
          new EventLog.Event(event.sequenceNr(), format.encodeEvent(event, payload, now), tags));
    }
    return events;
  }

  private void noteInFlight(String persistenceId, CompletionStage<?> write) {
    inFlight.put(persistenceId, write);
    var unusedStage =
        write.whenComplete((result, failure) -> inFlight.remove(persistenceId, write));
  }

  private <T> CompletionStage<T> afterWrites(
      String persistenceId, Supplier<CompletionStage<T>> read) {
    CompletionStage<?> write = inFlight.get(persistenceId);
    return write == null
        ? read.get()
        : write.handle((result, failure) -> true).thenCompose(ended -> read.get());
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long from) {
    return ScalaFutures.of(afterWrites(persistenceId, () -> log.recover(persistenceId)));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId, long from, long to, long max, Consumer<PersistentRepr> callback) {
    return ScalaFutures.ofVoid(
        new EventCursor.Range(
                connection,
                connection.keys.events(persistenceId),
                from - 1,
                to,
                EventCursor.Gaps.ANYWHERE)
            .stored()
            .take(max)
            .runForeach(
                entry ->
                    callback.accept(
                        format.decodeEvent(
                            persistenceId,
                            EventCursor.numberOf(entry),
                            EventCursor.field(entry, EventLog.EVENT))),
                system));
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long to) {
    return ScalaFutures.ofVoid(log.deleteTo(persistenceId, Math.max(0, to)));
  }

  /** Consecutive atomic writes that go into one request. */
  private static final class WriteBatch {
    final String persistenceId;
    final List<EventLog.Event> events = new ArrayList<>();
    private long bytes;

    private WriteBatch(String persistenceId) {
      this.persistenceId = persistenceId;
    }

    static void add(String persistenceId, List<EventLog.Event> events, List<WriteBatch> batches) {
      long size = EventLog.sizeOf(events);
      if (batches.isEmpty()
          || !batches.getLast().persistenceId.equals(persistenceId)
          || batches.getLast().bytes + size > EventLog.MAX_BYTES) {
        batches.add(new WriteBatch(persistenceId));
      }
      batches.getLast().events.addAll(events);
      batches.getLast().bytes += size;
    }
  }
}
