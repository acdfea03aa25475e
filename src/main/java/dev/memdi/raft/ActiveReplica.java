package dev.memdi.raft;

import static org.slf4j.event.Level.INFO;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.actor.Actor;
import dev.memdi.config.Settings;
import dev.memdi.durable.BlockingWorker;
import dev.memdi.durable.DurableLog;
import dev.memdi.engine.EngineException;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.MembershipPlan;
import dev.memdi.raft.core.ReplicaIdentity;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.storage.InitialState;
import dev.memdi.raft.storage.LogEvent;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.Store;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Runs a replica that holds data of its shard, and supervises its actors. If the log or the storage
 * engine fails, all of them stop and the replica starts again from what is durable. If another
 * actor fails, the replica stops for good.
 */
final class ActiveReplica extends Actor<ShardReplica.Command> {
  private final ReplicaContext replica;
  private final Optional<ActorRef<DurableLog.Command<LogEvent>>> log;
  private final DurableChange.Created created;
  private final ActorRef<Store.Command> store;
  private final ActorRef<Replicator.Command> replicator;
  private final ActorRef<HeartbeatMonitor.Command> heartbeats;
  private final BootstrapRollback rollback;

  ActiveReplica(
      ReplicaContext replica,
      Optional<ActorRef<DurableLog.Command<LogEvent>>> log,
      InitialState initialState) {
    super(replica.actor);
    this.replica = replica;
    this.log = log;
    this.created = initialState.created();
    this.rollback =
        new BootstrapRollback(
            created.initialVoters(), log.isPresent() && initialState.mayRollBackBootstrap());
    ReplicaEnvironment environment = replica.environment;
    Peer self = new Peer(initialState.self(), environment.self().address());
    replica.created(created.self());
    environment.gate().found(replica.shard, true);
    replica.starts++;
    replicator = replica.replicator();
    PublishedTable publishedTable = new PublishedTable();
    if (environment.gate().mayBeginWithLoads()) {
      publishedTable.expectLoads();
    }
    store =
        replica.spawnForTable(
            replica.stores.create(
                replica.shard,
                burst -> replicator.tell(new Replicator.Propose(burst)),
                publishedTable),
            "store-" + replica.starts,
            Settings.ENGINE_READS);
    ActorRef<ElectionCoordinator.Command> elections = replica.elections();
    heartbeats =
        replica.spawn(
            HeartbeatMonitor.create(environment, replicator, elections),
            "heartbeats-" + replica.starts);
    elections.tell(
        new ElectionCoordinator.Start(self, initialState.initialVoters().lineage(), replicator));
    replicator.tell(
        new Replicator.Start(
            replica.starts,
            initialState,
            new ReplicaActors(
                log,
                store,
                publishedTable,
                replica.reads,
                heartbeats,
                elections,
                replica.edge,
                () -> replica.actor.getSelf().tell(new ShardReplica.Established()),
                () -> replica.actor.getSelf().tell(new ShardReplica.Discard(created.self())),
                why -> replica.actor.getSelf().tell(new ShardReplica.LogFailed(why)),
                environment.stores().map(_ -> worker("flushes", Settings.ENGINE_FLUSHES)),
                worker("transfers", Settings.ENGINE_TRANSFERS))));
    replicator.tell(replica.cluster);
    if (replica.steppingAside) {
      replicator.tell(new ShardReplica.StepAside());
    }
    if (isRecovered() ? initialState.isAlone() : isFirstCandidate(initialState)) {
      elections.tell(new ElectionCoordinator.Suspect()); // there is no leader to wait for
    }
  }

  private Executor worker(String name, String dispatcher) {
    return replica.spawnOn(BlockingWorker.create(), name + "-" + replica.starts, dispatcher)::tell;
  }

  @Override
  protected Behavior<ShardReplica.Command> on(ShardReplica.Command command) {
    switch (command) {
      case ShardReplica.BootstrapMessage about -> {
        if (replica.isForMe(about.to())) {
          return answer(about.message());
        }
      }
      case ShardReplica.ReadChanges(var prefix, var from, var detail, var to) ->
          store.tell(new Store.ReadChanges(prefix, from, detail, to));
      case ShardReplica.AwaitKeys(var keys, var to) -> store.tell(new Store.AwaitKeys(keys, to));
      case ShardReplica.ViewChanged changed -> {
        replica.cluster = changed;
        replicator.tell(changed);
      }
      case ShardReplica.ConnectionLost lost ->
          heartbeats.tell(new HeartbeatMonitor.ConnectionLost(lost.node()));
      case ShardReplica.LeaderAwaited awaited ->
          heartbeats.tell(new HeartbeatMonitor.LeaderAwaited());
      case ShardReplica.StepAside aside -> {
        replica.steppingAside = true;
        replicator.tell(aside);
      }
      case ShardReplica.Drop drop -> {
        return DroppedReplica.begin(replica);
      }
      case Replicator.Forwarded other -> replicator.tell(other);
      case ShardReplica.Dismiss dismiss
          when dismiss.lineage() != created.initialVoters().lineage() -> {
        if (rollback.isPossible()) {
          return RecoveringReplica.rollBackCreation(replica); // other nodes bootstrapped the shard
        }
      }
      case ShardReplica.Dismiss dismiss -> {
        boolean certain = ReplicaIdentity.isLater(dismiss.to(), created.self());
        boolean forThisProcess =
            ReplicaIdentity.isOf(replica.environment.self().id(), dismiss.to());
        if (certain || forThisProcess) {
          replicator.tell(new Replicator.Dismissed(dismiss.term(), certain, isRecovered()));
        }
      }
      case ShardReplica.AskIfNeeded asked -> {
        if (replica.isForMe(asked.to())) {
          replicator.tell(new Replicator.AskedIfNeeded(asked.from()));
        }
      }
      case ShardReplica.OfQuarantine about -> replica.handle(about);
      case ShardReplica.LogFailed failed -> {
        return RecoveringReplica.logFailed(replica, failed.why());
      }
      case ShardReplica.Discard discard -> {
        return discard(discard);
      }
      case ShardReplica.Established now -> {
        rollback.established();
        replica.deleteQuarantined();
      }
      // meant for an earlier stage
      case ShardReplica.Invite _, ShardReplica.BootstrapDue _ -> {}
      case ShardReplica.Logged _, ShardReplica.OfRecovery _ -> {}
    }
    return this;
  }

  private Behavior<ShardReplica.Command> discard(ShardReplica.Discard discard) {
    if (!discard.removed().equals(created.self())) {
      return this; // of an earlier replica
    }
    replica.log(INFO, "the replica was removed; its data is deleted");
    return log.isPresent()
        ? RecoveringReplica.discard(replica, log.get())
        : BlankReplica.afterRemoval(replica);
  }

  private Behavior<ShardReplica.Command> answer(ShardBootstrap.Message message) {
    switch (message) {
      case ShardBootstrap.Message.Prepare prepare -> tellOfShard(prepare.from(), prepare.ballot());
      case ShardBootstrap.Message.Blank blank -> {
        replicator.tell(new Replicator.BlankSeen(blank.from().id()));
        tellOfShard(blank.from(), new ShardBootstrap.Ballot(0, created.self()));
        NodeId node = blank.from().id();
        if (replica.view().node(node).isPresent()
            && rollback.isBlank(node)
            && (isRecovered() || rollback.othersAreAMajority())) {
          return RecoveringReplica.rollBackCreation(replica);
        }
      }
      // these come too late
      case ShardBootstrap.Message.Promise _, ShardBootstrap.Message.Outbid _ -> {}
      case ShardBootstrap.Message.Exists _, ShardBootstrap.Message.Declare _ -> {}
    }
    return this;
  }

  private void tellOfShard(Peer blank, ShardBootstrap.Ballot ballot) {
    if (!rollback.mayReport(blank)) {
      return;
    }
    replica
        .refs
        .replica(blank)
        .tell(
            new ShardReplica.BootstrapMessage(
                blank.id(), new ShardBootstrap.Message.Exists(ballot, created.initialVoters())));
  }

  /** Whether the shard is new, and this replica is the initial voter that should lead it. */
  private boolean isFirstCandidate(InitialState state) {
    Settings settings = replica.environment.settings().get();
    // the first voter becomes the first primary, since it leads the first shard
    boolean gathers =
        replica.shard < Keyspaces.SYSTEM_SHARD
            && settings.gathersLeaders(replica.cluster.view().holders().nodes().size());
    return replica.environment.orderlyStart()
        && state.core().term() == 0
        && MembershipPlan.firstCandidate(
                created.initialVoters().configuration(), gathers ? 0 : replica.shard)
            .equals(created.self());
  }

  /** Whether the replica was created in an earlier run of the node, and recovered from its log. */
  private boolean isRecovered() {
    return !ReplicaIdentity.isOf(replica.environment.self().id(), created.self());
  }

  @Override
  protected Behavior<ShardReplica.Command> onTerminated(Terminated terminated) {
    Throwable cause = DurableLog.causeOf(terminated);
    if (log.filter(ref -> ref.path().equals(terminated.getRef().path())).isPresent()) {
      return RecoveringReplica.logFailed(replica, cause);
    }
    if (EngineException.in(cause).isPresent()) {
      return RecoveringReplica.engineFailed(replica, EngineException.in(cause).get());
    }
    context
        .getLog()
        .error(
            "{}: the replica failed and has stopped; restart the node to replace it",
            Keyspaces.nameOf(replica.shard),
            cause);
    replica.environment.listener().failed(replica.shard, cause);
    return Behaviors.stopped(() -> { // the replicator has stopped before
      replica.reads.close();
      replica.edge.accept(LeaderChange.noReplica(replica.shard));
    });
  }
}
