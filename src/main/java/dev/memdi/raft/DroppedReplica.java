package dev.memdi.raft;

import static dev.memdi.raft.ReplicaContext.PAUSE;
import static dev.memdi.raft.ReplicaContext.POLL_INTERVAL;

import dev.memdi.cluster.actor.Actor;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The end of a replica whose keyspace was dropped. It stops the replica's actors, deletes the log
 * and the stores, and stops itself when nothing is left.
 */
final class DroppedReplica extends Actor<ShardReplica.Command> {
  private final ReplicaContext replica;
  private final LogDiscard removal;
  private boolean removing;

  private DroppedReplica(ReplicaContext replica) {
    super(replica.actor);
    this.replica = replica;
    this.removal = new LogDiscard(replica);
  }

  static Behavior<ShardReplica.Command> begin(ReplicaContext replica) {
    replica.timers.cancelAll();
    replica.stopActors(child -> false);
    replica.tryAgainIn(Duration.ZERO);
    return new DroppedReplica(replica);
  }

  @Override
  protected Behavior<ShardReplica.Command> on(ShardReplica.Command command) {
    switch (command) {
      case ShardReplica.TryAgain again when replica.left() > 0 -> replica.tryAgainIn(POLL_INTERVAL);
      case ShardReplica.TryAgain again when replica.environment.log().isEmpty() -> {
        return Behaviors.stopped();
      }
      case ShardReplica.TryAgain again when !removing -> {
        removing = true;
        removal.begin(false);
      }
      case ShardReplica.Discarded givenUp when removing -> {
        removing = false;
        if (givenUp.told().failure().isPresent()) {
          removal.over(givenUp.told());
          replica.tryAgainIn(PAUSE);
        } else if (replica.findQuarantined().isPresent()) {
          replica.deleteQuarantined();
        } else {
          return deleteStores();
        }
      }
      case ShardReplica.Disposed disposed -> {
        replica.disposed(disposed.told());
        if (disposed.told().failure().isEmpty()) {
          return deleteStores();
        }
        replica.tryAgainIn(PAUSE);
      }
      case ShardReplica.Drop again -> {}
      case ShardReplica.AtAnyTime asked -> {
        return replica.holdsNothing(asked);
      }
      default -> {}
    }
    return this;
  }

  /** Comes last: a log whose store is missing would count as damaged. */
  private Behavior<ShardReplica.Command> deleteStores() {
    if (replica.tryOtherLog()) {
      return this;
    }
    Optional<ActorRef<Runnable>> deleting = replica.deleteAllStores();
    if (deleting.isEmpty()) {
      return Behaviors.stopped();
    }
    replica.actor.watch(deleting.get());
    return Behaviors.receive(ShardReplica.Command.class)
        .onMessageEquals(new ShardReplica.Drop(), Behaviors::same)
        .onMessage(ShardReplica.AtAnyTime.class, replica::holdsNothing)
        .onAnyMessage(_ -> Behaviors.same())
        .onSignal(Terminated.class, _ -> Behaviors.stopped())
        .build();
  }
}
