package dev.memdi.durable.journal;

import dev.memdi.durable.compression.Zstandard;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.JournalDirectory;
import dev.memdi.durable.disk.LogWrites;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;

/** The single writer of a journal: passes all requests in its mailbox to the log at once. */
final class JournalWriter extends AbstractActor {
  /** Queued behind the requests that are in the mailbox already. */
  private enum Signal {
    TURN,
    FORCE_DUE
  }

  /** Continues when a stage is complete. */
  private record Continue(Runnable next) {}

  /**
   * Writes that go to the journal's writer together, and whose answers come back together. So each
   * thread wakes the other once, however many shards have written. The plugin fills the group;
   * after that, only the writer uses it.
   */
  static final class WriteGroup {
    private final Executor plugin;
    private final List<JournalRequest.Write> writes = new ArrayList<>();
    private final Map<Answer<Done>, Runnable> answers = new LinkedHashMap<>();

    /**
     * @param plugin runs the answers
     */
    WriteGroup(Executor plugin) {
      this.plugin = plugin;
    }

    /** A write that needs no fsync must not share its answer with one that does. */
    boolean takes(boolean mayWait) {
      return writes.isEmpty() || writes.getFirst().mayWait() == mayWait;
    }

    void add(List<EventsCodec.Encoded> events, boolean mayWait, Answer<Done> answer) {
      Answer<Done> together =
          Answer.of(
              done -> answered(answer, () -> answer.succeed(done)),
              why -> answered(answer, () -> answer.fail(why)));
      writes.add(new JournalRequest.Write(events, mayWait, together));
    }

    List<JournalRequest.Write> writes() {
      return writes;
    }

    /** The first outcome counts: a turn may still fail after it has confirmed its writes. */
    private void answered(Answer<Done> answer, Runnable outcome) {
      if (answers.putIfAbsent(answer, outcome) == null && answers.size() == writes.size()) {
        plugin.execute(() -> answers.values().forEach(Runnable::run));
      }
    }
  }

  private final EmbeddedJournal.Settings settings;
  private final LoggingAdapter log = Logging.getLogger(getContext().getSystem(), this);
  private final Pace.Load load = Pace.Load.of(getContext().getSystem());
  private final LogWrites writes = LogWrites.of(getContext().getSystem());
  private final LogWrites.Writer timed = writes.writer(); // all that it does up to each fsync
  private @Nullable SegmentedLog segments;
  private @Nullable Cancellable forceDue;
  private boolean turnComes;

  JournalWriter(EmbeddedJournal.Settings settings) {
    this.settings = settings;
  }

  static Props props(EmbeddedJournal.Settings settings) {
    return Props.create(JournalWriter.class, () -> new JournalWriter(settings))
        .withDispatcher(settings.writerDispatcher());
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(WriteGroup.class, group -> group.writes().forEach(this::submit))
        .match(JournalRequest.class, this::submit)
        .match(Continue.class, message -> guarded(message.next))
        .matchEquals(Signal.TURN, _ -> turn())
        .matchEquals(Signal.FORCE_DUE, _ -> forceDue())
        .build();
  }

  private void submit(JournalRequest request) {
    if (request instanceof JournalRequest.Write write) {
      load.journalBytes.addAndGet(write.bytes());
    }
    try {
      segments().submit(request);
      if (request instanceof JournalRequest.Erase(long last)) {
        segments().catalog().erasesTo = last;
        tellShares();
      }
      if (!turnComes) {
        turnComes = true;
        getSelf().tell(Signal.TURN, getSelf());
      }
    } catch (IOException e) {
      log.error("can't open the journal in {}: {}", settings.directory(), e.getMessage());
      request.fail(e);
    }
  }

  private void turn() {
    turnComes = false;
    guarded(() -> {
      if (segments != null) {
        segments.turn();
      }
    });
  }

  private void forceDue() {
    forceDue = null;
    submit(new JournalRequest.Force());
  }

  // After a bug the state of the log is unknown, so the journal does not continue.
  private void guarded(Runnable action) {
    if (segments != null && segments.isOpen()) { // a long recovery is no sign of a bad disk
      timed.begin();
    }
    try {
      action.run();
    } catch (RuntimeException e) {
      log.error(e, "the journal in {} has failed and is closed", settings.directory());
      if (segments != null) {
        segments.abandon(e);
      }
    }
    timed.end(false);
    if (segments != null && segments.hasUnforced() && forceDue == null) {
      forceDue =
          getContext()
              .getSystem()
              .scheduler()
              .scheduleOnce(
                  settings.unforcedFlushInterval(),
                  getSelf(),
                  Signal.FORCE_DUE,
                  getContext().getDispatcher(),
                  getSelf());
    }
  }

  private SegmentedLog segments() throws IOException {
    SegmentedLog known = segments;
    if (known == null) {
      ExtendedActorSystem system = (ExtendedActorSystem) getContext().getSystem();
      Disk disk = JournalDirectory.open(system, settings.directory());
      var salts = new SplittableRandom(system.uid());
      known =
          new SegmentedLog(
              disk,
              settings.limits(),
              salts::nextLong,
              this::after,
              log::warning,
              writes::wrote,
              packer(disk).andThen(_ -> tellShares()));
      segments = known;
    }
    return known;
  }

  private void tellShares() {
    if (segments != null) {
      RetainedSegments.tell(segments.catalog().shares(), getContext().getSystem());
    }
  }

  private Consumer<Segment> packer(Disk disk) {
    ActorRef self = getSelf();
    if (!settings.compression() || !Zstandard.isThere()) {
      return segment -> self.tell(new JournalRequest.Swap(segment, null), self);
    }
    ActorRef packer = getContext().actorOf(JournalPacker.props(disk, self, settings), "packer");
    return segment -> packer.tell(new JournalPacker.Pack(segment, segment.source()), self);
  }

  private void after(CompletionStage<Void> stage, Consumer<@Nullable Throwable> next) {
    CompletableFuture<Void> future = stage.toCompletableFuture();
    if (future.isDone()) {
      if (timed.end(!future.isCompletedExceptionally())) {
        timed.begin();
      }
      next.accept(future.isCompletedExceptionally() ? future.exceptionNow() : null);
    } else {
      var self = getSelf();
      var _ =
          future.whenComplete(
              (_, failure) -> self.tell(new Continue(() -> next.accept(failure)), self));
    }
  }

  @Override
  public void postStop() {
    if (forceDue != null) {
      forceDue.cancel();
    }
    if (segments != null) {
      segments.close();
    }
  }
}
