package dev.memdi.durable.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.memdi.config.Durations;
import dev.memdi.durable.disk.SegmentName;
import dev.memdi.durable.journal.JournalWriter.WriteGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.pf.ReceiveBuilder;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.slf4j.LoggerFactory;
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

  /**
   * Requests events of a log that is in use. The sender gets each, and then any other object.
   * Pekko's replay would count as a recovery, after which a log that has lost events may write
   * again.
   */
  public record Read(String id, long from, long to) {}

  /** The settings of the journal plugin; {@code reference.conf} documents them. */
  record Settings(
      Path directory,
      SegmentedLog.Limits limits,
      Duration unforcedFlushInterval,
      boolean compression,
      String writerDispatcher,
      String readerDispatcher) {
    private static final long MIN_SEGMENT = 4 * 1024;

    static Settings from(Config config) {
      long segmentBytes = config.getBytes("segment-bytes");
      if (segmentBytes < MIN_SEGMENT) {
        throw new ConfigException.BadValue(
            config.origin(), "segment-bytes", "is less than " + MIN_SEGMENT);
      }
      return new Settings(
          Path.of(config.getString("directory")),
          new SegmentedLog.Limits(segmentBytes, config.getBytes("unforced-flush-bytes")),
          Durations.read(config, "unforced-flush-interval"),
          config.getBoolean("compression"),
          config.getString("writer-dispatcher"),
          config.getString("reader-dispatcher"));
    }
  }

  private final EventsCodec codec;
  private final ActorRef writer;
  private final ActorRef reader;
  private boolean mayWarn = context().system().settings().HasCluster();
  private WriteGroup gathered = new WriteGroup(context().dispatcher());

  /** The constructor that Pekko calls, with the configuration section of this plugin. */
  public EmbeddedJournal(Config config) {
    Settings settings = Settings.from(config);
    codec = new EventsCodec((ExtendedActorSystem) context().system());
    writer = context().actorOf(JournalWriter.props(settings), "writer");
    reader = context().actorOf(JournalReader.props(writer, settings), "reader");
  }

  /** Asks the journal and its logs to give up the segments up to that file. Repeat it. */
  public static void erase(ActorSystem<?> system, String plugin, String last) {
    ActorRef journal = Persistence.get(system).journalFor(plugin, system.settings().config());
    journal.tell(new JournalRequest.Erase(SegmentName.number(last)), ActorRef.noSender());
  }

  /** Whether the plugin with that ID is this one. */
  public static boolean isAt(String plugin, Config config) {
    String path = plugin + ".class";
    return config.hasPath(path) && config.getString(path).equals(EmbeddedJournal.class.getName());
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
      Iterable<AtomicWrite> messages) {
    List<EventsCodec.Encoded> encoded = new ArrayList<>();
    List<Optional<Exception>> rejections = new ArrayList<>();
    boolean mayWait = true;
    for (AtomicWrite message : messages) {
      warnIfOfApplication(message);
      try {
        encoded.add(codec.encode(message));
        rejections.add(Optional.empty());
        mayWait &= isUnforced(message);
      } catch (Exception e) {
        rejections.add(Optional.of(e));
      }
    }
    Promise<Iterable<Optional<Exception>>> promise = Promise.apply();
    if (encoded.isEmpty()) {
      promise.trySuccess(rejections);
    } else {
      Answer<Done> answer = Answer.of(_ -> promise.trySuccess(rejections), promise::tryFailure);
      group(mayWait).add(encoded, mayWait, answer);
    }
    return promise.future();
  }

  /**
   * Waits until all writers that are ready to run have written, so that the journal's writer wakes
   * once and syncs the file once for all of them. This adds no delay of its own.
   */
  private WriteGroup group(boolean mayWait) {
    if (!gathered.takes(mayWait)) {
      submitGathered();
    }
    if (gathered.writes().isEmpty()) {
      ActorRef self = self();
      context().dispatcher().execute(() -> self.tell(Signal.SUBMIT, self));
    }
    return gathered;
  }

  private void submitGathered() {
    if (!gathered.writes().isEmpty()) {
      writer.tell(gathered, self());
      gathered = new WriteGroup(context().dispatcher());
    }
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
        .match(JournalRequest.Erase.class, this::submit)
        .match(Read.class, read -> read(read, sender()))
        .build()
        .onMessage();
  }

  private void read(Read read, ActorRef to) {
    Consumer<Object> reply = message -> to.tell(message, ActorRef.noSender());
    replay(read, Long.MAX_VALUE, reply::accept, Answer.of(reply::accept, reply::accept));
  }

  private static boolean isUnforced(AtomicWrite message) {
    for (PersistentRepr event : CollectionConverters.asJava(message.payload())) {
      Object payload =
          event.payload() instanceof Tagged tagged ? tagged.payload() : event.payload();
      if (!(payload instanceof Unforced)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    Promise<Void> promise = Promise.apply();
    Answer<Done> answer = Answer.of(_ -> promise.trySuccess(null), promise::tryFailure);
    submit(new JournalRequest.Delete(persistenceId, toSequenceNr, answer));
    return promise.future();
  }

  private void warnIfOfApplication(AtomicWrite write) {
    if (mayWarn
        && !write.payload().head().payload().getClass().getName().startsWith("dev.memdi.")) {
      mayWarn = false;
      LoggerFactory.getLogger(EmbeddedJournal.class)
          .warn(
              "{} stores its events in memdi-journal, which is only on this node. An entity that"
                  + " moves to another node loses them: use memdi-cluster-journal",
              write.persistenceId());
    }
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    Promise<Long> promise = Promise.apply();
    Answer<Long> answer = Answer.of(promise::trySuccess, promise::tryFailure);
    submit(new JournalRequest.Highest(persistenceId, answer));
    return promise.future();
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replayCallback) {
    Promise<Void> promise = Promise.apply();
    Answer<Done> answer = Answer.of(_ -> promise.trySuccess(null), promise::tryFailure);
    replay(new Read(persistenceId, fromSequenceNr, toSequenceNr), max, replayCallback, answer);
    return promise.future();
  }

  private void replay(Read read, long max, Consumer<PersistentRepr> events, Answer<Done> answer) {
    Answer<ReplayPlan> planned =
        Answer.of(
            plan -> reader.tell(new JournalReader.Replay(plan, max, events, answer), self()),
            answer::fail);
    submit(new JournalRequest.Plan(read.id(), read.from(), read.to(), planned));
  }
}
