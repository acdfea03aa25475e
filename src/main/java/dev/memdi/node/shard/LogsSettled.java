package dev.memdi.node.shard;

import dev.memdi.raft.ShardReplica;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Asks all replicas to settle their logs, and waits until each has done so or has stopped. */
public final class LogsSettled {
  private final Map<Integer, ActorRef<ShardReplica.Command>> left;
  private final Runnable whenDone;

  private LogsSettled(Map<Integer, ActorRef<ShardReplica.Command>> replicas, Runnable whenDone) {
    this.left = new TreeMap<>(replicas);
    this.whenDone = whenDone;
  }

  /**
   * @param replicas by the numbers of their shards
   */
  public static Behavior<ShardReplica.Settled> create(
      Map<Integer, ActorRef<ShardReplica.Command>> replicas, Runnable whenDone) {
    return Behaviors.setup(context -> {
      LogsSettled settled = new LogsSettled(replicas, whenDone);
      for (ActorRef<ShardReplica.Command> replica : replicas.values()) {
        context.watch(replica);
        replica.tell(new ShardReplica.Settle(context.getSelf()));
      }
      return Behaviors.receive(ShardReplica.Settled.class)
          .onMessage(
              ShardReplica.Settled.class,
              message -> {
                settled.left.remove(message.shard());
                return settled.next();
              })
          .onSignal(
              Terminated.class,
              ended -> {
                settled.left.values().remove(ended.getRef().<ShardReplica.Command>unsafeUpcast());
                return settled.next();
              })
          .build();
    });
  }

  private Behavior<ShardReplica.Settled> next() {
    if (!left.isEmpty()) {
      return Behaviors.same();
    }
    whenDone.run();
    return Behaviors.stopped();
  }
}
