package dev.memdi.raft;

import static org.slf4j.event.Level.INFO;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.actor.Actor;
import dev.memdi.durable.DurableLog;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.storage.InitialState;
import dev.memdi.raft.storage.LogEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * A replica that holds no data of its shard. It waits until the shard is created, or until the
 * leader adds it as a member. If there is a log, that is written first.
 *
 * <p>It sends nothing and has no timer once it knows that the shard exists elsewhere, or has
 * nothing to report or propose. A change of the cluster wakes it to propose, and a leader that does
 * not know yet that it is blank wakes it to report.
 */
final class BlankReplica extends Actor<ShardReplica.Command> {
  private static final long NOTED = 1;
  private static final long CREATING = 2;
  private static final Duration ANNOUNCE_INTERVAL = Duration.ofMillis(200);

  /** How long a replica leaves the proposal to the first node, after that node has asked it. */
  private static final Duration HOLDS_BACK = Duration.ofSeconds(1);

  private final ReplicaContext replica;
  private final Optional<ActorRef<DurableLog.Command<LogEvent>>> log;
  private final Peer self;
  private boolean mayBootstrap;
  private ShardBootstrap bootstrap;
  private boolean isReported; // a member has answered its report, and no leader has asked since
  private long announcedAt;
  private long askedAt; // by the first node
  private Optional<DurableChange.Created> creating = Optional.empty();

  /**
   * @param log empty if replicas are only in memory
   * @param mayBootstrap false if the replica has lost its data of the shard: the shard exists then,
   *     and the replica must not help to bootstrap another
   */
  BlankReplica(
      ReplicaContext replica,
      Optional<ActorRef<DurableLog.Command<LogEvent>>> log,
      boolean mayBootstrap) {
    super(replica.actor);
    this.replica = replica;
    this.log = log;
    this.mayBootstrap = mayBootstrap;
    this.self = replica.next();
    this.bootstrap = ShardBootstrap.blank(replica.environment.self());
    replica.environment.listener().blank(replica.shard);
    replica.environment.use().left(replica.shard);
    replica.environment.gate().found(replica.shard, !mayBootstrap);
    announcedAt = replica.environment.clock().nanos() - ANNOUNCE_INTERVAL.toNanos();
    askedAt = announcedAt - HOLDS_BACK.toNanos();
    wake();
  }

  /**
   * Replaces a removed replica that has no log. The blank replica starts when the old actors have
   * stopped, so that their memory is free.
   */
  static Behavior<ShardReplica.Command> afterRemoval(ReplicaContext replica) {
    replica.stopActors(child -> false);
    replica.tryAgainIn(ReplicaContext.POLL_INTERVAL);
    return Behaviors.receiveMessage(command -> {
      if (command instanceof ShardReplica.AtAnyTime asked) {
        return replica.holdsNothing(asked);
      }
      if (command instanceof ShardReplica.TryAgain) {
        if (replica.left() == 0) {
          return new BlankReplica(replica, Optional.empty(), true);
        }
        replica.tryAgainIn(ReplicaContext.POLL_INTERVAL);
      }
      return Behaviors.same();
    });
  }

  /** Announces itself as soon as the interval since the last time allows. */
  private void wake() {
    long since = replica.environment.clock().nanos() - announcedAt;
    wakeAfter(Duration.ofNanos(Math.max(0, ANNOUNCE_INTERVAL.toNanos() - since)));
  }

  private void wakeAfter(Duration delay) {
    if (!replica.timers.isTimerActive(ShardReplica.BootstrapDue.class)) {
      replica.timers.startTimerWithFixedDelay(
          ShardReplica.BootstrapDue.class,
          new ShardReplica.BootstrapDue(),
          delay,
          ANNOUNCE_INTERVAL);
    }
  }

  private void rest() {
    replica.timers.cancel(ShardReplica.BootstrapDue.class);
  }

  @Override
  protected Behavior<ShardReplica.Command> onTerminated(Terminated ended) {
    return RecoveringReplica.logFailed(replica, DurableLog.causeOf(ended));
  }

  @Override
  protected Behavior<ShardReplica.Command> on(ShardReplica.Command command) {
    return switch (command) {
      case ShardReplica.BootstrapDue due -> announce();
      case ShardReplica.BootstrapMessage about ->
          replica.isForMe(about.to()) || about.to().equals(self.id())
              ? hear(about.message())
              : this;
      case ShardReplica.Invite invite -> {
        if (replica.environment.rules().isMeantFor(invite.to(), self.id())) {
          yield begin(invite.initialVoters(), invite.to());
        }
        isReported = false;
        wake(); // the leader takes an earlier replica for a member
        yield this;
      }
      case ShardReplica.OfQuarantine about -> {
        replica.handle(about);
        yield this;
      }
      case ShardReplica.Logged logged ->
          creating.isPresent() && logged.reply().ticket() == CREATING
              ? activate(creating.get())
              : this;
      case ShardReplica.ViewChanged changed -> {
        boolean differs = !changed.view().equals(replica.view());
        replica.cluster = changed;
        if (differs) {
          wake();
        }
        yield this;
      }
      case ShardReplica.Dismiss dismiss -> {
        if (creating.isEmpty() && replica.skipTo(dismiss.to())) {
          yield new BlankReplica(replica, log, mayBootstrap); // removed before it was created
        }
        isReported = false;
        wake(); // the leader does not know that it is blank
        yield this;
      }
      case ShardReplica.Erase erase -> {
        log.ifPresent(present -> present.tell(new DurableLog.Refresh<>()));
        erase.whenDone().accept(replica.environment.stores());
        yield this;
      }
      case ShardReplica.AtAnyTime asked -> replica.holdsNothing(asked);
      // meant for an earlier stage, or for a member
      case ShardReplica.OfRecovery _, ShardReplica.Established _, ShardReplica.Discard _ -> this;
      case ShardReplica.LogFailed _, ShardReplica.ConnectionLost _ -> this;
      case ShardReplica.LeaderAwaited _, ShardReplica.AskIfNeeded _ -> this;
    };
  }

  /** Reports that it is blank, and proposes initial voters if it is its turn. */
  private Behavior<ShardReplica.Command> announce() {
    if (creating.isPresent()) {
      return this;
    }
    if (isAgreedVoter()) {
      return begin(replica.environment.agreedVoters().orElseThrow(), self.id());
    }
    announcedAt = replica.environment.clock().nanos();
    List<ShardBootstrap.Send> reports = reports();
    replica.send(reports);
    if (mayBootstrap && !replica.environment.gate().isOpen()) {
      return this; // the timer keeps running, since the gate may open
    }
    if (replica.environment.orderlyStart() && announcedAt - askedAt < HOLDS_BACK.toNanos()) {
      return this;
    }
    ShardBootstrap.Reaction proposal =
        mayBootstrap
            ? bootstrap.prepare(replica.view().holders(), replica.environment.cluster().expect())
            : ShardBootstrap.Reaction.nothing(bootstrap);
    if (reports.isEmpty() && proposal.sends().isEmpty()) {
      rest();
    }
    return react(proposal);
  }

  /**
   * Other nodes can't know by themselves that it is blank if it has a log, or if the node had
   * another replica before. A change of the view repeats no answered report: each node would send
   * one to each other node for nearly each shard, and a leader asks for those that it lacks.
   */
  private List<ShardBootstrap.Send> reports() {
    Peer process = replica.environment.self();
    return isReported || (log.isEmpty() && isFirstOfProcess())
        ? List.of()
        : replica.view().holders().nodes().stream()
            .filter(ClusterView.Node::reachable)
            .map(node -> new Peer(node.id(), node.address()))
            .filter(peer -> !peer.equals(process))
            .map(peer -> new ShardBootstrap.Send(peer, new ShardBootstrap.Message.Blank(self)))
            .toList();
  }

  /**
   * Once a replica is about to join a shard, it promises no other bootstrap. The others would take
   * it for blank although it soon is not.
   */
  private Behavior<ShardReplica.Command> hear(ShardBootstrap.Message message) {
    if (creating.isPresent()) {
      return this;
    }
    if (isAgreedVoter()) {
      return announce(); // it starts with its initial voters, and promises no others
    }
    if (message instanceof ShardBootstrap.Message.Prepare prepare && isFirstOther(prepare.from())) {
      askedAt = replica.environment.clock().nanos();
    }
    if (message instanceof ShardBootstrap.Message.Exists exists
        && !exists.initialVoters().include(self.id())) {
      if (log.isPresent() && mayBootstrap) {
        // The shard exists. Nodes that return before its members must not bootstrap another.
        mayBootstrap = false;
        replica.write(log.orElseThrow(), new DurableChange.Discarded(), NOTED);
      }
      isReported = true;
      rest();
    }
    return (mayBootstrap && replica.environment.gate().isOpen())
            || message instanceof ShardBootstrap.Message.Declare
        ? react(bootstrap.receive(message, replica.view()))
        : this;
  }

  /** Whether that is another node, and no node in view comes before it. */
  private boolean isFirstOther(Peer proposer) {
    return !proposer.equals(replica.environment.self())
        && replica.view().holders().nodes().stream()
            .allMatch(node -> node.id().compareTo(proposer.id()) >= 0);
  }

  /**
   * Whether this is the first replica of its process. Only that one can be an initial voter, which
   * has the identity of its process. A later replica takes part in the bootstrap, since all nodes
   * must, and then waits for the leader to add it.
   */
  private boolean isFirstOfProcess() {
    return self.equals(replica.environment.self());
  }

  /**
   * Whether this process is an agreed initial voter that has not created its replica yet. The
   * others need not be asked: all have the same initial voters from the catalog.
   */
  private boolean isAgreedVoter() {
    return mayBootstrap
        && isFirstOfProcess()
        && replica
            .environment
            .agreedVoters()
            .filter(initialVoters -> initialVoters.include(self.id()))
            .isPresent();
  }

  private Behavior<ShardReplica.Command> react(ShardBootstrap.Reaction reaction) {
    if (reaction.next().earlier().size() > bootstrap.earlier().size()) {
      wakeAfter(ANNOUNCE_INTERVAL); // it has promised, and proposes itself if nothing comes of that
    }
    bootstrap = reaction.next();
    replica.send(reaction.sends());
    return reaction.declared().isPresent() && isFirstOfProcess()
        ? begin(reaction.declared().get(), self.id())
        : this;
  }

  private Behavior<ShardReplica.Command> begin(
      ShardBootstrap.InitialVoters initialVoters, NodeId identity) {
    if (creating.isPresent()) {
      return this;
    }
    DurableChange.Created created =
        new DurableChange.Created(identity, initialVoters, initialVoters.include(identity));
    if (log.isEmpty()) {
      return activate(created);
    }
    creating = Optional.of(created);
    replica.write(log.orElseThrow(), created, CREATING);
    return this;
  }

  private Behavior<ShardReplica.Command> activate(DurableChange.Created created) {
    replica.timers.cancel(ShardReplica.BootstrapDue.class);
    replica.log(INFO, created.initialVoter() ? "created" : "joined");
    return new ActiveReplica(replica, log, InitialState.blank(replica.environment, created));
  }
}
