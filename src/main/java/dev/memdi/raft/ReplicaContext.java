package dev.memdi.raft;

import static org.slf4j.event.Level.INFO;
import static org.slf4j.event.Level.WARN;

import dev.memdi.api.Changes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.durable.BlockingWorker;
import dev.memdi.durable.DamagedLog;
import dev.memdi.durable.DurableLog;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.ReplicaIdentity;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.storage.LogEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** The state that all stages of a replica share and pass on. */
final class ReplicaContext {
  /** The pause before a failed operation on the log is retried. */
  static final Duration PAUSE = Duration.ofSeconds(1);

  /** How often a stage checks whether the actors of the earlier stage have stopped. */
  static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private static final List<String> LASTING = List.of("replicator", "elections");
  private static final Duration ASK_INTERVAL = Duration.ofSeconds(1);

  final ActorContext<ShardReplica.Command> actor;
  final TimerScheduler<ShardReplica.Command> timers;
  final ReplicaEnvironment environment;
  final int shard;
  final ShardReplica.StoreFactory stores;
  final DirectReads reads;
  final Consumer<LeaderChange> edge;
  final ReplicaRefs refs;

  /** The latest view of the cluster. */
  ShardReplica.ViewChanged cluster =
      new ShardReplica.ViewChanged(ClusterView.EMPTY, new TreeSet<>());

  /** The number of times that the replica's actors were started. */
  long starts;

  private Optional<ActorRef<Replicator.Command>> replicator = Optional.empty();
  private Optional<ActorRef<ElectionCoordinator.Command>> elections = Optional.empty();

  /** The place of the replica's quarantined log, until no replica needs it. */
  private Optional<String> quarantinePlace = Optional.empty();

  private boolean disposing;

  private final List<String> logNames;
  private int logsPassed;

  /** Whether the node is stopping, so that this replica must not become leader. */
  boolean steppingAside;

  /** The identity that the node's next replica takes. No two replicas have the same. */
  private NodeId nextIdentity;

  ReplicaContext(
      ActorContext<ShardReplica.Command> actor,
      TimerScheduler<ShardReplica.Command> timers,
      ReplicaEnvironment environment,
      int shard,
      ShardReplica.StoreFactory stores,
      DirectReads reads,
      Consumer<LeaderChange> edge) {
    this.actor = actor;
    this.timers = timers;
    this.environment = environment;
    this.shard = shard;
    this.logNames = environment.logNames(shard);
    this.stores = stores;
    this.reads = reads;
    this.edge = edge;
    this.refs = ReplicaRefs.guarded(actor.getSystem(), shard);
    this.nextIdentity = environment.self().id();
  }

  /** Logs a line about this shard. */
  void log(Level level, String text, @Nullable Object... values) {
    actor.getLog().atLevel(level).log(Keyspaces.nameOf(shard) + ": " + text, values);
  }

  /** The name of this replica's log, if there are logs. */
  String logName() {
    return logNames.get(logsPassed % logNames.size());
  }

  /** Turns to the next name that the log may have, and after the last to the first, for good. */
  boolean tryOtherLog() {
    if (logNames.size() == 1 || logsPassed == logNames.size()) {
      return false;
    }
    logsPassed++;
    tryAgainIn(Duration.ZERO);
    return true;
  }

  void tryAgainIn(Duration time) {
    timers.startSingleTimer(ShardReplica.TryAgain.class, new ShardReplica.TryAgain(), time);
  }

  /** Writes a change while no replicator runs. The reply is {@link ShardReplica.Logged}. */
  void write(ActorRef<DurableLog.Command<LogEvent>> log, DurableChange change, long ticket) {
    var replyTo = actor.messageAdapter(DurableLog.Reply.class, ShardReplica.Logged::new);
    log.tell(new DurableLog.Append<>(List.of(LogEvent.of(change)), ticket, replyTo));
  }

  /**
   * The place of the quarantined log, if there is one because the replica is not up to date yet.
   */
  Optional<String> findQuarantined() {
    quarantinePlace =
        environment
            .log()
            .flatMap(plugins -> DamagedLog.place(actor.getSystem(), logName(), plugins));
    disposing = false;
    environment.stores().ifPresent(stores -> stores.setQuarantined(quarantinePlace.isPresent()));
    if (quarantinePlace.isPresent()) {
      timers.startTimerWithFixedDelay(
          ShardReplica.AskDue.class, new ShardReplica.AskDue(), ASK_INTERVAL);
    }
    environment.listener().quarantined(shard, quarantinePlace);
    return quarantinePlace;
  }

  /** Asks the other replicas: the shard's leader knows. */
  private void askIfQuarantinedIsNeeded() {
    for (ClusterView.Node node : view().nodes()) {
      Peer peer = new Peer(node.id(), node.address());
      if (node.reachable() && !peer.equals(environment.self())) {
        refs.replica(peer).tell(new ShardReplica.AskIfNeeded(environment.self(), peer.id()));
      }
    }
  }

  void handle(ShardReplica.OfQuarantine command) {
    switch (command) {
      case ShardReplica.AskDue _ -> askIfQuarantinedIsNeeded();
      case ShardReplica.NotNeeded told when isForMe(told.to()) -> deleteQuarantined();
      case ShardReplica.NotNeeded _ -> {}
      case ShardReplica.Disposed disposed -> disposed(disposed.told());
    }
  }

  /**
   * Deletes the quarantined log. The replica is up to date, or the shard is complete without it: a
   * majority of intact logs has everything that was committed. Tried once, until the log is read
   * again.
   */
  void deleteQuarantined() {
    if (quarantinePlace.isPresent() && !disposing) {
      disposing = true;
      timers.cancel(ShardReplica.AskDue.class);
      actor.spawnAnonymous(
          DamagedLog.dispose(
              logName(),
              environment.log().orElseThrow(),
              actor.messageAdapter(DamagedLog.Disposed.class, ShardReplica.Disposed::new)));
    }
  }

  void disposed(DamagedLog.Disposed told) {
    String place = quarantinePlace.orElse("");
    if (told.failure().isPresent()) {
      String why = DurableLog.reason(told.failure().get());
      log(WARN, "can't delete the quarantined log {}: {}", place, why);
    } else {
      log(INFO, "deleted the quarantined log {}, which is not needed any more", place);
      quarantinePlace = Optional.empty();
      environment.stores().ifPresent(stores -> stores.setQuarantined(false));
      deleteUnusedStores();
      environment.listener().quarantined(shard, quarantinePlace);
    }
  }

  ClusterView view() {
    return cluster.view();
  }

  /** The identity and the address of the node's next replica. */
  Peer next() {
    return new Peer(nextIdentity, environment.self().address());
  }

  /** The node has a replica with that identity. */
  void created(NodeId identity) {
    if (ReplicaIdentity.isOf(nextIdentity, identity)) {
      nextIdentity = ReplicaIdentity.next(identity);
    }
  }

  /** Whether the node's next replica has to take this identity, since earlier ones are removed. */
  boolean skipTo(NodeId identity) {
    boolean later = ReplicaIdentity.isLater(identity, nextIdentity);
    nextIdentity = later ? identity : nextIdentity;
    return later;
  }

  /** Whether a message is meant for this incarnation of the node. */
  boolean isForMe(NodeId to) {
    return to.equals(environment.self().id());
  }

  void send(List<ShardBootstrap.Send> sends) {
    for (ShardBootstrap.Send send : sends) {
      refs.replica(send.to())
          .tell(new ShardReplica.BootstrapMessage(send.to().id(), send.message()));
    }
  }

  /** Answers a command for a replica whose actors do not run. */
  Behavior<ShardReplica.Command> holdsNothing(ShardReplica.AtAnyTime command) {
    return switch (command) {
      case ShardReplica.ViewChanged changed -> {
        cluster = changed;
        yield Behaviors.same();
      }
      case ShardReplica.ReadChanges read -> {
        read.replyTo().tell(new Changes(shard, read.from(), 0, false, List.of()));
        yield Behaviors.same();
      }
      case ShardReplica.AwaitKeys _, ShardReplica.Erase _ -> Behaviors.same(); // they are retried
      case ShardReplica.StepAside aside -> Behaviors.stopped();
      case ShardReplica.Drop drop -> DroppedReplica.begin(this);
      case ShardReplica.Settle settle -> {
        settle.replyTo().tell(new ShardReplica.Settled(shard));
        yield Behaviors.same();
      }
    };
  }

  /** The actors that other nodes send messages to. They outlive restarts of the replica. */
  ActorRef<Replicator.Command> replicator() {
    if (replicator.isEmpty()) {
      replicator =
          Optional.of(spawn(Replicator.create(environment, logName(), refs), "replicator"));
    }
    return replicator.get();
  }

  ActorRef<ElectionCoordinator.Command> elections() {
    if (elections.isEmpty()) {
      elections = Optional.of(spawn(ElectionCoordinator.idle(environment, refs), "elections"));
    }
    return elections.get();
  }

  /** Stops the replica's actors, except those that {@code spared} selects. */
  void stopActors(Predicate<ActorRef<Void>> spared) {
    replicator.ifPresent(ref -> ref.tell(new Replicator.Suspend()));
    elections.ifPresent(ref -> ref.tell(new ElectionCoordinator.Suspend()));
    for (ActorRef<Void> child : List.copyOf(actor.getChildren())) {
      boolean lasting = LASTING.contains(child.path().name());
      if (!lasting && !spared.test(child)) {
        actor.unwatch(child);
        actor.stop(child);
      }
    }
  }

  /** The number of actors that have not stopped yet. */
  int left() {
    return (int)
        actor.getChildren().stream()
            .filter(child -> !LASTING.contains(child.path().name()))
            .count();
  }

  /**
   * Deletes the stores in an engine that no snapshot names, unless the log is in quarantine.
   *
   * @return the actor that does it and then stops, if there is an engine
   */
  Optional<ActorRef<Runnable>> deleteUnusedStores() {
    return environment
        .stores()
        .map(stores ->
            actor.spawnAnonymous(
                BlockingWorker.once(stores::deleteUnused), DispatcherSelector.blocking()));
  }

  /** The log has no snapshot, and the replica's actors have stopped: its stores are obsolete. */
  Optional<ActorRef<Runnable>> deleteAllStores() {
    environment.stores().ifPresent(stores -> stores.abandon(true));
    return deleteUnusedStores();
  }

  /**
   * Spawns an actor that reads or writes the table, off the event loops if that is in an engine.
   */
  <T> ActorRef<T> spawnForTable(Behavior<T> behavior, String name, String dispatcher) {
    return environment.stores().isEmpty()
        ? spawn(behavior, name)
        : spawnOn(behavior, name, dispatcher);
  }

  <T> ActorRef<T> spawnOn(Behavior<T> behavior, String name, String dispatcher) {
    ActorRef<T> child = actor.spawn(behavior, name, DispatcherSelector.fromConfig(dispatcher));
    actor.watch(child);
    return child;
  }

  <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
    ActorRef<T> child = actor.spawn(behavior, name, DispatcherSelector.sameAsParent());
    actor.watch(child);
    return child;
  }
}
