package dev.memdi.raft;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.Seats;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.durable.DurableLog;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.VoteRequest;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.maintenance.IndexSkips;
import dev.memdi.raft.maintenance.MaintenancePlan;
import dev.memdi.raft.storage.InitialState;
import dev.memdi.raft.storage.LogWriter;
import dev.memdi.raft.storage.SnapshotNotSavedException;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.SnapshotAssembler;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Owns a replica's term, vote, log and commit index. {@link CoreDriver} passes each message to
 * {@link RaftCore}. Requests of edges wait in a {@link RequestBatcher} and become one step.
 */
public final class Replicator extends AbstractBehavior<Replicator.Command> {
  public sealed interface Command {}

  /** A peer's message to the replica {@code to} in the shard with that lineage. */
  public record FromPeer(Peer from, NodeId to, long lineage, Message message)
      implements Command, RemoteMessage {}

  /**
   * Writes of an edge. The answer is {@link Answers}, or {@link RejectedBurst} for the whole burst.
   *
   * @param number the edge's number of the burst
   * @param ackLeader a sequence for each write, if the writes are answered once they are in the
   *     leader's memory; else empty
   */
  public record Write(
      long number,
      Burst burst,
      List<Long> ackLeader,
      ActorRef<Answers> replyTo,
      ActorRef<RejectedBurst> rejectTo)
      implements Command, RemoteMessage {}

  /** Linearizable reads of an edge. The answers are those of a {@link Write}. */
  public record Read(
      long number,
      List<NumberedRead> reads,
      ActorRef<Answers> replyTo,
      ActorRef<RejectedBurst> rejectTo)
      implements Command, RemoteMessage {}

  /**
   * Requests a copy of the state, at least as new as a linearizable read. The answer is {@link
   * SnapshotExporter.Opened} or {@link RejectedBurst}.
   */
  public record OpenSnapshot(
      long number, ActorRef<SnapshotExporter.Reply> replyTo, ActorRef<RejectedBurst> rejectTo)
      implements Command, RemoteMessage {}

  /** Reads of this replica's current state, which may be old. */
  public record ReadLocal(List<NumberedRead> reads, ActorRef<Answers> replyTo)
      implements Command, RemoteMessage {}

  /**
   * Transfers leadership to that node, because an operator chose it, or to the best successor. The
   * sender also informs the chosen node, so that its leadership is not rebalanced away.
   */
  public record TransferLeadership(Optional<NodeId> target) implements Command, RemoteMessage {}

  /** The leader skips the indices up to this one, for a restore. Other replicas ignore it. */
  public record SkipTo(long index) implements Command, RemoteMessage {}

  /** The node is stopping: transfer leadership and accept none. */
  public record StepAside() implements Command {}

  public record ViewChanged(ClusterView view, SortedSet<NodeId> unwanted, Seats assignment)
      implements Command {
    ViewChanged(ClusterView view, SortedSet<NodeId> unwanted) {
      this(view, unwanted, Seats.ANYWHERE);
    }
  }

  /** A command of the store itself, such as an expiry. Dropped if this replica does not lead. */
  record Propose(Burst burst) implements Command {}

  record Heartbeat() implements Command {}

  record DescribeCandidate() implements Command {}

  record ConsiderVote(Peer candidate, VoteRequest voteRequest, boolean preVote)
      implements Command {}

  record BeginTerm(long term, boolean transfer) implements Command {}

  record BecomeLeader(long term, List<NodeId> supporters, List<NodeId> suspects)
      implements Command {
    public BecomeLeader {
      supporters = List.copyOf(supporters);
      suspects = List.copyOf(suspects);
    }
  }

  record TermSeen(long term) implements Command {}

  record ShardTimeSeen(long shardTime) implements Command {}

  /** A snapshot of the applied state, for followers that lack it or for the log. */
  record Captured(ShardSnapshot snapshot) implements Command {}

  record Logged(DurableLog.Reply reply) implements Command {}

  private record Flush() implements Command {}

  /** The replica on that node holds no data of the shard. */
  record BlankSeen(NodeId node) implements Command {}

  record AskedIfNeeded(Peer node) implements Command {}

  /**
   * The leader of that term has no such member, or ({@code certain}) has removed it.
   *
   * @param recovered whether the replica was founded in an earlier run of the node
   */
  record Dismissed(long term, boolean certain, boolean recovered) implements Command {}

  /** Starts a replica; {@code runId} tells its log's replies from those to an earlier run. */
  record Start(long runId, InitialState initialState, ReplicaActors actors) implements Command {}

  /** The node has transferred its leadership: send nothing more, and mark the log as complete. */
  record Settle(ActorRef<ShardReplica.Settled> replyTo) implements Command {}

  /** Stops the replicator until the next {@link Start}. Its state is void. */
  record Suspend() implements Command {}

  private final int shard;
  private final long lineage;
  private final AdmissionStatus admission;
  private final ReplicaActors actors;
  private final Behavior<Command> idle; // the behavior without a replica
  private final MaintenancePlan maintenance;
  private final OpenCopies exports;
  private final EffectExecutor effects;
  private final Optional<LogWriter> log;
  private final CoreDriver driver;
  private final RequestBatcher batcher;
  private final MaintenanceExecutor maintenanceExecutor;

  private Replicator(
      ActorContext<Command> context,
      ReplicaEnvironment environment,
      int shard,
      ReplicaRefs refs,
      Start start) {
    super(context);
    InitialState initialState = start.initialState();
    this.idle = create(environment, shard, refs);
    this.shard = shard;
    this.admission = AdmissionStatus.of(context.getSystem());
    this.lineage = initialState.initialVoters().lineage();
    this.actors = start.actors();
    this.maintenance =
        new MaintenancePlan(
            environment::cluster,
            environment.keyspace().durability(),
            shard,
            environment.self().id());
    this.exports = new OpenCopies(context, environment, shard);
    var writes = new WriteQueue(shard, environment.raft().pendingBytes(), environment.post());
    var reads = new ReadQueue();
    this.effects =
        new EffectExecutor(
            environment,
            shard,
            initialState,
            new Peer(initialState.core().self(), environment.self().address()),
            refs,
            actors,
            writes,
            reads,
            context.messageAdapter(ShardSnapshot.class, Captured::new),
            context.getLog());
    this.log =
        actors
            .log()
            .map(ref ->
                new LogWriter(
                    ref,
                    context.messageAdapter(DurableLog.Reply.class, Logged::new),
                    environment.retainedSegments(shard, context.getSystem()),
                    environment,
                    shard,
                    initialState,
                    start.runId()));
    this.driver = new CoreDriver(environment, shard, writes, effects, log, initialState.core());
    this.batcher =
        new RequestBatcher(
            environment,
            shard,
            actors,
            writes,
            reads,
            effects,
            log,
            driver,
            () -> context.getSelf().tell(new Flush()));
    this.maintenanceExecutor =
        new MaintenanceExecutor(
            maintenance,
            new IndexSkips(environment.revisions(), environment::cluster),
            initialState.initialVoters(),
            environment.clock(),
            effects,
            driver);
    actors.reads().open(actors.publishedTable());
    initialState.snapshot().ifPresent(effects::install);
  }

  /**
   * A replicator without a replica, until it receives {@link Start}. The same actor serves every
   * restart of the replica. Other nodes know it by its path, and their transport would not find a
   * new actor with that path.
   */
  static Behavior<Command> create(ReplicaEnvironment environment, int shard, ReplicaRefs refs) {
    return Behaviors.receive((context, message) ->
        message instanceof Start start
            ? new Replicator(context, environment, shard, refs, start)
            : Behaviors.same());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder().onAnyMessage(this::on).build();
  }

  private Behavior<Command> on(Command command) {
    switch (command) {
      case FromPeer m -> receive(m);
      case Write m -> batcher.write(m);
      case Read m -> batcher.read(m);
      case OpenSnapshot m -> batcher.read(exports.asked(m));
      case ReadLocal m -> batcher.readLocal(m);
      case Propose m when maintenance.isUnderstood(m.burst()) -> batcher.propose(m.burst());
      case Propose m -> {} // the store proposes it again
      case Flush m -> batcher.flush();
      case Heartbeat m -> maintenanceExecutor.heartbeat();
      case ViewChanged m -> maintenanceExecutor.viewChanged(m);
      case TransferLeadership m -> maintenanceExecutor.transferLeadership(m.target());
      case StepAside m -> maintenanceExecutor.stepAside();
      case BlankSeen m -> maintenance.blankSeen(m.node());
      case AskedIfNeeded m -> maintenanceExecutor.askedIfNeeded(m.node());
      case DescribeCandidate m -> effects.describeCandidate(driver.core());
      case ConsiderVote m -> maintenanceExecutor.consider(m);
      case BeginTerm m -> {
        if (!maintenance.isSteppingAside()) {
          driver.step(new Input.BeginTerm(m.term(), m.transfer()));
        }
      }
      case BecomeLeader m -> maintenanceExecutor.becomeLeader(m);
      case SkipTo m -> maintenanceExecutor.skipTo(m.index());
      case TermSeen m -> driver.step(new Input.TermSeen(m.term()));
      case ShardTimeSeen m -> driver.step(new Input.ShardTimeSeen(m.shardTime()));
      case Captured m -> driver.captured(m.snapshot());
      case Dismissed m -> {
        if (maintenanceExecutor.isRemoved(m)) {
          actors.discard().run();
        }
      }
      case Logged m -> {
        admission.wrote();
        try {
          driver.logged(m.reply());
        } catch (SnapshotNotSavedException e) {
          actors.logFailed().accept(e);
          return end();
        }
      }
      case Settle m -> {
        actors.reads().close();
        return StoppingReplicator.create(log, m.replyTo(), shard, this::end);
      }
      case Start again -> {}
      case Suspend suspend -> {
        return end();
      }
    }
    return this;
  }

  private Behavior<Command> end() {
    driver.ended();
    actors.reads().close();
    actors.edge().accept(LeaderChange.noReplica(shard));
    return idle;
  }

  private void receive(FromPeer m) {
    RaftCore core = driver.core();
    if (!core.rules().isMeantFor(m.to(), core.self())
        || m.lineage() != lineage
        || !admission.mayHear(m.from().address())) {
      return;
    }
    if (m.message() instanceof Message.SnapshotChunk chunk
        && !SnapshotAssembler.isSound(chunk.bytes())) {
      getContext()
          .getLog()
          .warn("shard {}: dropped a damaged snapshot chunk from {}", shard, m.from().id());
      return; // treated as lost: it is sent again
    }
    effects.addresses().learn(m.from());
    driver.step(new Input.Received(m.from().id(), m.message()));
  }
}
