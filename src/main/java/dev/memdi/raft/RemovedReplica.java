package dev.memdi.raft;

import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Waits until the actors of a replica have stopped that was removed from its shard and has no log.
 * Their memory is free then, and the node has a blank replica again.
 */
final class RemovedReplica extends AbstractBehavior<ShardReplica.Command> {
  private static final Duration NOT_YET = Duration.ofMillis(20);

  private final ReplicaContext replica;

  private RemovedReplica(ReplicaContext replica) {
    super(replica.actor);
    this.replica = replica;
  }

  static Behavior<ShardReplica.Command> begin(ReplicaContext replica) {
    replica.stopActors(child -> false);
    RemovedReplica removed = new RemovedReplica(replica);
    removed.check();
    return removed;
  }

  private void check() {
    replica.timers.startSingleTimer(
        ShardReplica.TryAgain.class, new ShardReplica.TryAgain(), NOT_YET);
  }

  @Override
  public Receive<ShardReplica.Command> createReceive() {
    return newReceiveBuilder().onAnyMessage(this::on).build();
  }

  private Behavior<ShardReplica.Command> on(ShardReplica.Command command) {
    if (command instanceof ShardReplica.AtAnyTime asked) {
      return replica.holdsNothing(asked);
    }
    if (command instanceof ShardReplica.TryAgain) {
      if (replica.left() == 0) {
        return new BlankReplica(replica, Optional.empty(), true);
      }
      check();
    }
    return this;
  }
}
