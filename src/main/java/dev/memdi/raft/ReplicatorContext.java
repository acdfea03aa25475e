package dev.memdi.raft;

import dev.memdi.api.ClusterView;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.journal.RetainedSegments;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.environment.RequestCounter;
import dev.memdi.raft.storage.Flusher;
import dev.memdi.raft.storage.InitialState;
import dev.memdi.raft.storage.LogEvent;
import dev.memdi.raft.storage.LogWriter;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.table.layered.FlushRules;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * What the parts of a {@link Replicator} share during one run of its replica. It does not keep the
 * initial state, whose table and log must be freed once they are replaced.
 */
final class ReplicatorContext {
  final ActorContext<Replicator.Command> actor;
  final ReplicaEnvironment environment;
  final int shard;
  final ShardBootstrap.InitialVoters initialVoters;
  final long lineage;
  final long runId;
  final Peer self;
  final ReplicaRefs refs;
  final ReplicaActors actors;
  final WriteQueue writes;
  final ReadQueue reads = new ReadQueue();
  final RequestCounter requests;
  final Optional<LogWriter> log; // empty if replicas are only in memory
  final ActorRef<ShardSnapshot> capturedTo;
  ClusterView view = ClusterView.EMPTY;

  ReplicatorContext(
      ActorContext<Replicator.Command> actor,
      ReplicaEnvironment environment,
      String logName,
      ReplicaRefs refs,
      Replicator.Start start) {
    InitialState initialState = start.initialState();
    this.actor = actor;
    this.environment = environment;
    this.shard = refs.shard();
    this.initialVoters = initialState.initialVoters();
    this.lineage = initialVoters.lineage();
    this.runId = start.runId();
    this.self = new Peer(initialState.self(), environment.self().address());
    this.refs = refs;
    this.actors = start.actors();
    this.writes = new WriteQueue(shard, environment, actors.publishedTable());
    this.requests = new RequestCounter(actors.reads()::served);
    this.log = actors.log().map(ref -> logWriter(ref, logName, initialState));
    this.capturedTo = actor.messageAdapter(ShardSnapshot.class, Replicator.Captured::new);
  }

  private LogWriter logWriter(
      ActorRef<DurableLog.Command<LogEvent>> ref, String logName, InitialState initialState) {
    return new LogWriter(
        ref,
        actor.messageAdapter(DurableLog.Reply.class, Replicator.Logged::new),
        RetainedSegments.by(logName, actor.getSystem().classicSystem()),
        environment,
        shard,
        initialState,
        runId,
        environment.stores().map(stores -> flusher(stores.rules(), initialState)));
  }

  private Flusher flusher(FlushRules rules, InitialState initialState) {
    return new Flusher(
        actors.publishedTable(),
        actors.store(),
        actors.flushes().orElseThrow(),
        this::run,
        rules,
        environment.memory()::isDiskFullHere,
        initialState.snapshot().isPresent());
  }

  /** Runs a task on the replicator's thread, and then {@link CoreDriver#resume}. Thread-safe. */
  void run(Runnable task) {
    actor.getSelf().tell(new Replicator.Resume(runId, task));
  }

  void runLater(Duration delay, Runnable task) {
    var _ = actor.scheduleOnce(delay, actor.getSelf(), new Replicator.Resume(runId, task));
  }
}
