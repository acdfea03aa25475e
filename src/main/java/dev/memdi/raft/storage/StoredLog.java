package dev.memdi.raft.storage;

import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.durable.DamagedLog;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.environment.ReplicaEnvironment;
import java.io.IOException;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.BehaviorBuilder;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Reads the log of a shard's replica, and changes nothing. */
public final class StoredLog {
  /** The result of reading the log. */
  public sealed interface Result {}

  public record Found(DurableState state) implements Result {}

  /**
   * The log can't be read at the moment, or it is damaged.
   *
   * @param why for an operator
   */
  public record Unreadable(String why) implements Result {}

  /** The state of a replica whose damaged log is being discarded. */
  private static final DurableState DISCARDED =
      DurableState.BLANK.apply(new DurableChange.Discarded());

  private StoredLog() {}

  /**
   * Reads it once, and stops. That takes as long as the recovery of a replica.
   *
   * @param keyspace the keyspace whose first shard is read
   */
  public static Behavior<Object> read(
      NodeId node, Keyspace keyspace, DurableLog.Plugins plugins, Consumer<Result> reader) {
    return Behaviors.setup(context -> {
      String name = ReplicaEnvironment.logName(node, keyspace, keyspace.first());
      try {
        if (DamagedLog.isBeingDiscarded(context.getSystem(), name, plugins)) {
          reader.accept(new Found(DISCARDED));
          return Behaviors.stopped();
        }
      } catch (IOException e) {
        reader.accept(new Unreadable(DurableLog.reason(e)));
        return Behaviors.stopped();
      }
      ActorRef<DurableLog.Command<LogEvent>> log =
          context.spawn(
              DurableLog.read(
                  name,
                  plugins,
                  DurableFold.INSTANCE,
                  context.getSelf().narrow(),
                  context.getSelf().narrow()),
              "log");
      context.watch(log);
      return reading(context, log, reader);
    });
  }

  private static Behavior<Object> reading(
      ActorContext<Object> context,
      ActorRef<DurableLog.Command<LogEvent>> log,
      Consumer<Result> reader) {
    return BehaviorBuilder.create()
        .onMessage(
            DurableLog.Recovered.class,
            recovered -> {
              context.stop(log);
              return ending(reader, new Found(head(recovered)));
            })
        .onMessage(
            DurableLog.Unreadable.class,
            unreadable -> ending(reader, new Unreadable(DurableLog.reason(unreadable.cause()))))
        .onSignal(
            Terminated.class,
            ended -> {
              reader.accept(new Unreadable(DurableLog.reason(DurableLog.causeOf(ended))));
              return Behaviors.stopped();
            })
        .build();
  }

  /** The rest of the snapshot is not needed. */
  private static DurableState head(DurableLog.Recovered<?> recovered) {
    recovered.chunks().ifPresent(Chunked.Chunks::release);
    return (DurableState) recovered.state();
  }

  /** Passes on the result when the log is free again. */
  private static Behavior<Object> ending(Consumer<Result> reader, Result result) {
    return BehaviorBuilder.create()
        .onAnyMessage(late -> Behaviors.same())
        .onSignal(
            Terminated.class,
            ended -> {
              reader.accept(result);
              return Behaviors.stopped();
            })
        .build();
  }
}
