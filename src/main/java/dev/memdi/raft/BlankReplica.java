package dev.memdi.raft;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.durable.DurableLog;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * A replica that holds no data of its shard. It waits until the shard is created, or until the
 * leader adds it as a member. If there is a log, that is written first.
 *
 * <p>It sends nothing and needs no timer while nobody needs it: when a replica elsewhere has told
 * it that the shard exists, and when it has nothing to say. A change of the cluster, or a leader
 * that does not know yet that it is blank, wakes it again.
 */
final class BlankReplica extends AbstractBehavior<ShardReplica.Command> {
  private static final long NOTED = 1;
  private static final long FOUNDING = 2;
  private static final Duration CANVASS_INTERVAL = Duration.ofMillis(200);

  /** How long a replica leaves the proposal to the first node, after that node has asked it. */
  private static final Duration HOLDS_BACK = Duration.ofSeconds(1);

  private final ReplicaContext replica;
  private final Optional<ActorRef<DurableLog.Command<LogEvent>>> log;
  private final Peer self;
  private boolean mayFound;
  private ShardBootstrap birth;
  private long canvassedAt;
  private long askedAt; // by the first node
  private Optional<DurableChange.Founded> founding = Optional.empty();

  /**
   * @param log empty if replicas are only in memory
   * @param mayFound false if the replica has lost its data of the shard: the shard exists then, and
   *     the replica must not help to found another
   */
  BlankReplica(
      ReplicaContext replica,
      Optional<ActorRef<DurableLog.Command<LogEvent>>> log,
      boolean mayFound) {
    super(replica.actor);
    this.replica = replica;
    this.log = log;
    this.mayFound = mayFound;
    this.self = replica.next();
    this.birth = ShardBootstrap.blank(replica.environment.self());
    replica.environment.listener().unborn(replica.shard);
    replica.environment.use().left(replica.shard);
    canvassedAt = replica.environment.clock().nanos() - CANVASS_INTERVAL.toNanos();
    askedAt = canvassedAt - HOLDS_BACK.toNanos();
    wake();
  }

  /** Canvasses as soon as the interval since the last time allows. */
  private void wake() {
    long since = replica.environment.clock().nanos() - canvassedAt;
    wakeAfter(Duration.ofNanos(Math.max(0, CANVASS_INTERVAL.toNanos() - since)));
  }

  private void wakeAfter(Duration delay) {
    if (!replica.timers.isTimerActive(ShardReplica.BootstrapDue.class)) {
      replica.timers.startTimerWithFixedDelay(
          ShardReplica.BootstrapDue.class,
          new ShardReplica.BootstrapDue(),
          delay,
          CANVASS_INTERVAL);
    }
  }

  private void rest() {
    replica.timers.cancel(ShardReplica.BootstrapDue.class);
  }

  @Override
  public Receive<ShardReplica.Command> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::on)
        .onSignal(
            Terminated.class,
            ended -> RecoveringReplica.logFailed(replica, DurableLog.causeOf(ended)))
        .build();
  }

  private Behavior<ShardReplica.Command> on(ShardReplica.Command command) {
    return switch (command) {
      case ShardReplica.BootstrapDue due -> canvass();
      case ShardReplica.BootstrapMessage about ->
          replica.isForMe(about.to()) || about.to().equals(self.id())
              ? hear(about.message())
              : this;
      case ShardReplica.Invite invite -> {
        if (replica.environment.rules().isMeantFor(invite.to(), self.id())) {
          yield begin(invite.founders(), invite.to());
        }
        wake(); // the leader takes an earlier replica for a member
        yield this;
      }
      case ShardReplica.AskDue due -> {
        replica.askIfQuarantinedIsNeeded();
        yield this;
      }
      case ShardReplica.NotNeeded told -> {
        replica.notNeeded(told);
        yield this;
      }
      case ShardReplica.Disposed disposed -> {
        replica.disposed(disposed.told());
        yield this;
      }
      case ShardReplica.Logged logged ->
          founding.isPresent() && logged.reply().ticket() == FOUNDING ? born(founding.get()) : this;
      case ShardReplica.ViewChanged changed -> {
        boolean differs = !changed.view().equals(replica.view);
        replica.viewChanged(changed);
        if (differs) {
          wake();
        }
        yield this;
      }
      case ShardReplica.Dismiss dismiss -> {
        if (founding.isEmpty() && replica.skipTo(dismiss.to())) {
          yield new BlankReplica(replica, log, mayFound); // removed before it was founded
        }
        wake(); // the leader does not know that it is blank
        yield this;
      }
      case ShardReplica.AtAnyTime asked -> replica.holdsNothing(asked);
      case ShardReplica.ConnectionLost lost -> this;
      case ShardReplica.LeaderAwaited awaited -> this;
      case ShardReplica.Established late -> this;
      case ShardReplica.AskIfNeeded asked -> this;
      case ShardReplica.Discard late -> this;
      case ShardReplica.LogFailed late -> this;
      case ShardReplica.Recovered late -> this;
      case ShardReplica.Unreadable late -> this;
      case ShardReplica.Loaded late -> this;
      case ShardReplica.GivenUp late -> this;
      case ShardReplica.BegunAnew late -> this;
      case ShardReplica.TryAgain late -> this;
    };
  }

  /** Reports that it is blank, and proposes founders if it is its turn. */
  private Behavior<ShardReplica.Command> canvass() {
    if (founding.isPresent()) {
      return this;
    }
    if (isAppointed()) {
      return begin(replica.environment.appointed().orElseThrow(), self.id());
    }
    canvassedAt = replica.environment.clock().nanos();
    List<ShardBootstrap.Send> reports = reports();
    replica.send(reports);
    if (replica.environment.orderlyStart() && canvassedAt - askedAt < HOLDS_BACK.toNanos()) {
      return this;
    }
    ShardBootstrap.Reaction proposal =
        mayFound
            ? birth.prepare(replica.view, replica.environment.cluster().expect())
            : ShardBootstrap.Reaction.nothing(birth);
    if (reports.isEmpty() && proposal.sends().isEmpty()) {
      rest();
    }
    return react(proposal);
  }

  /**
   * Other nodes can't know by themselves that it is blank if it has a log, or if the node had
   * another replica before.
   */
  private List<ShardBootstrap.Send> reports() {
    Peer process = replica.environment.self();
    return log.isEmpty() && isFirstOfProcess()
        ? List.of()
        : replica.view.nodes().stream()
            .filter(ClusterView.Node::reachable)
            .map(node -> new Peer(node.id(), node.address()))
            .filter(peer -> !peer.equals(process))
            .map(peer -> new ShardBootstrap.Send(peer, new ShardBootstrap.Message.Blank(self)))
            .toList();
  }

  /**
   * Once a replica is about to join a shard, it makes no promises to found another: the others
   * would take it for blank although it soon is not.
   */
  private Behavior<ShardReplica.Command> hear(ShardBootstrap.Message message) {
    if (founding.isPresent()) {
      return this;
    }
    if (isAppointed()) {
      return canvass(); // it starts with its founders, and promises no others
    }
    if (message instanceof ShardBootstrap.Message.Prepare prepare && isFirstOther(prepare.from())) {
      askedAt = replica.environment.clock().nanos();
    }
    if (message instanceof ShardBootstrap.Message.Born born
        && !born.founders().include(self.id())) {
      if (log.isPresent() && mayFound) {
        // The shard exists. Nodes that return before its members must not found another.
        mayFound = false;
        write(new DurableChange.Discarded(), NOTED);
      }
      rest();
    }
    return mayFound || message instanceof ShardBootstrap.Message.Declare
        ? react(birth.receive(message, replica.view))
        : this;
  }

  /** Whether that is another node, and no node in view comes before it. */
  private boolean isFirstOther(Peer proposer) {
    return !proposer.equals(replica.environment.self())
        && replica.view.nodes().stream().allMatch(node -> node.id().compareTo(proposer.id()) >= 0);
  }

  /**
   * Founders have the identities of their processes. So a later replica promises to found no other
   * shard, since all nodes must, but it is no founder. The leader adds it then.
   */
  private boolean isFirstOfProcess() {
    return self.equals(replica.environment.self());
  }

  /**
   * Whether this process is to found the shard, and has not done so yet. The others need not be
   * asked: all have the same founders from the catalog.
   */
  private boolean isAppointed() {
    return mayFound
        && isFirstOfProcess()
        && replica
            .environment
            .appointed()
            .filter(founders -> founders.include(self.id()))
            .isPresent();
  }

  private Behavior<ShardReplica.Command> react(ShardBootstrap.Reaction reaction) {
    if (reaction.next().earlier().size() > birth.earlier().size()) {
      wakeAfter(CANVASS_INTERVAL); // it has promised, and proposes itself if nothing comes of that
    }
    birth = reaction.next();
    replica.send(reaction.sends());
    return reaction.born().isPresent() && isFirstOfProcess()
        ? begin(reaction.born().get(), self.id())
        : this;
  }

  private Behavior<ShardReplica.Command> begin(ShardBootstrap.Founders founders, NodeId identity) {
    if (founding.isPresent()) {
      return this;
    }
    DurableChange.Founded founded =
        new DurableChange.Founded(identity, founders, founders.include(identity));
    if (log.isEmpty()) {
      return born(founded);
    }
    founding = Optional.of(founded);
    write(founded, FOUNDING);
    return this;
  }

  private void write(DurableChange change, long ticket) {
    log.orElseThrow()
        .tell(
            new DurableLog.Append<>(
                List.of(LogEvent.of(change)),
                ticket,
                replica.actor.messageAdapter(DurableLog.Reply.class, ShardReplica.Logged::new)));
  }

  private Behavior<ShardReplica.Command> born(DurableChange.Founded founded) {
    replica.timers.cancel(ShardReplica.BootstrapDue.class);
    replica.log().info("shard {}: {}", replica.shard, founded.founder() ? "created" : "joined");
    return new ActiveReplica(replica, log, InitialState.blank(replica.environment, founded));
  }
}
