package dev.memdi.durable.journal;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/**
 * memdi's journal plugin for Pekko Persistence. It serializes events. One {@link JournalWriter}
 * writes those of all persistence ids, and a {@link JournalReader} replays them.
 */
public final class EmbeddedJournal extends AsyncWriteJournal {
  /** Queued behind all tasks of this dispatcher that are ready to run. */
  private enum Signal {
    SUBMIT
  }

  private final JournalSettings settings;
  private final EventsCodec codec;
  private final ActorRef writer;
  private final ActorRef reader;
  private final List<JournalRequest.Write> gathered = new ArrayList<>();

  /** The constructor that Pekko calls, with the configuration section of this plugin. */
  public EmbeddedJournal(Config config) {
    settings = JournalSettings.from(config);
    codec = new EventsCodec((ExtendedActorSystem) context().system());
    writer = context().actorOf(JournalWriter.props(settings), "writer");
    reader = context().actorOf(JournalReader.props(writer, settings), "reader");
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    List<EncodedEvents> encoded = new ArrayList<>();
    List<Optional<Exception>> rejections = new ArrayList<>();
    boolean mayWait = true;
    for (AtomicWrite message : messages) {
      try {
        encoded.add(codec.encode(message));
        rejections.add(Optional.empty());
        mayWait &= isUnforced(message);
      } catch (Exception e) {
        rejections.add(Optional.of(e));
      }
    }
    PromisedAnswer<Iterable<Optional<Exception>>> promised = new PromisedAnswer<>();
    if (encoded.isEmpty()) {
      promised.succeed(rejections);
    } else {
      gather(new JournalRequest.Write(encoded, mayWait, promised.mapped(_ -> rejections)));
    }
    return promised.future();
  }

  /**
   * Waits until all writers that are ready to run have written, so that the journal's writer wakes
   * once and syncs the file once for all of them. This adds no delay of its own.
   */
  private void gather(JournalRequest.Write write) {
    if (gathered.isEmpty()) {
      ActorRef self = self();
      context().dispatcher().execute(() -> self.tell(Signal.SUBMIT, self));
    }
    gathered.add(write);
  }

  private void submitGathered() {
    gathered.forEach(write -> writer.tell(write, self()));
    gathered.clear();
  }

  /** Forwards requests to the writer in the order in which they arrived. */
  private void submit(JournalRequest request) {
    submitGathered();
    writer.tell(request, self());
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return ReceiveBuilder.create()
        .matchEquals(Signal.SUBMIT, _ -> submitGathered())
        .build()
        .onMessage();
  }

  private static boolean isUnforced(AtomicWrite message) {
    return CollectionConverters.asJava(message.payload()).stream()
        .map(PersistentRepr::payload)
        .map(payload -> payload instanceof Tagged tagged ? tagged.payload() : payload)
        .allMatch(Unforced.class::isInstance);
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    Promise<Void> promise = Promise.apply();
    Answer<Done> answer = PromisedAnswer.toVoid(promise);
    submit(new JournalRequest.Delete(persistenceId, toSequenceNr, answer));
    return promise.future();
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    PromisedAnswer<Long> promised = new PromisedAnswer<>();
    submit(new JournalRequest.Highest(persistenceId, promised));
    return promised.future();
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replayCallback) {
    Promise<Void> promise = Promise.apply();
    Answer<Done> answer = PromisedAnswer.toVoid(promise);
    Answer<ReplayPlan> planned =
        PromisedAnswer.leadingTo(
            plan ->
                reader.tell(new JournalReader.Replay(plan, max, replayCallback, answer), self()),
            answer);
    submit(new JournalRequest.Plan(persistenceId, fromSequenceNr, toSequenceNr, planned));
    return promise.future();
  }
}
