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
import dev.memdi.api.resharding.Retirement;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.core.log.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Reads a key from several replicas at once, until enough have answered or time is up. */
final class ReplicaReads {
  /** The answer for a retired shard, whose voters no longer hold the key. */
  static final Copies NO_VOTERS = new Copies(0, List.of());

  private sealed interface Command {}

  private record Read(Copies.Copy copy) implements Command {}

  private record TimeUp() implements Command {}

  private record Retired() implements Command {}

  /** For the child that reads from one replica. */
  private sealed interface Reply {}

  private record IsAt(Changes present) implements Reply {}

  private record Has(Answers answers) implements Reply {}

  private ReplicaReads() {}

  /** Asks those of {@code peers} that are voters. */
  static Behavior<Void> create(
      ShardSession.ReadReplicas question, ReplicaRefs refs, List<Peer> peers) {
    return Behaviors.<Command>withTimers(timers ->
            Behaviors.setup(context -> {
              for (Peer peer : peers) {
                if (question.voters().contains(peer.id().name())) {
                  context.spawnAnonymous(readOne(refs, peer, question.key(), context.getSelf()));
                }
              }
              timers.startSingleTimer(new TimeUp(), question.timeout());
              return collect(question, new ArrayList<>());
            }))
        .unsafeCast();
  }

  private static Behavior<Command> collect(
      ShardSession.ReadReplicas question, List<Copies.Copy> copies) {
    return Behaviors.receive(Command.class)
        .onMessage(
            Read.class,
            read -> {
              copies.removeIf(other -> other.node().equals(read.copy().node())); // asked twice
              copies.add(read.copy());
              return copies.size() < question.needed() ? Behaviors.same() : end(question, copies);
            })
        .onMessage(TimeUp.class, up -> end(question, copies))
        .onMessage(
            Retired.class,
            _ -> {
              question.whenDone().accept(NO_VOTERS);
              return Behaviors.stopped();
            })
        .build();
  }

  private static Behavior<Command> end(
      ShardSession.ReadReplicas question, List<Copies.Copy> copies) {
    question.whenDone().accept(new Copies(question.voters().size(), copies));
    return Behaviors.stopped();
  }

  /**
   * Reads the key from one replica, whether it leads or not. It asks for the replica's revision
   * first, which dates the absence of a key. A replica without data causes no reply.
   */
  private static Behavior<Void> readOne(
      ReplicaRefs refs, Peer peer, Key key, ActorRef<Command> replyTo) {
    return Behaviors.<Reply>setup(
            context -> {
              ActorRef<Changes> present = context.messageAdapter(Changes.class, IsAt::new);
              refs.replica(peer).tell(new ShardReplica.ReadChanges(key.bytes(), 0, present));
              return Behaviors.receive(Reply.class)
                  .onMessage(IsAt.class, at -> at(context, refs, peer, key, at.present(), replyTo))
                  .build();
            })
        .unsafeCast();
  }

  private static Behavior<Reply> at(
      ActorContext<Reply> context,
      ReplicaRefs refs,
      Peer peer,
      Key key,
      Changes present,
      ActorRef<Command> replyTo) {
    if (present.next() == 0) {
      return Behaviors.stopped();
    }
    NumberedRead read = new NumberedRead(1, new Operation.Get(key));
    ActorRef<Answers> answers = context.messageAdapter(Answers.class, Has::new);
    refs.replicator(peer).tell(new Replicator.ReadLocal(List.of(read), answers));
    return Behaviors.receive(Reply.class)
        .onMessage(
            Has.class,
            has -> {
              Outcome outcome = has.answers().answers().getFirst().outcome();
              Optional<Result.Found> found =
                  outcome instanceof Outcome.Done(Result.Found there, Assurance _)
                      ? Optional.of(there)
                      : Optional.empty();
              if (Retirement.successorIn(outcome).isPresent()) {
                replyTo.tell(new Retired());
              } else if (outcome instanceof Outcome.Done || isCollection(outcome)) {
                replyTo.tell(
                    new Read(new Copies.Copy(peer.id().name(), present.next() - 1, found)));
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
