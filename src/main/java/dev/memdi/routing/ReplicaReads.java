package dev.memdi.routing;

import dev.memdi.api.Copies;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.core.log.Peer;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Reads a key from several replicas at once, until enough have answered or time is up. */
final class ReplicaReads {
  private sealed interface Command {}

  private record Read(Copies.Copy copy) implements Command {}

  private record TimeUp() implements Command {}

  private ReplicaReads() {}

  /** Asks those of {@code peers} that are voters. */
  static Behavior<Void> create(
      ShardSession.ReadReplicas question, ReplicaRefs refs, List<Peer> peers) {
    return Behaviors.<Command>withTimers(timers ->
            Behaviors.setup(context -> {
              ActorRef<Copies.Copy> answers = context.messageAdapter(Copies.Copy.class, Read::new);
              for (Peer peer : peers) {
                if (question.voters().contains(peer.id().name())) {
                  context.spawnAnonymous(ReplicaRead.create(refs, peer, question.key(), answers));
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
        .build();
  }

  private static Behavior<Command> end(
      ShardSession.ReadReplicas question, List<Copies.Copy> copies) {
    question.whenDone().accept(new Copies(question.voters().size(), copies));
    return Behaviors.stopped();
  }
}
