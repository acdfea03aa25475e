package dev.memdi.durable.journal;

import dev.memdi.durable.disk.RecoveryProgress;
import dev.memdi.durable.disk.RecoveryProgress.Phase;
import java.io.IOException;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.PersistentRepr;

/**
 * Replays events. All replays together read the journal in its order, so the one that is furthest
 * behind goes first.
 */
final class JournalReader extends AbstractActor {
  private static final int RECORDS = 100;
  private static final int BYTES = 1 << 20;

  /** Starts a replay. */
  record Replay(ReplayPlan plan, long max, Consumer<PersistentRepr> events, Answer<Done> answer) {}

  /** Queued behind the replays that have arrived. */
  private enum Signal {
    ADVANCE
  }

  private static final class Running {
    final Replay replay;
    final ReplayCursor cursor;
    final RecoveryProgress progress;
    long left;

    Running(Replay replay, ReplayCursor.SharedWindow window, RecoveryProgress progress) {
      this.replay = replay;
      this.progress = progress;
      this.cursor = new ReplayCursor(replay.plan, window);
      this.left = replay.max;
    }
  }

  private final ActorRef writer;
  private final EventsCodec codec = new EventsCodec((ExtendedActorSystem) getContext().getSystem());
  private final ReplayCursor.SharedWindow window = new ReplayCursor.SharedWindow();
  private final PriorityQueue<Running> replays =
      new PriorityQueue<>(Comparator.comparing(running -> running.cursor, ReplayCursor.BY_PLACE));

  JournalReader(ActorRef writer) {
    this.writer = writer;
  }

  static Props props(ActorRef writer, EmbeddedJournal.Settings settings) {
    return Props.create(JournalReader.class, () -> new JournalReader(writer))
        .withDispatcher(settings.readerDispatcher());
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Replay.class, this::begin)
        .matchEquals(Signal.ADVANCE, _ -> advance())
        .build();
  }

  private void begin(Replay replay) {
    boolean idle = replays.isEmpty();
    Running running =
        new Running(
            replay, window, RecoveryProgress.of(replay.plan.id(), getContext().getSystem()));
    guarded(running, () -> queue(running));
    if (idle) {
      advanceLater();
    }
  }

  private void advanceLater() {
    if (replays.isEmpty()) {
      window.clear();
    } else {
      getSelf().tell(Signal.ADVANCE, getSelf());
    }
  }

  private void advance() {
    long[] bytes = new long[1];
    for (int i = 0; i < RECORDS && bytes[0] < BYTES && !replays.isEmpty(); i++) {
      Running running = replays.remove();
      guarded(
          running,
          () -> {
            bytes[0] += deliver(running);
            queue(running);
          });
    }
    advanceLater();
  }

  private void guarded(Running running, SegmentFiles.Step step) {
    try {
      step.go();
    } catch (IOException | RuntimeException e) {
      end(running);
      running.replay.answer.fail(e);
    }
  }

  /** Queues the replay for its next turn, or ends it. */
  private void queue(Running running) throws IOException {
    if (running.left > 0 && running.cursor.hasNext()) {
      replays.add(running);
    } else {
      end(running);
      running.replay.answer.succeed(Done.done());
    }
  }

  private void end(Running running) {
    writer.tell(new JournalRequest.Release(running.replay.plan), getSelf());
  }

  /** Delivers the events of the next record, and returns its size. */
  private int deliver(Running running) throws IOException {
    ReplayCursor.Found found = running.cursor.next();
    if (found == null) {
      return 0;
    }
    ReplayPlan plan = running.replay.plan;
    running.progress.at(
        Phase.READING, found.head().last() - plan.after(), plan.to() - plan.after());
    for (PersistentRepr event : codec.decode(plan.id(), found.body().array())) {
      boolean wanted = event.sequenceNr() > plan.after() && event.sequenceNr() <= plan.to();
      if (wanted && running.left > 0) {
        running.left--;
        running.replay.events.accept(event);
      }
    }
    return found.body().length();
  }
}
