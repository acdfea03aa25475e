package dev.memdi.routing;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Refusal;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.core.log.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Asks all nodes to let a shard's log skip to a revision, until a replica has applied that far.
 * Only the leader acts, and the request is idempotent.
 */
final class RevisionRaise {
  private static final Duration AGAIN = Duration.ofMillis(100);

  private sealed interface Command {}

  private record Ask() implements Command {}

  private record IsAt(Changes present) implements Command {}

  private record TimeUp() implements Command {}

  private RevisionRaise() {}

  static Behavior<?> create(ShardSession.Raise raise, ReplicaRefs refs, List<Peer> nodes) {
    long floor = raise.floor().index();
    Refusal late = new Refusal.Unavailable("no leader has raised the revisions of a shard in time");
    return TimedActor.<Command>setup((context, timers) -> {
      ActorRef<Changes> present = context.messageAdapter(Changes.class, IsAt::new);
      timers.startTimerWithFixedDelay(Ask.class, new Ask(), Duration.ZERO, AGAIN);
      timers.startSingleTimer(new TimeUp(), raise.timeout());
      return Behaviors.receiveMessage(command ->
          switch (command) {
            case Ask _ -> {
              for (Peer node : nodes) {
                refs.replicator(node).tell(new Replicator.SkipTo(floor));
                refs.replica(node).tell(new ShardReplica.ReadChanges(Bytes.EMPTY, 0, present));
              }
              yield Behaviors.same();
            }
            case IsAt at ->
                at.present().next() > floor ? end(raise, Optional.empty()) : Behaviors.same();
            case TimeUp _ -> end(raise, Optional.of(late));
          });
    });
  }

  private static Behavior<Command> end(ShardSession.Raise raise, Optional<Refusal> refusal) {
    raise.whenDone().accept(refusal);
    return Behaviors.stopped();
  }
}
