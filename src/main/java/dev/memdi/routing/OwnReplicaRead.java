package dev.memdi.routing;

import dev.memdi.api.Answers;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.raft.Replicator;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Sends one read to the replica on this node. Unlike a pending request of the session, it is never
 * retried, so it can't reach another node after the replica has moved away.
 */
final class OwnReplicaRead {
  private static final Outcome LATE =
      new Outcome.Refused(new Refusal.Unavailable("the replica on this node did not answer"));

  private OwnReplicaRead() {}

  static Behavior<Outcome> create(
      ShardSession.ReadOwnReplica question, ActorRef<Replicator.Command> replicator) {
    return Behaviors.withTimers(timers ->
        Behaviors.setup(context -> {
          ActorRef<Answers> replyTo =
              context.messageAdapter(Answers.class, all -> all.answers().getFirst().outcome());
          replicator.tell(
              new Replicator.ReadHere(
                  new Replicator.ReadLocal(
                      List.of(new NumberedRead(1, question.read())), replyTo)));
          timers.startSingleTimer(LATE, question.timeout());
          return Behaviors.receiveMessage(outcome -> {
            question.whenDone().accept(outcome);
            return Behaviors.stopped();
          });
        }));
  }
}
