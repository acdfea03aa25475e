package dev.memdi.routing;

import dev.memdi.api.Answers;
import dev.memdi.api.Assurance;
import dev.memdi.api.Changes;
import dev.memdi.api.Copies;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.cluster.actor.Actor;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.memory.Reservation;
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
import org.jspecify.annotations.Nullable;

/** Reads a key from several replicas at once, until enough have answered or time is up. */
public final class ReplicaReads extends Actor<ReplicaReads.Command> {
  /** The answer for a retired shard, whose voters no longer hold the key. */
  public static final Copies NO_VOTERS = new Copies(0, List.of());

  sealed interface Command {}

  private record Read(Copies.Copy copy) implements Command {}

  private record Granted() implements Command {}

  private record TimeUp() implements Command {}

  private record Retired() implements Command {}

  /** For the child that reads from one replica. */
  private sealed interface Reply {}

  private record IsAt(Changes present) implements Reply {}

  private record Has(Answers answers) implements Reply {}

  private final ShardSession.ReadReplicas question;
  private final ReplicaRefs refs;
  private final List<Peer> voters;
  private final ClientMemory memory;
  private final List<Copies.Copy> copies = new ArrayList<>();
  private @Nullable Reservation space; // for the copies of a large value
  private boolean hasDropped;

  private ReplicaReads(
      ActorContext<Command> context,
      ShardSession.ReadReplicas question,
      ReplicaRefs refs,
      List<Peer> peers,
      ClientMemory memory) {
    super(context);
    this.question = question;
    this.refs = refs;
    this.voters =
        peers.stream().filter(peer -> question.voters().contains(peer.id().name())).toList();
    this.memory = memory;
  }

  /** Asks those of {@code peers} that are voters. */
  static Behavior<Command> create(
      ShardSession.ReadReplicas question, ReplicaRefs refs, List<Peer> peers, ClientMemory memory) {
    return TimedActor.setup((context, timers) -> {
      timers.startSingleTimer(new TimeUp(), question.timeout());
      return new ReplicaReads(context, question, refs, peers, memory).ask();
    });
  }

  private Behavior<Command> ask() {
    voters.forEach(peer -> context.spawnAnonymous(readOne(peer)));
    return this;
  }

  @Override
  protected Behavior<Command> on(Command command) {
    return switch (command) {
      case Read(Copies.Copy copy) -> add(copy);
      case Granted() -> hasDropped ? ask() : this;
      case TimeUp() -> end(new Copies(question.voters().size(), copies));
      case Retired() -> end(NO_VOTERS);
    };
  }

  private Behavior<Command> add(Copies.Copy copy) {
    if (!isPaid(copy)) {
      hasDropped = true;
      return this;
    }
    copies.removeIf(other -> other.node().equals(copy.node())); // asked twice
    copies.add(copy);
    return copies.size() < question.needed()
        ? this
        : end(new Copies(question.voters().size(), copies));
  }

  /** A large copy needs a reservation for all. If that must wait, they are read again. */
  private boolean isPaid(Copies.Copy copy) {
    long bytes = copy.found().map(SizeEstimate::of).orElse(0L);
    if (bytes <= ClientMemory.SMALL) {
      return true;
    }
    if (space == null) {
      space = memory.reserve(bytes * voters.size(), _ -> tellSelf(new Granted()));
    }
    return space.bytes() > 0;
  }

  private Behavior<Command> end(Copies answer) {
    question.whenDone().accept(answer);
    return Behaviors.stopped();
  }

  @Override
  protected void onStop() {
    if (space != null) {
      memory.release(space);
    }
  }

  /**
   * Reads the key from one replica, whether it leads or not. It asks for the replica's revision
   * first, which dates the absence of a key. A replica without data causes no reply.
   */
  private Behavior<Reply> readOne(Peer peer) {
    return Behaviors.setup(child -> {
      ActorRef<Changes> present = child.messageAdapter(Changes.class, IsAt::new);
      refs.replica(peer).tell(new ShardReplica.ReadChanges(question.key().bytes(), 0, present));
      return Behaviors.receive(Reply.class)
          .onMessage(IsAt.class, at -> at(child, peer, at.present()))
          .build();
    });
  }

  private Behavior<Reply> at(ActorContext<Reply> child, Peer peer, Changes present) {
    if (present.next() == 0) {
      return Behaviors.stopped();
    }
    NumberedRead read = new NumberedRead(1, new Operation.Get(question.key()));
    ActorRef<Answers> answers = child.messageAdapter(Answers.class, Has::new);
    refs.replicator(peer).tell(new Replicator.ReadLocal(List.of(read), answers));
    return Behaviors.receive(Reply.class)
        .onMessage(
            Has.class,
            has -> !has.answers().answers().isEmpty(), // a report of progress is no answer
            has -> {
              Outcome outcome = has.answers().answers().getFirst().outcome();
              Optional<Result.Found> found =
                  outcome instanceof Outcome.Done(Result.Found there, Assurance _)
                      ? Optional.of(there)
                      : Optional.empty();
              if (Retirement.successorIn(outcome).isPresent()) {
                tellSelf(new Retired());
              } else if (outcome instanceof Outcome.Done || isCollection(outcome)) {
                tellSelf(new Read(new Copies.Copy(peer.id().name(), present.next() - 1, found)));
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
