package dev.memdi.routing;

import dev.memdi.api.Ack;
import dev.memdi.api.Answers;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Copies;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.command.Popped;
import dev.memdi.config.Settings;
import dev.memdi.raft.LeaderChange;
import dev.memdi.raft.LogPage;
import dev.memdi.raft.RejectedBurst;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.routing.BlockingCall.KeyShards;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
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
 * Sends this node's operations on one shard to the shard's leader, in bursts, and repeats them
 * until they are answered or time out. The shard remembers the number of every write, so a repeated
 * write is executed once (thesis §6.3). Clients notice a change of leader only as latency.
 *
 * <p>A write takes three steps here. {@link #submit} adds it to the {@link PendingRequests}. {@link
 * #sendWaiting} sends all waiting writes to the leader as one {@link Replicator.Write}. The
 * leader's {@link Answers} complete it.
 */
public final class ShardSession extends AbstractBehavior<ShardSession.Command> {
  public sealed interface Command {}

  /** An operation on keys of this shard. Its callback runs on this actor's thread. */
  public record Submit(Submission submission) implements Command {}

  /** See {@link Router#block}. */
  record Block(BlockingCall call) implements Command {}

  /** The call was asked to end. */
  record EndWait(BlockingCall call) implements Command {}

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

  /**
   * The sessions of the keyspace's shards, in order, which return popped elements to their keys.
   *
   * @param returned counts these elements
   */
  public record Siblings(List<ActorRef<Command>> sessions, LongAdder returned) implements Command {}

  /** The leader on this node has pops that their nodes have neither confirmed nor renewed. */
  public record Overdue(List<Popped> pops) implements Command {}

  private record Drain(Runnable then) implements Command {}

  /** See {@link Router#report}. */
  record Reported(List<Popped> pops, Delivery delivery) implements Command {}

  /** The session of shard 0 has a call that waits for a key of this shard. */
  private record PollKey(Key key, long from, ActorRef<Changes> replyTo) implements Command {}

  private record EndPoll(Key key) implements Command {}

  private record Ended() implements Command {}

  /** Answers of the leader, or of the follower on this node. */
  public record Answered(Answers answers) implements Command {}

  private record Rejected(RejectedBurst rejected) implements Command {}

  private record KeysChanged(Changes changes) implements Command {}

  private record Due(Runnable task) implements Command {}

  private record Granted(long sequence) implements Command {}

  private record Flush() implements Command {}

  private record Tick() implements Command {}

  private static final Duration TICK = Duration.ofMillis(100);

  /** How long the session of a dropped keyspace stays, to refuse late requests. */
  private static final Duration LINGERS = Duration.ofMinutes(1);

  /** How often a session with waiting calls makes sure that it knows the leader. */
  private static final Duration LEADER_CHECK = Duration.ofSeconds(1);

  private static final int CHECKS_PER_POLL = 5;
  private static final Duration DRAIN_CHECK = Duration.ofMillis(10);

  private final Peer self;
  private final int shard;
  private final Clock clock;
  private final TimerScheduler<Command> timers;
  private final ReplicaRefs refs;
  private final MessageSender sender;
  private final PendingRequests pending;
  private final Backlog backlog;
  private final LeaderSearch search;
  private final ActorRef<Answers> answersTo;
  private final ActorRef<RejectedBurst> rejectionsTo;
  private final KeyPolls polls = new KeyPolls();
  private final KeyPolls pollsOfFirstShard = new KeyPolls();
  private final WaitingCalls calls;
  private final ActorRef<Changes> changesTo;
  private final PopReturns returns;
  private final PopTickets tickets;

  private Siblings siblings;
  private boolean checking; // the timer for LEADER_CHECK runs
  private long checks;
  private boolean flushing;
  private boolean ticking;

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
    super(context);
    this.timers = timers;
    this.self = self;
    this.shard = shard;
    this.clock = clock;
    this.refs = new ReplicaRefs(context.getSystem(), shard);
    this.sender = sender;
    this.search = new LeaderSearch(self);
    ActorRef<Command> session = context.getSelf();
    Settings settings = live.get();
    ClientMemory memory = ClientMemory.of(context.getSystem(), settings);
    this.pending =
        new PendingRequests(
            shard,
            self.id().incarnation(),
            () -> live.get().limits(),
            settings.raft().batchBytes(),
            latencies,
            memory,
            sequence -> session.tell(new Granted(sequence)));
    this.backlog = new Backlog(pending, memory, clock);
    this.answersTo = context.messageAdapter(Answers.class, Answered::new);
    this.rejectionsTo = context.messageAdapter(RejectedBurst.class, Rejected::new);
    this.changesTo = context.messageAdapter(Changes.class, KeysChanged::new);
    CallsHost host = new CallsHost();
    this.calls = new WaitingCalls(host, pending, clock, waiting);
    this.returns = new PopReturns(host);
    this.tickets = new PopTickets(host, clock);
    this.siblings = new Siblings(List.of(session), new LongAdder());
    pending.onPops(tickets::add, late -> report(siblings.sessions(), late, Delivery.FAILED));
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
    return Behaviors.withTimers(timers ->
        Behaviors.setup(context ->
            new ShardSession(
                context, timers, self, shard, clock, live, sender, latencies, waiting)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::on)
        .onSignal(
            PostStop.class,
            _ -> {
              pending.releaseRoom();
              return this;
            })
        .build();
  }

  private Behavior<Command> on(Command command) {
    switch (command) {
      case Submit(Submission submission) -> submit(submission);
      case Block block -> calls.add(block.call());
      case EndWait end -> calls.end(end.call());
      case PollKey poll -> {
        pollsOfFirstShard.add(poll.key(), poll.from(), poll.replyTo());
        flushSoon();
      }
      case EndPoll end -> pollsOfFirstShard.remove(end.key());
      case KeysChanged(Changes changes) ->
          changes.events().forEach(event -> calls.changed(event.key(), event.revision().index()));
      case Siblings all -> siblings = all;
      case Reported reported -> reported(reported.pops(), reported.delivery());
      case Overdue(List<Popped> pops) ->
          report(siblings.sessions(), pops.stream().filter(tickets::add).toList(), Delivery.FAILED);
      case Drain drain -> drain(drain);
      case Due due -> due.task().run();
      case Flush _ -> {
        calls.advance();
        if (tickets.hasReceipt() && pending.hasPlainWriteDue()) {
          tickets.sendReceipt(); // it shares their log entry
        }
        flushing = false;
        sendWaiting();
      }
      case Answered answered -> {
        pending.answered(answered.answers(), clock.nanos());
        if (backlog.admit()) {
          flushSoon();
        }
      }
      case Granted(long sequence) -> {
        pending.granted(sequence, clock.nanos());
        flushSoon();
      }
      case Rejected rejected -> rejected(rejected.rejected());
      case LeaderChanged changed -> leaderChanged(changed.change());
      case ViewChanged changed -> viewChanged(changed.view());
      case Assigned assigned -> search.assignedTo(assigned.nodes());
      case ReadOwnReplica read -> readOwnReplica(read);
      case Poll poll -> spawn(changesQuery(poll));
      case OpenSnapshot open ->
          spawn(SnapshotDownload.create(shard, refs, search.possibleLeaders(), open.whenDone()));
      case ResumeSnapshots(Result opened, var whenOpen, _) ->
          whenOpen.accept(SnapshotDownload.resumeAll(getContext(), shard, refs, opened));
      case ReadReplicas read -> spawn(ReplicaReads.create(read, refs, search.possibleLeaders()));
      case Raise raise -> spawn(RevisionRaise.create(raise, refs, search.possibleLeaders()));
      case ReadLog read -> spawn(LogQuery.create(read, refs, search.possibleLeaders()));
      case Tick _ -> tick();
      case Dropped dropped -> {
        return dropped(Refusal.Invalid.noKeyspace(dropped.keyspace()));
      }
      case Ended _ -> {}
    }
    return this;
  }

  private void submit(Submission submission) {
    if (submission.request().patient()) {
      backlog.add(submission);
    } else {
      Optional<Refusal> refusal = pending.add(submission, clock.nanos());
      if (refusal.isPresent()) {
        submission.refuse(refusal.get());
        return;
      }
    }
    flushSoon();
    calls.follow(submission.request().operation());
  }

  /**
   * Passes pops on to the sessions of their keys. The ticket of a pop that a coordinator has run
   * may be in shard 0 instead.
   */
  static void report(List<ActorRef<Command>> sessions, List<Popped> pops, Delivery delivery) {
    Map<Integer, List<Popped>> byShard = new TreeMap<>();
    for (Popped popped : pops) {
      int shard = HashSlot.shardOf(HashSlot.of(popped.key()), sessions.size());
      boolean fails = delivery == Delivery.FAILED;
      if (fails || popped.ticket() != Popped.NO_TICKET) {
        byShard.computeIfAbsent(shard, _ -> new ArrayList<>()).add(popped);
        if (!fails && shard != 0) {
          byShard.computeIfAbsent(0, _ -> new ArrayList<>()).add(popped);
        }
      }
    }
    byShard.forEach((shard, own) -> sessions.get(shard).tell(new Reported(own, delivery)));
  }

  private void reported(List<Popped> pops, Delivery delivery) {
    switch (delivery) {
      case SENT -> pops.forEach(popped -> tickets.sent(popped.ticket()));
      case RECEIVED -> pops.forEach(popped -> tickets.received(popped.ticket()));
      case FAILED -> returns.add(pops);
    }
  }

  /** Runs {@code then} when these sessions have confirmed or returned all pops. */
  public static void drain(List<ActorRef<Command>> sessions, Runnable then) {
    AtomicInteger left = new AtomicInteger(sessions.size() + 1);
    Runnable one =
        () -> {
          if (left.decrementAndGet() == 0) {
            then.run();
          }
        };
    sessions.forEach(session -> session.tell(new Drain(one)));
    one.run();
  }

  private void drain(Drain drain) {
    tickets.confirmSent();
    if (tickets.isEmpty() && returns.isEmpty() && !pending.mayHavePopped()) {
      drain.then().run();
    } else {
      timers.startSingleTimer(Drain.class, drain, DRAIN_CHECK);
    }
  }

  private void flushSoon() {
    if (!flushing) {
      flushing = true;
      // queued behind the rest of the mailbox, so that all of it becomes one burst
      getContext().getSelf().tell(new Flush());
    }
    if (!ticking) {
      ticking = true;
      timers.startTimerWithFixedDelay(Tick.class, new Tick(), TICK, TICK);
    }
  }

  private void readOwnReplica(ReadOwnReplica read) {
    if (search.hasReplica()) {
      spawn(OwnReplicaRead.create(read, refs.replicator(self)));
    } else {
      read.whenDone().accept(new Outcome.Refused(Refusal.Unavailable.NO_REPLICA));
    }
  }

  /** Sends local reads to any replica, and writes and linearizable reads to the leader. */
  private void sendWaiting() {
    long now = clock.nanos();
    Optional<List<NumberedRead>> local = pending.localReads(now);
    if (local.isPresent()) {
      Peer replica = search.hasReplica() ? self : search.leader().orElseGet(search::someNode);
      sender.send(
          refs.replicator(replica),
          new Replicator.ReadLocal(local.get(), answersTo),
          OperationSize.ofReads(local.get()));
    }
    if (!checking && anyPolled().isPresent()) {
      checking = true;
      timers.startSingleTimer(polls, new Due(this::checkPolls), LEADER_CHECK);
    }
    if (search.leader().isEmpty()) {
      return;
    }
    polls.send(search.leader().get(), refs);
    pollsOfFirstShard.send(search.leader().get(), refs);
    ActorRef<Replicator.Command> replicator = refs.replicator(search.leader().get());
    for (WriteBursts.WriteBurst burst : pending.writeBursts(now)) {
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
    pending
        .reads(now)
        .ifPresent(reads ->
            sender.send(
                replicator,
                new Replicator.Read(reads.number(), reads.reads(), answersTo, rejectionsTo),
                OperationSize.ofReads(reads.reads())));
  }

  /** Repeats the polls now and then. Without a replica that knows the leader, a read finds it. */
  private void checkPolls() {
    checking = false;
    if (++checks % CHECKS_PER_POLL == 0) {
      repeatPolls();
    }
    Optional<Key> key = anyPolled();
    if (key.isPresent() && search.leaderOfReplica().isEmpty()) {
      Operation probe = new Operation.Contains(key.get());
      submit(
          new Submission(
              new Request(probe, Ack.QUORUM, Consistency.LINEARIZABLE, LEADER_CHECK), _ -> {}));
    }
    sendWaiting();
  }

  private Optional<Key> anyPolled() {
    Optional<Key> own = polls.any();
    return own.isPresent() ? own : pollsOfFirstShard.any();
  }

  private void repeatPolls() {
    polls.repeat();
    pollsOfFirstShard.repeat();
  }

  private final class CallsHost implements WaitingCalls.Host, PopReturns.Host {
    @Override
    public void write(Operation operation, Consumer<Outcome> whenDone) {
      Request request =
          new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, PendingRequests.FOREVER);
      submit(new Submission(request, whenDone).with(Submission.Purpose.REDELIVERY));
    }

    @Override
    public int level() {
      return pending.level();
    }

    @Override
    public void settled(Popped popped, boolean isBack) {
      siblings.returned().add(isBack ? popped.size() : 0);
      report(siblings.sessions(), List.of(popped), Delivery.RECEIVED);
    }

    @Override
    public void poll(@Nullable KeyShards shards, Key key, long from) {
      if (shards == null || shards.sessionOf(key).equals(getContext().getSelf())) {
        polls.add(key, from, changesTo);
      } else {
        shards.sessionOf(key).tell(new PollKey(key, from, changesTo));
      }
    }

    @Override
    public void endPoll(@Nullable KeyShards shards, Key key) {
      if (shards == null || shards.sessionOf(key).equals(getContext().getSelf())) {
        polls.remove(key);
      } else {
        shards.sessionOf(key).tell(new EndPoll(key));
      }
    }

    @Override
    public void flushSoon() {
      ShardSession.this.flushSoon();
    }

    @Override
    public void sendWaiting() {
      ShardSession.this.sendWaiting();
    }

    @Override
    public void schedule(Object key, Duration delay, Runnable task) {
      timers.startSingleTimer(key, new Due(task), delay);
    }

    @Override
    public void unschedule(Object key) {
      timers.cancel(key);
    }
  }

  private void rejected(RejectedBurst rejected) {
    switch (rejected.reason()) {
      case RejectedBurst.Reason.NotLeader notLeader -> {
        pending.notAccepted(rejected.burst());
        if (search.rejected(notLeader.leader())) {
          sendWaiting();
        }
      }
      case RejectedBurst.Reason.Busy busy ->
          pending.busy(
              rejected.burst(), new Refusal.Busy("the queue of shard " + shard + "'s leader"));
      case RejectedBurst.Reason.OverRate over -> pending.busy(rejected.burst(), Refusal.Busy.RATE);
    }
  }

  private void viewChanged(ClusterView view) {
    search.viewChanged(view.holders());
    if (pending.viewChanged(view)) {
      flushSoon();
    }
  }

  private void leaderChanged(LeaderChange change) {
    if (search.replicaReported(change, clock.nanos())) {
      pending.sendAllAgain(); // whatever node is asked next
      repeatPolls();
      sendWaiting();
    }
  }

  private void tick() {
    long now = clock.nanos();
    if (sender.bytesUnderWay(answersTo) > 0
        || search
            .leader()
            .filter(leader -> sender.bytesUnderWay(refs.replicator(leader)) > 0)
            .isPresent()) {
      pending.inTransit(now);
    }
    pending.expire(now);
    backlog.reviewPaused();
    pending.reviewPaused(now);
    var _ = backlog.admit();
    if (pending.isEmpty() && backlog.isEmpty()) {
      ticking = false;
      timers.cancel(Tick.class);
      return;
    }
    if (search.followsAnotherNode() && pending.hasWaitedSince(now - TICK.toNanos())) {
      refs.replica(self).tell(new ShardReplica.LeaderAwaited());
    }
    search.retarget(pending.sendOverdueAgain(now), now);
    sendWaiting();
  }

  /** Work that takes several messages runs in an actor of its own. */
  private void spawn(Behavior<?> work) {
    getContext().spawnAnonymous(work);
  }

  private Behavior<?> changesQuery(Poll poll) {
    return ChangesQuery.create(
        shard,
        poll,
        search.watchOrder().stream().map(refs::replica).toList(),
        search.leaderOfReplica().map(refs::replica));
  }

  private Behavior<Command> dropped(Refusal refusal) {
    calls.endAll(refusal);
    pending.dropped(refusal);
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
          case Block block -> block.call().complete(new Outcome.Refused(refusal));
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
          case Drain drain -> drain.then().run();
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
