package dev.memdi.coordination;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Clock;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.resharding.RetirementHook;
import dev.memdi.api.resharding.RetirementResult;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.command.Scripts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.raft.DirectReads;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.raft.environment.ReplicaListener;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.ShardSession;
import dev.memdi.routing.Submission;
import dev.memdi.store.AnswerBatcher;
import dev.memdi.store.AnswerDelivery;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StoreBounds;
import dev.memdi.store.StoreListener;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.store.transaction.CommitRules;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Runs a shard's {@link TransactionCoordinator} while this node leads the shard. Scripts may take
 * long, so the actor lends the coordinator to a worker thread for such work, and stashes its
 * messages until the worker has finished.
 */
public final class CoordinatorActor extends AbstractBehavior<CoordinatorActor.Command> {
  /** How long the replica on this node may take to publish its table. */
  private static final Duration REPLICA_TIMEOUT = Duration.ofMillis(100);

  public sealed interface Command {}

  /** Requests that reached the leader, with their arrival in shard time and in node time. */
  public record Arrived(Burst burst, long shardTime, long nanos, ActorRef<Answers> replyTo)
      implements Command {}

  /** Whether this node leads the shard from now on. */
  public record Leads(boolean leads) implements Command {}

  /** The shard has taken part in two-phase commit, so a new coordinator must run recovery. */
  public record Used() implements Command {}

  /**
   * Asks the coordinator of shard 0 for one try to retire all shards.
   *
   * @param timeout for the locks and the hook together. Clients wait meanwhile
   * @param whenDone is called at most once, on any thread
   */
  public record Retire(
      ShardGeneration successor,
      Duration timeout,
      RetirementHook hook,
      Consumer<RetirementResult> whenDone)
      implements Command {}

  /** The keyspace was dropped. */
  public record Stop() implements Command {}

  private record Task(Runnable task) implements Command {}

  private record Returned(@Nullable Throwable failure) implements Command {}

  private record Proceed() implements Command {}

  private record CheckLock() implements Command {}

  private record ReportProgress() implements Command {}

  /** The batch that locks this shard has made progress. This coordinator may be waiting for it. */
  private record LockProgressed() implements Command {}

  /** A message of this coordinator waits for a long command in that shard. */
  private record ShardBusy(int shard) implements Command {}

  /** This node's access to one shard of the keyspace. */
  public record ShardAccess(ActorRef<ShardSession.Command> session, DirectReads reads) {}

  /**
   * The dependencies of all coordinators of a keyspace on this node.
   *
   * @param firstShard the number of the keyspace's first shard in the cluster
   * @param threads for work that is too long for an event loop
   * @param coroutineThreads unbounded, since each coordinator uses at most one thread
   */
  public record Setup(
      int firstShard,
      List<ShardAccess> shards,
      ReplicaListener listener,
      CoordinatorLimits limits,
      DataMemory memory,
      Scripts scripts,
      CommitRules rules,
      Clock clock,
      AnswerDelivery delivery,
      Executor threads,
      Executor coroutineThreads) {}

  private final int home;
  private final Setup setup;
  private final TimerScheduler<Command> timers;
  private final MemoryAccount account;
  private final Host host = new Host();
  private @Nullable TransactionCoordinator coordinator;
  private final Queue<Command> stash = new ArrayDeque<>();
  private @Nullable Runnable longWork; // requested by the current message
  private volatile Runnable keepAlive = () -> {};
  private boolean lent; // only the worker thread may use the coordinator
  private final Set<ActorRef<Answers>> edges = new LinkedHashSet<>(); // senders since idle
  private volatile boolean progressed; // since the last report
  private volatile boolean workedLong; // since the last report
  private volatile boolean committed; // since the last report
  private boolean leading; // according to the latest message, even if that is stashed
  private boolean awaitsBusyShard; // since the last report
  private boolean used;
  private boolean proceeding;

  private CoordinatorActor(
      ActorContext<Command> context, TimerScheduler<Command> timers, int home, Setup setup) {
    super(context);
    this.timers = timers;
    this.home = home;
    this.setup = setup;
    this.account = MemoryAccount.of(context.getSystem());
  }

  /**
   * @param home the shard, counted within the keyspace
   */
  public static Behavior<Command> create(int home, Setup setup) {
    return Behaviors.withTimers(
        timers -> Behaviors.setup(context -> new CoordinatorActor(context, timers, home, setup)));
  }

  /** Notifies a coordinator of its shard's locks. */
  public static StoreListener listener(ActorRef<Command> coordinator) {
    return new StoreListener() {
      private boolean notified;
      private long lockProgress;

      @Override
      public void applied(long firstIndex, long lastIndex, StateMachine state) {
        tell(state);
        if (lockProgress != state.lockProgress()) {
          lockProgress = state.lockProgress();
          coordinator.tell(new LockProgressed());
        }
      }

      @Override
      public void installed(StateMachine state) {
        tell(state);
      }

      private void tell(StateMachine state) {
        if (!notified && state.transactions().isUsed()) {
          notified = true;
          coordinator.tell(new Used());
        }
      }
    };
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Stop.class, _ -> Behaviors.stopped())
        .onAnyMessage(this::receive)
        .onSignal(
            PostStop.class,
            _ -> {
              Optional.ofNullable(coordinator).ifPresent(TransactionCoordinator::abandonRun);
              return this;
            })
        .build();
  }

  private Behavior<Command> receive(Command command) {
    if (command instanceof Returned returned) {
      lent = false;
      Optional.ofNullable(returned.failure).ifPresent(this::failed);
    } else if (command instanceof ReportProgress) {
      reportProgress();
    } else {
      leading = command instanceof Leads(boolean leads) ? leads : leading;
      stash.add(command);
    }
    if (command instanceof Arrived arrived && edges.add(arrived.replyTo) && edges.size() == 1) {
      reportLater();
    }
    while (!lent && !stash.isEmpty()) {
      try {
        on(stash.remove());
      } catch (RuntimeException e) {
        failed(e);
      }
      lendIfAsked();
    }
    return this;
  }

  /**
   * Sends keep-alives to the edges while the coordinator is busy. An edge can't see that its
   * request waits behind those of other nodes or for a long script, and would otherwise time out.
   */
  private void reportProgress() {
    if (!lent && (coordinator == null || !coordinator.isBusy())) {
      edges.clear();
      return;
    }
    boolean worksLong = (lent || workedLong) && !committed && leading;
    if (worksLong || awaitsBusyShard) {
      keepAlive.run();
    }
    if (worksLong) {
      report(Answers.Progress.LONG_COMMAND, edges);
      stash.add(
          new Task(() ->
              Optional.ofNullable(coordinator)
                  .ifPresent(TransactionCoordinator::restartAllTimeouts)));
    }
    if (lent || workedLong || progressed) {
      report(Answers.Progress.QUEUE, edges);
    }
    progressed = false;
    workedLong = false;
    committed = false;
    awaitsBusyShard = false;
    reportLater();
  }

  private void report(Answers.Progress progress, Set<ActorRef<Answers>> waiting) {
    var report = new Answers(setup.firstShard + home, progress);
    waiting.forEach(edge -> setup.delivery.deliver(edge, report, 0));
  }

  private void reportLater() {
    timers.startSingleTimer(new ReportProgress(), setup.limits.reportInterval());
  }

  private void lendIfAsked() {
    Runnable work = longWork;
    if (work != null) {
      longWork = null;
      lent = true;
      getContext()
          .pipeToSelf(
              CompletableFuture.runAsync(work, setup.threads),
              (_, failure) -> new Returned(failure));
    }
  }

  /** Replaces the coordinator. The new one recovers as after a failover, which is always safe. */
  private void failed(Throwable cause) {
    getContext().getLog().error("shard {}: the coordinator failed", setup.firstShard + home, cause);
    longWork = null;
    lead(coordinator != null);
  }

  private void on(Command command) {
    TransactionCoordinator current = coordinator;
    switch (command) {
      case Arrived arrived when current != null -> {
        current.add(arrived.burst, arrived.shardTime, arrived.nanos / 1_000_000, arrived.replyTo);
        if (longWork != null || current.mayProceed()) {
          proceedSoon();
        }
      }
      case Retire retire when current != null && home == 0 -> {
        current.add(new WaitingRetirement(retire));
        proceedSoon();
      }
      case Retire retire -> retire.whenDone.accept(RetirementResult.NOT_LEADER);
      case Proceed _ -> {
        proceeding = false;
        Optional.ofNullable(current).ifPresent(TransactionCoordinator::proceed);
      }
      case Leads(boolean leads) -> lead(leads);
      case Used _ -> {
        used = true;
        recover();
      }
      case LockProgressed _ -> progressed = true;
      case ShardBusy(int shard) when current != null -> {
        Set<ActorRef<Answers>> waiting = current.shardIsBusy(shard);
        // The report came from this node's session with the home. An echo would loop forever.
        waiting.removeIf(edge -> shard == home && edge.path().address().hasLocalScope());
        report(Answers.Progress.LONG_COMMAND, waiting);
        awaitsBusyShard = true;
      }
      case ShardBusy _ -> {}
      case Task(Runnable task) -> task.run();
      case CheckLock _ -> Optional.ofNullable(current).ifPresent(TransactionCoordinator::checkLock);
      case Arrived _ -> {} // the edge retries at the next leader
      case Returned _, Stop _, ReportProgress _ -> {} // never stashed
    }
  }

  private void lead(boolean leads) {
    if (coordinator != null) {
      coordinator.stop();
    }
    coordinator =
        leads
            ? new TransactionCoordinator(
                home, setup.shards.size(), setup.limits, setup.scripts, setup.rules, host)
            : null;
    timers.cancel(CheckLock.class);
    recover();
  }

  private void recover() {
    if (used && coordinator != null) {
      proceedSoon();
      timers.startTimerWithFixedDelay(
          CheckLock.class, new CheckLock(), CoordinatorLimits.LOCK_CHECK);
    }
  }

  /** Proceeds after the messages now in the mailbox, so that their requests form one batch. */
  private void proceedSoon() {
    if (!proceeding) {
      proceeding = true;
      getContext().getSelf().tell(new Proceed());
    }
  }

  private record DelayListener(ActorRef<Command> self, int shard) implements Submission.Listener {
    @Override
    public void isDelayed() {
      self.tell(new ShardBusy(shard));
    }
  }

  private final class Host implements CoordinatorHost {
    @Override
    public void submit(
        int shard,
        Operation operation,
        Duration timeout,
        boolean waits,
        Consumer<Outcome> whenDone) {
      Request request = Router.ownRequest(operation, timeout);
      Submission submission =
          waits
              ? new Submission(request.with(Request.Patience.LONG_COMMANDS), onThread(whenDone))
                  .with(new DelayListener(getContext().getSelf(), shard))
              : new Submission(request, onThread(whenDone));
      tell(shard, new ShardSession.Submit(submission));
    }

    private void tell(int shard, ShardSession.Command command) {
      setup.shards.get(shard).session.tell(command);
    }

    @Override
    public void reportStaleLock(int shard) {
      var drop = new ControlRequest.DropStaleLocks();
      var submission = Submission.of(drop, Consistency.LINEARIZABLE, CoordinatorLimits.LOCK_CHECK);
      tell(shard, new ShardSession.Submit(submission));
    }

    @Override
    public Optional<PublishedTable> replica(int shard) {
      return setup.shards.get(shard).reads.table();
    }

    @Override
    public void askReplica(int shard, Runnable then) {
      var nothing = new Operation.GetMany(List.of());
      Consumer<Outcome> whenRead = onThread(_ -> then.run());
      tell(shard, new ShardSession.ReadOwnReplica(nothing, REPLICA_TIMEOUT, whenRead));
    }

    @Override
    public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
      tell(shard, new ShardSession.OpenSnapshot(onThread(whenDone)));
    }

    @Override
    public boolean hasLittleCapacity() {
      return setup.memory.hasLittleCapacity(setup.firstShard + home);
    }

    @Override
    public @Nullable Outcome readDirectly(Operation.Read read) {
      return setup.shards.get(home).reads.read(read, Consistency.LINEARIZABLE);
    }

    @Override
    public long uncommittedWrites() {
      return setup.shards.get(home).reads.uncommittedWrites();
    }

    @Override
    public long affordable() {
      return account.affordable();
    }

    @Override
    public long freeBytes() {
      return setup.memory.freeBytes();
    }

    @Override
    public void count(CoordinatorEvent event, int times) {
      if (event == CoordinatorEvent.BATCH) {
        progressed = true;
        committed = true;
      }
      setup.listener.coordinated(setup.firstShard + home, event, times);
    }

    private <T> Consumer<T> onThread(Consumer<T> callback) {
      ActorRef<Command> self = getContext().getSelf();
      return outcome -> self.tell(new Task(() -> callback.accept(outcome)));
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
      // Only the actor's own thread may use its timers.
      Runnable start = delay.isZero() ? task : () -> timers.startSingleTimer(new Task(task), delay);
      getContext().getSelf().tell(new Task(start));
    }

    @Override
    public void answer(Map<WaitingExec, Outcome> outcomes) {
      setup.scripts.whenShared(() -> send(outcomes));
    }

    @Override
    public boolean ignores(ActorRef<Answers> edge, long sequence, long allowance) {
      return setup.delivery.ignores(edge, sequence, allowance);
    }

    private void send(Map<WaitingExec, Outcome> outcomes) {
      var answers =
          new AnswerBatcher(
              setup.firstShard + home, StoreBounds.DEFAULT.pieceBytes(), setup.delivery);
      outcomes.forEach(
          (request, outcome) -> answers.add(request.replyTo, request.id.sequence(), outcome));
      answers.send();
    }

    @Override
    public void reportSlow(ActorRef<Answers> edge, List<Answers.SlowStep> steps) {
      setup.delivery.reportSlow(edge, setup.firstShard + home, steps);
    }

    @Override
    public long nanos() {
      return setup.clock.nanos();
    }

    @Override
    public long epochMicros() {
      return setup.clock.epochMicros();
    }

    @Override
    public void offLoop(Runnable task) {
      if (lent) {
        task.run();
      } else {
        longWork = task;
      }
    }

    @Override
    public Executor coroutineThreads() {
      return setup.coroutineThreads;
    }

    @Override
    public void keepAlive(Runnable task) {
      keepAlive = task;
    }

    @Override
    public void worksLong() {
      workedLong = true;
    }

    @Override
    public void progressed() {
      progressed = true;
    }
  }
}
