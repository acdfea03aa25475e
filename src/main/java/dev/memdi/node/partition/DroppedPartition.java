package dev.memdi.node.partition;

import dev.memdi.durable.BlockingWorker;
import dev.memdi.durable.DamagedLog;
import dev.memdi.durable.DurableLog;
import dev.memdi.leaderless.log.PartitionStorage;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.table.layered.ReplicaStores;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Waits for the end of a partition whose keyspace was dropped, and deletes its data. */
final class DroppedPartition {
  private record Ended() {}

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private DroppedPartition() {}

  /** Stops when nothing is left. */
  static Behavior<Object> create(
      ActorRef<PartitionCommand> partition, Optional<PartitionStorage> log) {
    return Behaviors.setup(context -> {
      context.watchWith(partition, new Ended());
      return Behaviors.receiveMessage(
          message -> log.isEmpty() ? Behaviors.stopped() : on(message, log.get(), context));
    });
  }

  private static Behavior<Object> on(
      Object message, PartitionStorage log, ActorContext<Object> context) {
    return switch (message) {
      case Ended _ -> delete(log, context);
      case DurableLog.Discarded deleted ->
          deleted.failure().isPresent()
              ? tryAgain(log, deleted.failure().get(), context)
              : dispose(log, context);
      case DamagedLog.Disposed disposed ->
          disposed.failure().isPresent()
              ? tryAgain(log, disposed.failure().get(), context)
              : deleteStores(log, context);
      default -> Behaviors.unhandled();
    };
  }

  private static Behavior<Object> tryAgain(
      PartitionStorage log, Throwable cause, ActorContext<Object> context) {
    context.getLog().error("{}: can't delete the log: {}", log.name(), DurableLog.reason(cause));
    context.scheduleOnce(PAUSE, context.getSelf(), new Ended());
    return Behaviors.same();
  }

  /** A quarantined log goes with its keyspace. */
  private static Behavior<Object> dispose(PartitionStorage log, ActorContext<Object> context) {
    if (DamagedLog.place(context.getSystem(), log.name(), log.plugins()).isEmpty()) {
      return deleteStores(log, context);
    }
    context.spawnAnonymous(
        DamagedLog.dispose(log.name(), log.plugins(), context.getSelf().narrow()));
    return Behaviors.same();
  }

  /** Comes last: a log whose store is missing would count as damaged. */
  private static Behavior<Object> deleteStores(PartitionStorage log, ActorContext<Object> context) {
    if (log.engine().isEmpty()) {
      return Behaviors.stopped();
    }
    ReplicaStores stores = log.engine().get().stores();
    stores.setQuarantined(false);
    stores.abandon(true);
    context.watch(
        context.spawnAnonymous(
            BlockingWorker.once(stores::deleteUnused), DispatcherSelector.blocking()));
    return Behaviors.receive(Object.class)
        .onSignal(Terminated.class, _ -> Behaviors.stopped())
        .build();
  }

  private static Behavior<Object> delete(PartitionStorage log, ActorContext<Object> context) {
    context.spawnAnonymous(
        DurableLog.delete(log.name(), log.plugins(), context.getSelf().narrow()));
    return Behaviors.same();
  }
}
