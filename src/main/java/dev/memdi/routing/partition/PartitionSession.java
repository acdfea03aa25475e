package dev.memdi.routing.partition;

import dev.memdi.api.Ack;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Copies;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.SizeEstimate;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.data.PartitionHistory;
import dev.memdi.leaderless.data.PartitionSnapshot;
import dev.memdi.leaderless.log.PartitionLogMessage;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.memory.Reservation;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.ShardSession;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Passes requests to a partition of a leaderless keyspace, so that routers can treat it like a
 * shard.
 */
public final class PartitionSession {
  /** A long poll for changes gets an empty answer after this time. */
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(5);

  private final ActorContext<ShardSession.Command> context;
  private final ActorRef<PartitionCommand> partition;
  private final Optional<PartitionHistory> history;
  private final ClientMemory memory;
  private final WaitingPages waiting;
  private final AtomicInteger openSnapshots = new AtomicInteger();

  private PartitionSession(
      ActorContext<ShardSession.Command> context,
      ActorRef<PartitionCommand> partition,
      Optional<PartitionHistory> history,
      ClientMemory memory) {
    this.context = context;
    this.partition = partition;
    this.history = history;
    this.memory = memory;
    this.waiting = new WaitingPages(memory.account());
  }

  /**
   * @param history empty on a node without data, whose partition asks other nodes for changes
   */
  public static Behavior<ShardSession.Command> create(
      ActorRef<PartitionCommand> partition,
      Optional<PartitionHistory> history,
      ClientMemory memory) {
    return Behaviors.setup(context ->
        Behaviors.receiveMessage(new PartitionSession(context, partition, history, memory)::on));
  }

  private Behavior<ShardSession.Command> on(ShardSession.Command command) {
    switch (command) {
      case ShardSession.Submit(Submission it) ->
          partition.tell(
              new Partition.Submit(it.request(), it.whenDone(), it.pacing() == Pacing.SPLIT));
      case ShardSession.ReadOwnReplica(var read, Duration timeout, var whenDone) ->
          partition.tell(
              new Partition.ReadHere(
                  new Request(read, Ack.ONE, Consistency.ONE, timeout), whenDone));
      case ShardSession.Poll poll -> ask(poll, page -> deliver(poll, page));
      case ShardSession.OpenSnapshot(Consumer<ShardCopy.Opening> whenDone) ->
          partition.tell(new Partition.OpenSnapshot(copy -> whenDone.accept(opening(copy))));
      case ShardSession.ReadReplicas read ->
          read.whenDone().accept(new Copies(read.voters().size(), List.of()));
      case ShardSession.Dropped(String keyspace) -> {
        partition.tell(new Partition.Drop());
        return ShardSession.refusing(0, Refusal.Invalid.noKeyspace(keyspace));
      }
      default -> {} // these concern only Raft shards
    }
    return Behaviors.same();
  }

  /**
   * A large page needs a reservation, like any large answer, since one write wakes all watches at
   * once. A page that can't be kept while it waits is read again, which may give a gap.
   */
  private void deliver(ShardSession.Poll poll, Changes page) {
    long bytes = SizeEstimate.of(page);
    if (bytes <= ClientMemory.SMALL) {
      poll.whenDone().accept(page);
      return;
    }
    CompletableFuture<Reservation> granted = new CompletableFuture<>();
    Reservation space = memory.reserve(bytes, granted::complete);
    Consumer<Changes> send =
        paid -> {
          poll.whenDone().accept(paid);
          memory.releaseAfterHandover(space);
        };
    if (granted.isDone()) {
      send.accept(page);
      return;
    }
    Runnable later =
        waiting.keep(page)
            ? () -> {
              send.accept(page);
              waiting.release(page);
            }
            : () -> {
              ask(poll, send);
              afterTimeout(
                  () -> memory.release(space)); // a partition that was dropped does not answer
            };
    var _ = granted.thenRun(() -> context.getExecutionContext().execute(later));
  }

  /** Runs on any thread. */
  private void ask(ShardSession.Poll poll, Consumer<Changes> whenDone) {
    var question = new PartitionHistory.Question(poll.prefix(), poll.from(), whenDone);
    if (history.isEmpty()) {
      partition.tell(new Partition.Poll(question));
    } else if (!history.get().ask(question)) {
      afterTimeout(() -> history.get().dismiss(question));
    }
  }

  private void afterTimeout(Runnable task) {
    var _ =
        context
            .getSystem()
            .scheduler()
            .scheduleOnce(POLL_TIMEOUT, task, context.getExecutionContext());
  }

  /** Runs on the partition's thread. {@code copy} is empty if this node has no replica. */
  private ShardCopy.Opening opening(Optional<PartitionSnapshot> copy) {
    if (copy.isEmpty()) {
      ActorRef<ShardSession.Command> self = context.getSelf();
      return new ShardCopy.Opening.Opened(
          new ScannedSnapshot((request, whenDone) ->
              self.tell(new ShardSession.Submit(new Submission(request, whenDone)))));
    }
    if (openSnapshots.incrementAndGet() > LocalSnapshot.MAX) {
      openSnapshots.decrementAndGet();
      copy.get().release();
      return new ShardCopy.Opening.Refused(new Refusal.Busy("the list of open snapshots"));
    }
    return new ShardCopy.Opening.Opened(
        new LocalSnapshot(
            copy.get(),
            context.getSystem(),
            openSnapshots::decrementAndGet,
            damage -> partition.tell(new PartitionLogMessage.EngineFailed(damage))));
  }
}
