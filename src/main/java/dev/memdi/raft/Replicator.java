package dev.memdi.raft;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.cluster.actor.Actor;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.durable.DurableLog;
import dev.memdi.raft.ShardReplica.Erase;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.VoteRequest;
import dev.memdi.raft.core.log.LogPosition;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.maintenance.MaintenancePlan;
import dev.memdi.raft.storage.InitialState;
import dev.memdi.raft.storage.LogWriter;
import dev.memdi.raft.storage.SnapshotNotSavedException;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.SnapshotAssembler;
import dev.memdi.store.Store;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Owns a replica's term, vote, log and commit index. {@link CoreDriver} passes each message to
 * {@link RaftCore}. Requests of edges wait in a {@link RequestBatcher} and become one step.
 */
public final class Replicator extends Actor<Replicator.Command> {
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
   * Requests a snapshot of the state, at least as new as a linearizable read. The answer is {@link
   * SnapshotExporter.Opened} or {@link RejectedBurst}.
   */
  public record OpenSnapshot(
      long number, ActorRef<SnapshotExporter.Reply> replyTo, ActorRef<RejectedBurst> rejectTo)
      implements Command, RemoteMessage {}

  /**
   * Requests about {@code maxBytes} of the committed entries after a position. Only a leader
   * answers.
   *
   * @param reader tells apart the archivers that follow the log
   */
  public record ReadLog(long reader, LogPosition after, int maxBytes, ActorRef<LogPage> replyTo)
      implements Command, RemoteMessage {}

  /** Reads of this replica's current state, which may be old. A learner lets its leader answer. */
  public record ReadLocal(List<NumberedRead> reads, ActorRef<Answers> replyTo)
      implements Command, RemoteMessage {}

  /** Reads of what this very replica holds, even if it is a learner. */
  public record ReadHere(ReadLocal read) implements Command {}

  /**
   * Transfers leadership to that node, because an operator chose it, or to the best successor. The
   * sender also informs the chosen node, so that its leadership is not rebalanced away.
   */
  public record TransferLeadership(Optional<NodeId> target) implements Command, RemoteMessage {}

  /** The leader skips the indices up to this one, for a restore. Other replicas ignore it. */
  public record SkipTo(long index) implements Command, RemoteMessage {}

  /** Commands to the whole replica, which its supervisor passes on. */
  sealed interface Forwarded extends Command
      permits ShardReplica.ViewChanged, ShardReplica.StepAside, ShardReplica.Settle, Erase {}

  /** A command of the store itself, such as an expiry. Dropped if this replica does not lead. */
  record Propose(Burst burst) implements Command {}

  /** Rechecks writes that wait for eviction or for the store. */
  record Readmit() implements Command {}

  record Heartbeat() implements Command {}

  record SendDeferred() implements Command {}

  record DescribeCandidate() implements Command {}

  record ConsiderVote(Peer candidate, VoteRequest voteRequest, boolean preVote)
      implements Command {}

  record BeginTerm(long term, boolean transfer) implements Command {}

  record BecomeLeader(long term, List<NodeId> supporters, List<NodeId> suspects)
      implements Command {}

  record TermSeen(long term) implements Command {}

  record ShardTimeSeen(long shardTime) implements Command {}

  /** A snapshot of the applied state, for followers that lack it or for the log. */
  record Captured(ShardSnapshot snapshot) implements Command {}

  record Logged(DurableLog.Reply reply) implements Command {}

  /** Runs a task of a worker on this actor's thread. */
  record Resume(long runId, Runnable task) implements Command {}

  /** Passes the requests that have arrived to the core. */
  record Flush() implements Command {}

  /** The replica on that node holds no data of the shard. */
  record BlankSeen(NodeId node) implements Command {}

  record AskedIfNeeded(Peer node) implements Command {}

  /**
   * The leader of that term has no such member, or ({@code certain}) has removed it.
   *
   * @param recovered whether the replica was created in an earlier run of the node
   */
  record Dismissed(long term, boolean certain, boolean recovered) implements Command {}

  /** Starts a replica; {@code runId} tells its log's replies from those to an earlier run. */
  record Start(long runId, InitialState initialState, ReplicaActors actors) implements Command {}

  /** Stops the replicator until the next {@link Start}. Its state is void. */
  record Suspend() implements Command {}

  private final ReplicatorContext shared;
  private final int shard;
  private final AdmissionStatus admission;
  private final ReplicaActors actors;
  private final Behavior<Command> idle; // the behavior without a replica
  private final MaintenancePlan plan;
  private final CoreDriver driver;
  private final RequestBatcher batcher;
  private final WriteAdmission writeAdmission;
  private final ReadAdmission readAdmission;
  private final BusyReports busy;
  private final MaintenanceExecutor maintenance;
  private Optional<ActorRef<ShardReplica.Settled>> settledTo = Optional.empty();

  private Replicator(
      ActorContext<Command> context,
      ReplicaEnvironment environment,
      String logName,
      ReplicaRefs refs,
      Start start) {
    super(context);
    InitialState initialState = start.initialState();
    this.idle = create(environment, logName, refs);
    this.shared = new ReplicatorContext(context, environment, logName, refs, start);
    this.shard = shared.shard;
    this.admission = AdmissionStatus.of(context.getSystem());
    this.actors = start.actors();
    this.plan =
        new MaintenancePlan(
            environment::cluster,
            environment.keyspace().durability(),
            shard,
            environment.self().id(),
            replica -> environment.unreadyIndexes().has(shard, replica));
    this.driver = new CoreDriver(shared, initialState, context.getLog());
    this.batcher = new RequestBatcher(shared, driver);
    this.writeAdmission = new WriteAdmission(shared, driver, batcher);
    this.readAdmission = new ReadAdmission(shared, driver, batcher);
    this.maintenance = new MaintenanceExecutor(shared, plan, driver, context.getLog());
    this.busy = new BusyReports(shared, driver);
    actors.reads().open(actors.publishedTable());
    initialState.snapshot().ifPresent(driver::install);
  }

  /**
   * A replicator without a replica, until it receives {@link Start}. The same actor serves every
   * restart of the replica. Other nodes know it by its path, and their transport would not find a
   * new actor with that path.
   */
  static Behavior<Command> create(
      ReplicaEnvironment environment, String logName, ReplicaRefs refs) {
    return Behaviors.receive((context, message) ->
        message instanceof Start start
            ? new Replicator(context, environment, logName, refs, start)
            : Behaviors.same());
  }

  @Override
  protected void onStop() {
    driver.releaseMemory();
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case FromPeer m -> receive(m);
      case Write m -> {
        busy.askedBy(m.replyTo());
        writeAdmission.write(m);
      }
      case Read m -> {
        busy.askedBy(m.replyTo());
        readAdmission.read(m);
      }
      case OpenSnapshot m -> readAdmission.openSnapshot(m);
      case ReadLog m -> driver.readLog(m);
      case ReadLocal m -> {
        busy.askedBy(m);
        readAdmission.readLocal(m);
      }
      case ReadHere m -> readAdmission.readHere(m.read());
      case Propose m -> batcher.propose(m.burst());
      case Flush m -> batcher.flush();
      case SendDeferred m -> batcher.sendDeferred();
      case Readmit m -> writeAdmission.readmit();
      case Heartbeat m -> heartbeat();
      case ShardReplica.ViewChanged m -> viewChanged(m);
      case TransferLeadership m -> maintenance.transferLeadership(m.target());
      case ShardReplica.StepAside m -> maintenance.stepAside();
      case Erase m -> driver.erase(m);
      case BlankSeen m -> plan.blankSeen(m.node());
      case AskedIfNeeded m -> maintenance.askedIfNeeded(m.node());
      case DescribeCandidate m -> maintenance.describeCandidate();
      case ConsiderVote m -> maintenance.consider(m);
      case BeginTerm m when plan.isSteppingAside() -> {}
      case BeginTerm m -> driver.step(new Input.BeginTerm(m.term(), m.transfer()));
      case BecomeLeader m -> maintenance.becomeLeader(m);
      case SkipTo m -> maintenance.skipTo(m.index());
      case TermSeen m -> driver.step(new Input.TermSeen(m.term()));
      case ShardTimeSeen m -> driver.step(new Input.ShardTimeSeen(m.shardTime()));
      case Captured m -> driver.captured(m.snapshot());
      case Resume m when m.runId() == shared.runId -> {
        m.task().run();
        driver.resume();
      }
      case Resume m -> {}
      case Dismissed m when maintenance.isRemoved(m) -> actors.discard().run();
      case Dismissed m -> {}
      case Logged m -> {
        admission.wrote();
        try {
          driver.logged(m.reply());
        } catch (SnapshotNotSavedException e) {
          actors.logFailed().accept(e);
          return end();
        }
      }
      case ShardReplica.Settle m -> {
        return settle(m.replyTo());
      }
      case Start again -> {}
      case Suspend suspend -> {
        return end();
      }
    }
    writeAdmission.rejectIfDeposed();
    readAdmission.reviewExports();
    batcher.resume();
    return this;
  }

  private void viewChanged(ShardReplica.ViewChanged changed) {
    shared.view = changed.view();
    batcher.viewChanged(changed.view());
    driver.retention().lags().viewChanged(changed.view());
    maintenance.viewChanged(changed);
  }

  private void heartbeat() {
    writeAdmission.reportLargeEntries(driver.noteTransfers());
    maintenance.heartbeat();
    writeAdmission.reviewEviction();
    busy.reportCatchUp();
    if (driver.pressure().takeProgressOfHugeFlush()) {
      busy.send(() -> {}); // to clients, that flush is a part of the long command
    }
  }

  private Behavior<Command> end() {
    driver.ended();
    actors.publishedTable().abandon();
    actors.reads().close();
    actors.edge().accept(LeaderChange.noReplica(shard));
    return idle;
  }

  /**
   * Ends the replica's work at a clean stop. The replicator sends nothing more, so it acknowledges
   * nothing after its log is marked as complete.
   */
  private Behavior<Command> settle(ActorRef<ShardReplica.Settled> replyTo) {
    actors.reads().close();
    settledTo = Optional.of(replyTo);
    shared.log.ifPresent(writer -> writer.settle(actors.publishedTable().isBusy()));
    writeRest();
    return Behaviors.receiveMessage(this::whileSettling);
  }

  private Behavior<Command> whileSettling(Command command) {
    if (command instanceof Suspend) {
      reportSettled(); // the log or the engine has failed: this stop is like a crash
      return end();
    }
    if (command instanceof Captured captured && shared.log.isPresent()) {
      shared.log.get().captured(captured.snapshot(), driver.core());
      writeRest();
    }
    if (command instanceof Logged logged && shared.log.isPresent()) {
      try {
        var _ = shared.log.get().durable(logged.reply());
        writeRest();
      } catch (SnapshotNotSavedException e) {
        reportSettled(); // nothing more is written: this stop is like a crash
      }
    }
    return Behaviors.same();
  }

  private void writeRest() {
    if (shared.log.isPresent() && shared.log.get().wantsLastSnapshot()) {
      actors.store().tell(new Store.Capture(shared.capturedTo, false));
    }
    while (shared.log.flatMap(LogWriter::writeNext).isPresent()) {
      // a batch without changes; the effects that waited for it are dropped
    }
    if (shared.log.map(LogWriter::isIdle).orElse(true)) {
      reportSettled();
    }
  }

  private void reportSettled() {
    actors.publishedTable().abandon(); // the next start applies a long command again
    settledTo.ifPresent(replyTo -> replyTo.tell(new ShardReplica.Settled(shard)));
    settledTo = Optional.empty();
  }

  private void receive(FromPeer m) {
    RaftCore core = driver.core();
    if (!core.rules().isMeantFor(m.to(), core.self())
        || m.lineage() != shared.lineage
        || !admission.mayHear(m.from().address())) {
      return;
    }
    if (m.message() instanceof Message.SnapshotChunk chunk
        && !SnapshotAssembler.isSound(chunk.bytes())) {
      context
          .getLog()
          .warn(
              "{}: dropped a damaged snapshot chunk from {}",
              Keyspaces.nameOf(shard),
              m.from().id());
      return; // treated as lost: it is sent again
    }
    driver.addresses().learn(m.from());
    driver.receive(new Input.Received(m.from().id(), m.message()));
  }
}
