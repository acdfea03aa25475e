package dev.memdi.routing.partition;

import dev.memdi.api.Copies;
import dev.memdi.api.Refusal;
import dev.memdi.leaderless.Drop;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.data.PartitionCopy;
import dev.memdi.leaderless.data.PartitionHistory;
import dev.memdi.routing.ReplicaReads;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.ShardSession;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Passes requests on to a partition of a keyspace without leaders, so that routers can treat it
 * like a shard. It refuses what needs a leader.
 */
public final class PartitionSession {
  /** How long whoever waits for changes waits before it asks again. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private PartitionSession() {}

  /**
   * @param history of the partition
   */
  public static Behavior<ShardSession.Command> create(
      ActorRef<Partition.Command> partition, PartitionHistory history) {
    AtomicInteger copies = new AtomicInteger();
    return Behaviors.setup(context ->
        Behaviors.receiveMessage(command -> {
          if (command instanceof ShardSession.Dropped(String keyspace)) {
            partition.tell(new Drop());
            return ShardSession.refusing(0, Refusal.Invalid.noKeyspace(keyspace));
          }
          on(command, partition, history, copies, context);
          return Behaviors.same();
        }));
  }

  private static void on(
      ShardSession.Command command,
      ActorRef<Partition.Command> partition,
      PartitionHistory history,
      AtomicInteger copies,
      ActorContext<ShardSession.Command> context) {
    switch (command) {
      case ShardSession.Submit submit ->
          partition.tell(new Partition.Submit(submit.request(), submit.whenDone()));
      case ShardSession.Poll poll -> {
        PartitionHistory.Question question =
            new PartitionHistory.Question(poll.prefix(), poll.from(), poll.whenDone());
        if (!history.ask(question)) {
          context
              .getSystem()
              .scheduler()
              .scheduleOnce(
                  PATIENCE, () -> history.dismiss(question), context.getExecutionContext());
        }
      }
      case ShardSession.OpenCopy(Consumer<ShardCopy.Opening> whenDone) ->
          partition.tell(
              new Partition.OpenCopy(copy ->
                  whenDone.accept(opening(copy, context.getSelf(), copies, context.getSystem()))));
      case ShardSession.AskCopies(ReplicaReads.Question question) ->
          question.whenDone().accept(new Copies(question.voters().size(), List.of()));
      default -> {} // about shards
    }
  }

  /**
   * @param copies the number of those that are open
   */
  private static ShardCopy.Opening opening(
      Optional<PartitionCopy> copy,
      ActorRef<ShardSession.Command> session,
      AtomicInteger copies,
      ActorSystem<?> system) {
    if (copy.isEmpty()) {
      return new ShardCopy.Opening.Opened(
          new ScannedCopy(
              (request, whenDone) -> session.tell(new ShardSession.Submit(request, whenDone))));
    }
    if (copies.incrementAndGet() > LocalCopy.MOST) {
      copies.decrementAndGet();
      return new ShardCopy.Opening.Refused(new Refusal.Busy("the list of open copies"));
    }
    return new ShardCopy.Opening.Opened(new LocalCopy(copy.get(), system, copies::decrementAndGet));
  }
}
