package dev.memdi.routing;

import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Changes;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.core.log.Peer;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Reads a key from one replica, whoever leads the shard. First it asks how far the replica is: if
 * the replica then lacks the key, that tells since when. Says nothing if the replica has no data.
 */
final class ReplicaRead {
  private sealed interface Command {}

  private record IsAt(Changes present) implements Command {}

  private record Has(Answers answers) implements Command {}

  private ReplicaRead() {}

  static Behavior<Void> create(
      ReplicaRefs refs, Peer peer, Key key, ActorRef<Copies.Copy> replyTo) {
    return Behaviors.<Command>setup(
            context -> {
              ActorRef<Changes> present = context.messageAdapter(Changes.class, IsAt::new);
              refs.replica(peer).tell(new ShardReplica.ReadChanges(key.bytes(), 0, present));
              return Behaviors.receive(Command.class)
                  .onMessage(IsAt.class, at -> at(context, refs, peer, key, at.present(), replyTo))
                  .build();
            })
        .unsafeCast();
  }

  private static Behavior<Command> at(
      ActorContext<Command> context,
      ReplicaRefs refs,
      Peer peer,
      Key key,
      Changes present,
      ActorRef<Copies.Copy> replyTo) {
    if (present.next() == 0) {
      return Behaviors.stopped();
    }
    NumberedRead read = new NumberedRead(1, new Operation.Get(key));
    ActorRef<Answers> answers = context.messageAdapter(Answers.class, Has::new);
    refs.replicator(peer).tell(new Replicator.ReadLocal(List.of(read), answers));
    return Behaviors.receive(Command.class)
        .onMessage(
            Has.class,
            has -> {
              Outcome outcome = has.answers().answers().getFirst().outcome();
              Optional<Result.Found> found =
                  outcome instanceof Outcome.Done(Result.Found there, Assurance _)
                      ? Optional.of(there)
                      : Optional.empty();
              if (outcome instanceof Outcome.Done || isCollection(outcome)) {
                replyTo.tell(new Copies.Copy(peer.id().name(), present.next() - 1, found));
              }
              return Behaviors.stopped();
            })
        .build();
  }

  /** A key with a collection has no value, and counts as one that does not exist. */
  private static boolean isCollection(Outcome outcome) {
    return outcome instanceof Outcome.Refused(Refusal.Invalid invalid) && invalid.isWrongType();
  }
}
