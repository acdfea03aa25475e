package dev.memdi.routing;

import dev.memdi.api.Changes;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.memory.Reservation;
import dev.memdi.raft.ShardReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Answers one long poll for changes by asking the replicas of a shard in turn, and then stops.
 *
 * <p>A replica without changes may be empty, behind the requested revision, or removed from the
 * shard without knowing it. So only the leader's empty answer is final. The first replica is polled
 * again while the others are asked, so that an unresponsive replica delays nothing.
 *
 * <p>A large page needs a reservation, like any large answer. If it must wait for that, the page is
 * dropped and read again, since one write wakes all watches at once.
 */
final class ChangesQuery extends TimedActor<ChangesQuery.Command> {
  /** Longer than a store holds a long poll while nothing changes. */
  static final Duration REPLICA_TIMEOUT = Duration.ofSeconds(7);

  /** An empty page is sent no earlier than this, since its receiver asks again at once. */
  static final Duration MIN_WAIT = Duration.ofMillis(500);

  sealed interface Command {}

  /** From the replica that was asked last or, if it is late, from an earlier one. */
  private record Arrived(Changes changes) implements Command {}

  private record FirstArrivedAgain(Changes changes) implements Command {}

  private record TimedOut() implements Command {}

  /** The shard was dropped, so its replicas will not answer. */
  record Cancel() implements Command {}

  private record MayEnd() implements Command {}

  private record Granted() implements Command {}

  private final int shard;
  private final ShardSession.Poll question;
  private final List<ActorRef<ShardReplica.Command>> replicas; // in the order of asking
  private final Optional<ActorRef<ShardReplica.Command>> leader;
  private final ActorRef<Changes> answersTo;
  private final ClientMemory memory;
  private @Nullable Reservation space;
  private int asked;
  private long position; // no matching change lies between the requested revision and this one
  private boolean firstIsIdle; // the first replica holds the shard, and has no poll in flight
  private boolean over;
  private boolean awaitsMemory;

  private ChangesQuery(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      int shard,
      ShardSession.Poll question,
      List<ActorRef<ShardReplica.Command>> replicas,
      Optional<ActorRef<ShardReplica.Command>> leader,
      ClientMemory memory) {
    super(context, timers);
    this.memory = memory;
    this.shard = shard;
    this.question = question;
    this.replicas = replicas;
    this.leader = leader;
    this.position = question.from();
    this.answersTo = context.messageAdapter(Changes.class, Arrived::new);
    timers.startSingleTimer(MayEnd.class, new MayEnd(), MIN_WAIT);
  }

  /**
   * Asks {@code replicas} one after the other.
   *
   * @param leader the leader among them, if that is known for sure
   */
  static Behavior<Command> create(
      int shard,
      ShardSession.Poll question,
      List<ActorRef<ShardReplica.Command>> replicas,
      Optional<ActorRef<ShardReplica.Command>> leader,
      ClientMemory memory) {
    return TimedActor.setup((context, timers) ->
        new ChangesQuery(context, timers, shard, question, replicas, leader, memory).askNext());
  }

  @Override
  protected Behavior<Command> on(Command command) {
    if (awaitsMemory && !(command instanceof Granted || command instanceof Cancel)) {
      return this;
    }
    return switch (command) {
      case Granted() -> awaitsMemory ? askAllAgain() : this;
      case Arrived(Changes changes) -> isAnswer(changes) ? found(changes) : notHere(changes);
      case FirstArrivedAgain(Changes changes) -> isAnswer(changes) ? found(changes) : idle(changes);
      case Cancel() -> done(nothing());
      case TimedOut() -> askNext();
      case MayEnd() -> over ? done(nothing()) : this;
    };
  }

  private boolean isAnswer(Changes changes) {
    boolean isPresent = question.from() == 0 && changes.next() > 0;
    boolean ends = Continuation.isLastPage(changes) && question.from() != Continuation.END;
    return isPresent || ends || changes.gap() || !changes.events().isEmpty();
  }

  private Behavior<Command> found(Changes page) {
    long bytes = SizeEstimate.of(page);
    if (space == null && bytes > ClientMemory.SMALL) {
      space = memory.reserve(bytes, _ -> tellSelf(new Granted()));
      awaitsMemory = space.bytes() == 0;
    }
    if (awaitsMemory) {
      timers.cancelAll();
      return this;
    }
    return done(page);
  }

  private Behavior<Command> askAllAgain() {
    awaitsMemory = false;
    over = false;
    firstIsIdle = false;
    asked = 0;
    return askNext();
  }

  @Override
  protected void onStop() {
    if (space != null) {
      memory.releaseAfterHandover(space);
    }
  }

  private Behavior<Command> notHere(Changes changes) {
    position = Math.max(position, changes.next());
    boolean knows = changes.next() > 0 && changes.next() >= question.from();
    if (knows && leader.filter(replicas.get(asked - 1)::equals).isPresent()) {
      return over();
    }
    if (asked == 1) {
      firstIsIdle = changes.next() > 0;
    }
    return askNext();
  }

  private Behavior<Command> idle(Changes changes) {
    position = Math.max(position, changes.next());
    firstIsIdle = changes.next() > 0;
    return this;
  }

  private Behavior<Command> askNext() {
    if (asked == replicas.size()) {
      return over();
    }
    timers.startSingleTimer(TimedOut.class, new TimedOut(), REPLICA_TIMEOUT);
    ask(replicas.get(asked++), answersTo);
    if (firstIsIdle) {
      firstIsIdle = false;
      ask(replicas.getFirst(), again());
    }
    return this;
  }

  private void ask(ActorRef<ShardReplica.Command> replica, ActorRef<Changes> replyTo) {
    replica.tell(
        new ShardReplica.ReadChanges(question.prefix(), position, question.detail(), replyTo));
  }

  /** A separate adapter for the first replica, since an answer does not name its sender. */
  private ActorRef<Changes> again() {
    return context.spawnAnonymous(
        Behaviors.receiveMessage(changes -> {
          tellSelf(new FirstArrivedAgain(changes));
          return Behaviors.stopped();
        }));
  }

  private Behavior<Command> over() {
    over = true;
    return timers.isTimerActive(MayEnd.class) ? this : done(nothing());
  }

  private Changes nothing() {
    return new Changes(shard, question.from(), position, false, List.of());
  }

  /**
   * Completes the poll. The page starts at the client's revision, even if this query has asked the
   * replica for a later one.
   */
  private Behavior<Command> done(Changes changes) {
    long from = changes.gap() ? changes.from() : question.from();
    question
        .whenDone()
        .accept(
            new Changes(changes.shard(), from, changes.next(), changes.gap(), changes.events()));
    return Behaviors.stopped();
  }
}
