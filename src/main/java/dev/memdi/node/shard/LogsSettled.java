package dev.memdi.node.shard;

import dev.memdi.raft.ShardReplica;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Asks all replicas to fsync their logs before the node stops, and waits until each has done so or
 * has stopped.
 */
public final class LogsSettled {
  private LogsSettled() {}

  /**
   * @param replicas by the numbers of their shards
   */
  public static Behavior<ShardReplica.Settled> create(
      Map<Integer, ActorRef<ShardReplica.Command>> replicas, Runnable whenDone) {
    Map<Integer, ActorRef<ShardReplica.Command>> left = new TreeMap<>(replicas);
    return Behaviors.setup(context -> {
      for (ActorRef<ShardReplica.Command> replica : replicas.values()) {
        context.watch(replica);
        replica.tell(new ShardReplica.Settle(context.getSelf()));
      }
      return Behaviors.receive(ShardReplica.Settled.class)
          .onAnyMessage(settled -> {
            left.remove(settled.shard());
            return next(left, whenDone);
          })
          .onSignal(
              Terminated.class,
              ended -> {
                left.values().remove(ended.getRef().<ShardReplica.Command>unsafeUpcast());
                return next(left, whenDone);
              })
          .build();
    });
  }

  private static Behavior<ShardReplica.Settled> next(Map<Integer, ?> left, Runnable whenDone) {
    if (!left.isEmpty()) {
      return Behaviors.same();
    }
    whenDone.run();
    return Behaviors.stopped();
  }
}
