package dev.memdi.routing;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Refusal;
import dev.memdi.api.Revision;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.core.log.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Asks all nodes to let a shard's log skip to a revision, until a replica has applied that far.
 * Only the leader acts, and a repeated request changes nothing.
 */
final class RevisionRaise {
  private static final Duration AGAIN = Duration.ofMillis(100);

  private sealed interface Command {}

  private record Ask() implements Command {}

  private record IsAt(Changes present) implements Command {}

  private record TimeUp() implements Command {}

  /** See {@link Router#raise}. */
  record Order(Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone) {}

  private RevisionRaise() {}

  static Behavior<Void> create(Order order, ReplicaRefs refs, List<Peer> nodes) {
    long floor = order.floor().index();
    Refusal late = new Refusal.Unavailable("no leader has raised the revisions of a shard in time");
    return Behaviors.<Command>withTimers(timers ->
            Behaviors.setup(context -> {
              ActorRef<Changes> present = context.messageAdapter(Changes.class, IsAt::new);
              timers.startTimerWithFixedDelay(Ask.class, new Ask(), Duration.ZERO, AGAIN);
              timers.startSingleTimer(new TimeUp(), order.timeout());
              return Behaviors.receiveMessage(command ->
                  switch (command) {
                    case Ask _ -> {
                      for (Peer node : nodes) {
                        refs.replicator(node).tell(new Replicator.SkipTo(floor));
                        refs.replica(node)
                            .tell(new ShardReplica.ReadChanges(Bytes.EMPTY, 0, present));
                      }
                      yield Behaviors.same();
                    }
                    case IsAt at ->
                        at.present().next() > floor
                            ? end(order, Optional.empty())
                            : Behaviors.same();
                    case TimeUp _ -> end(order, Optional.of(late));
                  });
            }))
        .unsafeCast();
  }

  private static Behavior<Command> end(Order order, Optional<Refusal> refusal) {
    order.whenDone().accept(refusal);
    return Behaviors.stopped();
  }
}
