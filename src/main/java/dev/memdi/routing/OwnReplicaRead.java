package dev.memdi.routing;

import dev.memdi.api.Answers;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.cluster.actor.Actor;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.memory.Reservation;
import dev.memdi.raft.Replicator;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Sends one read to the replica on this node. Unlike a pending request of the session, it is never
 * retried, so it can't reach another node after the replica has moved away.
 */
final class OwnReplicaRead extends Actor<OwnReplicaRead.Command> {
  private static final Outcome LATE =
      new Outcome.Refused(new Refusal.Unavailable("the replica on this node did not answer"));

  sealed interface Command {}

  private record Answered(Answers all) implements Command {}

  private record Granted() implements Command {}

  private record TimeUp() implements Command {}

  private final ShardSession.ReadOwnReplica question;
  private final ActorRef<Replicator.Command> replicator;
  private final ClientMemory memory;
  private @Nullable Reservation space; // for a large answer

  private OwnReplicaRead(
      ActorContext<Command> context,
      ShardSession.ReadOwnReplica question,
      ActorRef<Replicator.Command> replicator,
      ClientMemory memory) {
    super(context);
    this.question = question;
    this.replicator = replicator;
    this.memory = memory;
  }

  static Behavior<Command> create(
      ShardSession.ReadOwnReplica question,
      ActorRef<Replicator.Command> replicator,
      ClientMemory memory) {
    return TimedActor.setup((context, timers) -> {
      timers.startSingleTimer(new TimeUp(), question.timeout());
      return new OwnReplicaRead(context, question, replicator, memory).ask();
    });
  }

  private Behavior<Command> ask() {
    NumberedRead read = new NumberedRead(1, question.read());
    ActorRef<Answers> replyTo = context.messageAdapter(Answers.class, Answered::new);
    replicator.tell(new Replicator.ReadHere(new Replicator.ReadLocal(List.of(read), replyTo)));
    return this;
  }

  @Override
  protected Behavior<Command> on(Command command) {
    return switch (command) {
      case Answered(Answers all) when all.answers().isEmpty() -> this; // only progress
      case Answered(Answers all) -> answered(all.answers().getFirst().outcome());
      case Granted() -> ask();
      case TimeUp() -> answered(LATE);
    };
  }

  /** A large answer needs a reservation. If that must wait, it is read again. */
  private Behavior<Command> answered(Outcome outcome) {
    long bytes = SizeEstimate.of(outcome);
    if (space == null && bytes > ClientMemory.SMALL) {
      space = memory.reserve(bytes, _ -> tellSelf(new Granted()));
      if (space.bytes() == 0) {
        return this;
      }
    }
    question.whenDone().accept(outcome);
    return Behaviors.stopped();
  }

  @Override
  protected void onStop() {
    if (space != null) {
      memory.release(space);
    }
  }
}
