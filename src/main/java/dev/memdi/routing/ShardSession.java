package dev.memdi.routing;

import dev.memdi.api.Answers;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.config.Settings;
import dev.memdi.raft.LeaderChange;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.RejectedBurst;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.routing.ShardProgress.Progress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Sends this node's operations on one shard to the shard's leader, in bursts, and retries them
 * until they are answered or time out. The shard remembers the number of every write, so a retried
 * write is executed once (thesis §6.3). Clients notice a change of leader only as latency.
 *
 * <p>A write takes three steps here. {@link #submit} adds it to the {@link SessionCore}. {@link
 * #sendWaiting} sends all waiting writes to the leader as one {@link Replicator.Write}. The
 * leader's {@link Answers} complete it.
 */
public final class ShardSession extends TimedActor<ShardSession.Command> {
  public sealed interface Command {}

  /** A message that {@link BlockedClients} handles. */
  sealed interface OfConsumers extends Command permits BlockedClients.Event {}

  /** An operation on keys of this shard. Its callback runs on this actor's thread. */
  public record Submit(Submission submission) implements Command {}

  /** See {@link Router#readOwnReplica}. */
  public record ReadOwnReplica(Operation.Read read, Duration timeout, Consumer<Outcome> whenDone)
      implements Command {}

  /** See {@link Router#changes}. */
  public record Poll(Bytes prefix, long from, ChangeDetail detail, Consumer<Changes> whenDone)
      implements Command {
    public Poll(Bytes prefix, long from, Consumer<Changes> whenDone) {
      this(prefix, from, ChangeDetail.VALUES, whenDone);
    }
  }

  /** See {@link Router#copy}. */
  public record OpenSnapshot(Consumer<ShardCopy.Opening> whenDone) implements Command {}

  /** Reads the snapshots that a coordinator has opened: see {@link ShardCopy.Transferable}. */
  record ResumeSnapshots(
      Result opened, Consumer<List<ShardCopy>> whenOpen, Consumer<Refusal> whenRefused)
      implements Command {}

  /** See {@link Router#readLog}. */
  record ReadLog(long reader, LogPosition after, int maxBytes, Consumer<LogPage> whenDone)
      implements Command {}

  /** See {@link Router#copies}. */
  public record ReadReplicas(
      Key key, List<String> voters, int needed, Duration timeout, Consumer<Copies> whenDone)
      implements Command {}

  /** See {@link Router#raise}. */
  record Raise(Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone)
      implements Command {}

  public record LeaderChanged(LeaderChange change) implements Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  /** The names of the nodes that should hold the shard's replicas. */
  public record Assigned(Set<String> nodes) implements Command {}

  /** The keyspace of that name was dropped, and this shard with it. */
  public record Dropped(String keyspace) implements Command {}

  /** The generation of this shard was dropped, and its keyspace continues. */
  public record Removed(Refusal refusal) implements Command {}

  /**
   * The node stops: the session refuses the requests that wait here.
   *
   * @param expectsOutcome gets whether a request is in flight that the shard will probably answer
   */
  public record Finish(Consumer<Boolean> expectsOutcome) implements Command {}

  private record Ended() implements Command {}

  /** Answers of the leader, or of the follower on this node. */
  public record Answered(Answers answers) implements Command {}

  private record Rejected(RejectedBurst rejected) implements Command {}

  private record Granted(long sequence) implements Command {}

  private record Flush() implements Command {}

  private record Tick() implements Command {}

  private static final Duration TICK = Duration.ofMillis(100);

  /** How long the session of a dropped keyspace stays, to refuse late requests. */
  private static final Duration LINGERS = Duration.ofMinutes(1);

  private static final String POLL_NAME = "changes-";

  /** A leader answers it in every state of its shard. */
  private static final Submission PROBE =
      Submission.of(
          new ControlRequest.QueryFreeze(), Consistency.LINEARIZABLE, Duration.ofSeconds(5));

  private final Peer self;
  private final int shard;
  private final Clock clock;
  private final ReplicaRefs refs;
  private final MessageSender sender;
  private final SessionCore core;
  private final Backlog backlog;
  private final LeaderSearch search;
  private final ActorRef<Answers> answersTo;
  private final ActorRef<RejectedBurst> rejectionsTo;
  private final BlockedClients blocked;

  private boolean flushing;
  private boolean ticking;
  private final ClientMemory memory;
  private long polls;
  private boolean hasHadLeader; // as far as this session has heard
  private boolean probing;

  private ShardSession(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Peer self,
      int shard,
      Clock clock,
      Supplier<Settings> live,
      MessageSender sender,
      Latencies latencies,
      LongAdder waiting) {
    super(context, timers);
    this.self = self;
    this.shard = shard;
    this.clock = clock;
    this.refs = new ReplicaRefs(context.getSystem(), shard);
    this.sender = sender;
    this.search = new LeaderSearch(self);
    Settings settings = live.get();
    this.memory = ClientMemory.of(context.getSystem(), settings);
    this.core =
        new SessionCore(
            shard,
            self.id().incarnation(),
            () -> live.get().limits(),
            settings.raft().batchBytes(),
            latencies,
            memory,
            sequence -> tellSelf(new Granted(sequence)));
    this.backlog = new Backlog(core, memory.account(), clock);
    this.answersTo = context.messageAdapter(Answers.class, Answered::new);
    this.rejectionsTo = context.messageAdapter(RejectedBurst.class, Rejected::new);
    this.blocked = new BlockedClients(this, context, core, search, timers, clock, waiting);
  }

  /**
   * @param sender sends the bursts to the leader
   * @param latencies counts how long the answers take
   * @param waiting counts the blocking calls that wait
   */
  public static Behavior<Command> create(
      Peer self,
      int shard,
      Clock clock,
      Supplier<Settings> live,
      MessageSender sender,
      Latencies latencies,
      LongAdder waiting) {
    return TimedActor.setup((context, timers) ->
        new ShardSession(context, timers, self, shard, clock, live, sender, latencies, waiting));
  }

  @Override
  protected void onStop() {
    core.stopped();
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case Submit(Submission submission) -> submit(submission);
      case BlockedClients.Event event -> blocked.on(event);
      case Flush _ -> {
        blocked.calls().advance(); // its attempts belong in this burst
        flushing = false;
        sendWaiting();
      }
      case Answered answered -> {
        boolean withdrew = core.answered(answered.answers(), clock.nanos());
        if (backlog.admit() || withdrew) {
          flushSoon();
        }
      }
      case Granted(long sequence) -> {
        core.granted(sequence, clock.nanos());
        flushSoon();
      }
      case Rejected rejected -> rejected(rejected.rejected());
      case LeaderChanged changed -> leaderChanged(changed.change());
      case ViewChanged changed -> viewChanged(changed.view());
      case Assigned assigned -> search.assignedTo(assigned.nodes());
      case ReadOwnReplica read -> readOwnReplica(read);
      case Poll poll -> context.spawn(changesQuery(poll), POLL_NAME + ++polls);
      case OpenSnapshot open ->
          spawn(SnapshotDownload.create(shard, refs, search.possibleLeaders(), open.whenDone()));
      case ResumeSnapshots(Result opened, var whenOpen, _) ->
          whenOpen.accept(SnapshotDownload.resumeAll(context, shard, refs, opened));
      case ReadReplicas read ->
          spawn(ReplicaReads.create(read, refs, search.possibleLeaders(), memory));
      case Raise raise -> spawn(RevisionRaise.create(raise, refs, search.possibleLeaders()));
      case ReadLog read -> spawn(LogQuery.create(read, refs, search.possibleLeaders()));
      case Tick _ -> tick();
      case Dropped dropped -> {
        Refusal refusal = Refusal.Invalid.noKeyspace(dropped.keyspace());
        blocked.calls().endAll(refusal);
        core.dropped(refusal);
        return end(refusal);
      }
      case Removed(Refusal refusal) -> {
        blocked.retire(refusal);
        core.removed(refusal);
        return end(refusal);
      }
      case Finish(var expectsOutcome) -> {
        sendWaiting();
        backlog.refuseAll(SessionCore.STOPS);
        expectsOutcome.accept(core.finish(clock.nanos()));
      }
      case Ended _ -> {}
    }
    return this;
  }

  void submit(Submission submission) {
    if (submission.request().patient()) {
      backlog.add(submission);
    } else {
      Optional<Refusal> refusal = core.add(submission, clock.nanos());
      if (refusal.isPresent()) {
        submission.refuse(refusal.get());
        return;
      }
    }
    flushSoon();
    blocked.calls().follow(submission.operation());
  }

  void flushSoon() {
    if (!flushing) {
      flushing = true;
      // queued behind the rest of the mailbox, so that all of it becomes one burst
      context.getSelf().tell(new Flush());
    }
    if (!ticking) {
      ticking = true;
      timers.startTimerWithFixedDelay(Tick.class, new Tick(), TICK, TICK);
    }
  }

  private void readOwnReplica(ReadOwnReplica read) {
    if (search.hasReplica()) {
      spawn(OwnReplicaRead.create(read, refs.replicator(self), memory));
    } else {
      read.whenDone().accept(new Outcome.Refused(Refusal.Unavailable.NO_REPLICA));
    }
  }

  /** Sends local reads to any replica, and writes and linearizable reads to the leader. */
  void sendWaiting() {
    long now = clock.nanos();
    Optional<List<NumberedRead>> local =
        core.takeReads(Consistency.LOCAL, now).map(PendingRequests.ReadBurst::reads);
    if (local.isPresent()) {
      Peer replica = search.hasReplica() ? self : search.leader().orElseGet(search::someNode);
      sender.send(
          refs.replicator(replica),
          new Replicator.ReadLocal(local.get(), answersTo),
          NumberedRead.sizeOf(local.get()));
    }
    blocked.sendPolls(refs);
    if (search.leader().isEmpty()) {
      return;
    }
    core.sendsTo(!search.leader().get().address().equals(self.address()));
    ActorRef<Replicator.Command> replicator = refs.replicator(search.leader().get());
    for (WriteBursts.WriteBurst burst : takeWrites(now)) {
      Supplier<Replicator.Command> write =
          () ->
              new Replicator.Write(
                  burst.number(), burst.burst(), burst.ackLeader(), answersTo, rejectionsTo);
      if (burst.isLarge()) {
        sender.buildAndSend(replicator, write, burst.bytes());
      } else {
        sender.send(replicator, write.get(), burst.bytes());
      }
    }
    core.takeReads(Consistency.LINEARIZABLE, now)
        .ifPresent(reads ->
            sender.send(
                replicator,
                new Replicator.Read(reads.number(), reads.reads(), answersTo, rejectionsTo),
                NumberedRead.sizeOf(reads.reads())));
  }

  /**
   * The first search for a leader uses a read. A starting node may not know yet that a resharding
   * has dropped this shard, and can forward only those writes that it has sent nowhere.
   */
  private List<WriteBursts.WriteBurst> takeWrites(long now) {
    if (hasHadLeader) {
      return core.takeWrites(now);
    }
    if (!core.window().hasJoined()) {
      var _ =
          search.rejected(Optional.empty()); // nothing is in flight, so nothing would end the guess
    } else if (!probing && !core.requests().writes().isEmpty()) {
      probing = core.add(PROBE.onOutcome(this::probed), now).isEmpty();
    }
    return List.of();
  }

  private void probed(Outcome outcome) {
    probing = false;
    if (outcome instanceof Outcome.Done) {
      hasHadLeader = true;
      flushSoon();
    }
  }

  private void rejected(RejectedBurst rejected) {
    PendingRequests requests = core.requests();
    long burst = rejected.burst();
    switch (rejected.reason()) {
      case RejectedBurst.Reason.NotLeader notLeader -> {
        hasHadLeader |= notLeader.leader().isPresent();
        requests.notAccepted(burst);
        if (search.rejected(notLeader.leader())) {
          sendWaiting();
        }
      }
      case RejectedBurst.Reason.Busy _ ->
          requests.busy(burst, new Refusal.Busy("the queue of shard " + shard + "'s leader"));
      case RejectedBurst.Reason.OverRate _ -> requests.busy(burst, Refusal.Busy.RATE);
      case RejectedBurst.Reason.LogFull _ -> requests.busy(burst, Refusal.Busy.DISK_FULL);
    }
  }

  private void viewChanged(ClusterView view) {
    search.viewChanged(view.holders());
    if (core.viewChanged(view)) {
      flushSoon();
    }
  }

  private void leaderChanged(LeaderChange change) {
    hasHadLeader |= change.leader().isPresent();
    if (search.replicaReported(change, clock.nanos())) {
      core.requests().retry(_ -> true); // the previous leader may have lost them
      change.leader().ifPresent(_ -> core.reported(Progress.NEW_LEADER, clock.nanos()));
      blocked.resendPolls();
      sendWaiting();
    }
  }

  private void tick() {
    long now = clock.nanos();
    if (sender.bytesInFlight(answersTo) > 0
        || search
            .leader()
            .filter(leader -> sender.bytesInFlight(refs.replicator(leader)) > 0)
            .isPresent()) {
      core.reported(Progress.TRANSFER, now);
    }
    core.expire(now);
    backlog.reviewPaused();
    core.pollPause(now);
    var _ = backlog.admit();
    if (core.isEmpty() && backlog.isEmpty()) {
      ticking = false;
      timers.cancel(Tick.class);
      return;
    }
    if (search.followsAnotherNode() && core.requests().hasWaitedSince(now - TICK.toNanos())) {
      refs.replica(self).tell(new ShardReplica.LeaderAwaited());
    }
    search.retarget(core.retryOverdue(now, search.hasReplica()), now);
    sendWaiting();
  }

  /** Work that takes several messages runs in an actor of its own. */
  private void spawn(Behavior<?> work) {
    context.spawnAnonymous(work);
  }

  private Behavior<?> changesQuery(Poll poll) {
    return ChangesQuery.create(
        shard,
        new Poll(poll.prefix, poll.from, core.window().readable(poll.detail), poll.whenDone),
        search.watchOrder().stream().map(refs::replica).toList(),
        search.leaderOfReplica().map(refs::replica),
        memory);
  }

  private Behavior<Command> end(Refusal refusal) {
    context.getChildren().stream()
        .filter(child -> child.path().name().startsWith(POLL_NAME))
        .forEach(query -> query.<Object>unsafeUpcast().tell(new ChangesQuery.Cancel()));
    backlog.refuseAll(refusal);
    timers.cancelAll();
    return refusing(shard, refusal);
  }

  /** The behavior of a session whose keyspace was dropped: it refuses late requests, then stops. */
  public static Behavior<Command> refusing(int shard, Refusal refusal) {
    return Behaviors.withTimers(timers -> {
      timers.startSingleTimer(Ended.class, new Ended(), LINGERS);
      return Behaviors.receiveMessage(command -> {
        switch (command) {
          case Submit(Submission submission) -> submission.refuse(refusal);
          case BlockedClients.Block block -> block.call().complete(new Outcome.Refused(refusal));
          case ReadOwnReplica read -> read.whenDone().accept(new Outcome.Refused(refusal));
          case Poll poll ->
              poll.whenDone()
                  .accept(new Changes(shard, poll.from(), poll.from(), false, List.of()));
          case OpenSnapshot open -> open.whenDone().accept(new ShardCopy.Opening.Refused(refusal));
          case ResumeSnapshots resume -> resume.whenRefused().accept(refusal);
          case ReadReplicas read ->
              read.whenDone().accept(new Copies(read.voters().size(), List.of()));
          case Raise raise -> raise.whenDone().accept(Optional.of(refusal));
          case ReadLog read -> read.whenDone().accept(LogPage.of(LogPage.Status.SILENT));
          case Finish finish -> finish.expectsOutcome().accept(false);
          case BlockedClients.Drain drain -> drain.then().run();
          case Ended _ -> {
            return Behaviors.stopped();
          }
          default -> {} // nothing is sent any more
        }
        return Behaviors.same();
      });
    });
  }
}
