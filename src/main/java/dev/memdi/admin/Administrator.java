package dev.memdi.admin;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.Finding;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.resharding.SpaceReport;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.config.ClusterSettings;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.routing.Administration.Verdict;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Reports the state of this node and of the cluster, and executes the commands that need no
 * catalog. No safety rule rests on it: it asks a shard's leader for every change of the shard.
 *
 * <p>Removing a node consists of steps that may be repeated, and that several administrators may
 * take at once. All administrators learn that the incarnation is unwanted, and pass that on to each
 * other and to their replicas. The leader of each shard then removes it from the shard. When it is
 * in no shard, it leaves the cluster, or is marked as down if it does not answer.
 */
public final class Administrator extends TimedActor<Administrator.Command> {
  /** The administrator's name among its node's actors. */
  public static final String NAME = "administrator";

  static final String PATH = "/system/memdi/" + NAME;

  /** Interval at which a removal is continued. */
  static final Duration TICK = Duration.ofSeconds(1);

  public sealed interface Command {}

  /** A message between administrators: {@link AdministratorSerializer} has its codec. */
  public sealed interface Remote extends Command {}

  /** A status query to one node. */
  sealed interface Query extends Remote {
    /** The sender's number for the query. */
    long query();

    ActorRef<Command> replyTo();
  }

  /** A node's answer to a {@link Query}. */
  sealed interface Answer extends Remote {
    long query();

    NodeId from();
  }

  /** Asks for the state of the receiver's node. */
  record Describe(long query, ActorRef<Command> replyTo) implements Query {}

  record Report(long query, Status.Node node, List<Finding> findings, Optional<EngineUsage> engine)
      implements Answer {
    Report(long query, Status.Node node, List<Finding> findings) {
      this(query, node, findings, Optional.empty());
    }

    Report {
      findings = List.copyOf(findings);
    }

    @Override
    public NodeId from() {
      return node.id();
    }
  }

  /** Asks for the lost writes that the receiver's node has recorded. */
  record DescribeLosses(long query, ActorRef<Command> replyTo) implements Query {}

  record LossReport(long query, Status.NodeLosses losses) implements Answer {
    @Override
    public NodeId from() {
      return losses.node();
    }
  }

  /** Asks what the data of the receiver's node takes. */
  record DescribeUsage(long query, ActorRef<Command> replyTo) implements Query {}

  record UsageReport(long query, NodeUsage usage) implements Answer {
    @Override
    public NodeId from() {
      return usage.node();
    }
  }

  /**
   * Asks of which configured keyspaces the receiver's node has data on disk.
   *
   * @param drop a keyspace whose unused data the node has to delete, or empty
   */
  record DescribeStored(long query, ActorRef<Command> replyTo, String drop) implements Query {}

  record StoredReport(long query, NodeId from, StoredData data) implements Answer {}

  /** Operators want these incarnations removed. */
  record Unwant(SortedSet<NodeId> nodes) implements Remote {
    Unwant {
      nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
    }
  }

  /** An operator wants the receiver's node to stop. */
  record Leave(NodeId node) implements Remote {}

  /** The sender's heap or disk is full, or no longer. */
  record Full(NodeId node, SpaceReport shortage) implements Remote {}

  private record ShortageChanged() implements Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  /** See {@code NodeAdministration.node}; {@code whenDone} runs on this actor's thread. */
  record GetNode(Consumer<Status.Node> whenDone) implements Command {}

  record GetEngine(Consumer<Optional<EngineUsage>> whenDone) implements Command {}

  /** Asks all nodes for their state. */
  record GetCluster(BiConsumer<Status.Cluster, ClusterReport> whenDone) implements Command {}

  record GetHealth(
      int replicas, Map<String, Freeze.State> freezes, Consumer<ClusterHealth> whenDone)
      implements Command {}

  /** {@code whenDone} gets the reason why the node fails the probe, if it does. */
  record GetProbe(Probe probe, Consumer<Optional<String>> whenDone) implements Command {}

  /** The second look at whether a stop is safe, for voters that lacked entries in {@code first}. */
  private record RecheckStop(ClusterReport first, Consumer<Optional<String>> whenDone)
      implements Command {}

  record GetLosses(Consumer<Status.Losses> whenDone) implements Command {}

  record GetUsage(Consumer<List<NodeUsage>> whenDone) implements Command {}

  record GetStored(String drop, Consumer<Map<String, StoredData>> whenDone) implements Command {}

  record Execute(AdminCommand command, Consumer<Verdict> whenDone) implements Command {}

  record QueryTimeout(long query) implements Command {}

  private record Tick() implements Command {}

  /**
   * The dependencies of an administrator.
   *
   * @param board reports this node's replicas
   * @param losses reports the writes that this node's replicas had to remove from their logs
   * @param unwanted receives the incarnations that operators want removed, whenever they change
   */
  public record Parts(
      Peer self,
      Clock clock,
      ClusterSettings settings,
      NodeReport board,
      Supplier<Status.NodeLosses> losses,
      StoredData.Source stored,
      Consumer<SortedSet<NodeId>> unwanted,
      MembershipActions membership,
      NodeRefs refs) {}

  private final Parts parts;
  private final NodeId self;
  private final RemovalPlan removalPlan;
  private final RemovalExecutor removalExecutor;
  private final NodeHealth health;
  private final StatusQueries queries;
  private final FullNodes fullNodes;
  private ClusterView view = ClusterView.EMPTY;

  private Administrator(
      ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context, timers);
    this.parts = parts;
    this.self = parts.self().id();
    this.removalPlan = new RemovalPlan();
    this.removalExecutor =
        new RemovalExecutor(removalPlan, parts, context.getSelf(), context.getLog());
    this.health = new NodeHealth(self, parts.clock(), parts.settings(), parts.board());
    this.fullNodes = new FullNodes(self, parts.board(), parts.refs());
    ActorRef<Command> actor = context.getSelf();
    parts.board().onShortage(() -> actor.tell(new ShortageChanged()));
    this.queries =
        new StatusQueries(
            parts,
            this::ownReport,
            context.getSelf(),
            timers,
            new MessageSender(context.getSystem()));
  }

  public static Behavior<Command> create(Parts parts) {
    return Behaviors.withTimers(
        timers -> Behaviors.setup(context -> new Administrator(context, timers, parts)));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case Query query -> queries.reply(query);
      case Answer answer -> queries.answered(answer);
      case QueryTimeout(long query) -> queries.close(query);
      case GetLosses(Consumer<Status.Losses> whenDone) -> queries.losses(view, whenDone);
      case GetUsage(Consumer<List<NodeUsage>> whenDone) -> queries.usage(view, whenDone);
      case GetStored tell -> queries.stored(view, tell.drop(), tell.whenDone());
      case Unwant unwant -> removalExecutor.learn(unwant.nodes(), view);
      case Leave(NodeId node) -> {
        if (node.equals(self) && removalPlan.unwanted().contains(self)) {
          context.getLog().info("leaving the cluster: an operator removed this node");
          parts.membership().leave();
        } else if (node.equals(self)) {
          context.getLog().info("stopping: an operator asked for it");
          parts.membership().stop();
        }
      }
      case ViewChanged(ClusterView changed) -> {
        view = changed;
        health.viewChanged(view);
        removalExecutor.forgetGone(view);
        if (health.isIncomplete(view)) {
          queryStates(clusterReport -> {}); // at once, since the node is not ready before
        }
      }
      case GetNode(Consumer<Status.Node> whenDone) -> whenDone.accept(ownReport());
      case GetEngine asked -> asked.whenDone().accept(parts.board().engine());
      case GetCluster(BiConsumer<Status.Cluster, ClusterReport> whenDone) ->
          queryStates(report ->
              whenDone.accept(NodeHealth.cluster(view, removalPlan.unwanted(), report), report));
      case GetHealth(int replicas, var freezes, Consumer<ClusterHealth> whenDone) ->
          queryStates(report ->
              whenDone.accept(
                  health.ofCluster(view, removalPlan.unwanted(), report, replicas, freezes)));
      case GetProbe(Probe probe, Consumer<Optional<String>> whenDone) -> probe(probe, whenDone);
      case RecheckStop(ClusterReport first, Consumer<Optional<String>> whenDone) ->
          queryStates(report -> whenDone.accept(stopObstacle(report, Optional.of(first))));
      case Full report -> fullNodes.reported(report);
      case ShortageChanged() -> fullNodes.changed(view);
      case Execute(AdminCommand admin, Consumer<Verdict> whenDone) -> execute(admin, whenDone);
      case Tick() -> tick();
    }
    setTimer();
    return this;
  }

  /** Ticks only while there may be something to do, since a timer wakes an idle node. */
  private void setTimer() {
    boolean needed =
        !removalPlan.unwanted().isEmpty()
            || health.mayDependOnOthers(view)
            || health.needsTicks(view)
            || fullNodes.needsTicks();
    if (!needed) {
      timers.cancel(Tick.class);
    } else if (!timers.isTimerActive(Tick.class)) {
      timers.startTimerWithFixedDelay(Tick.class, new Tick(), TICK, TICK);
    }
  }

  private void probe(Probe probe, Consumer<Optional<String>> whenDone) {
    Optional<String> own = health.obstacle(probe, view, removalPlan.unwanted());
    if (own.isPresent() || !(probe instanceof Probe.Stoppable)) {
      whenDone.accept(own);
      return;
    }
    queryStates(report -> {
      Optional<String> obstacle = stopObstacle(report, Optional.empty());
      if (obstacle.isEmpty() && stopObstacle(report, Optional.of(report)).isPresent()) {
        var recheck = new RecheckStop(report, whenDone);
        timers.startSingleTimer(recheck, StopSafety.TOLERATED_LAG);
      } else {
        whenDone.accept(obstacle);
      }
    });
  }

  private Optional<String> stopObstacle(ClusterReport now, Optional<ClusterReport> earlier) {
    return StopSafety.obstacle(ownReport(), view, now, earlier);
  }

  private Status.Node ownReport() {
    return health.node(view, removalPlan.unwanted());
  }

  private void queryStates(Consumer<ClusterReport> whenDone) {
    ClusterView asked = view;
    queries.states(
        view,
        reports -> {
          List<Report> ofMembers =
              reports.stream()
                  .filter(
                      report -> report.from().equals(self) || view.node(report.from()).isPresent())
                  .toList();
          ClusterReport clusterReport =
              ClusterReport.of(parts.settings().keyspaces().shards(), view, ofMembers)
                  .only(shard -> parts.board().shardStates().of(shard) != ShardState.DROPPED);
          health.found(clusterReport, asked);
          whenDone.accept(clusterReport);
        });
  }

  private void execute(AdminCommand command, Consumer<Verdict> whenDone) {
    switch (command) {
      case AdminCommand.TransferLeadership(int shard, String node) ->
          transfer(shard, node, whenDone);
      case AdminCommand.RemoveNode(String node) -> remove(node, false, whenDone);
      case AdminCommand.RemoveGoneNode(String node) -> remove(node, true, whenDone);
      case AdminCommand.StopNode(String node) -> stop(node, whenDone);
      default -> whenDone.accept(new Verdict.Impossible("there is no catalog"));
    }
  }

  private void transfer(int shard, String name, Consumer<Verdict> whenDone) {
    Optional<NodeId> target = view.named(name).map(ClusterView.Node::id);
    if (!isShard(shard)) {
      whenDone.accept(new Verdict.NotFound("there is no shard " + shard));
    } else if (target.isEmpty()) {
      whenDone.accept(noSuchNode(name));
    } else {
      queryStates(report ->
          whenDone.accept(
              LeadershipTransfer.start(shard, target.get(), view, report, parts.refs())));
    }
  }

  private boolean isShard(int shard) {
    return parts.board().shardStates().serving(parts.settings().keyspaces()).contains(shard)
        || ClusterReport.replica(parts.board().node(), shard).isPresent();
  }

  private static Verdict noSuchNode(String name) {
    return new Verdict.NotFound("there is no node " + name);
  }

  private void remove(String name, boolean gone, Consumer<Verdict> whenDone) {
    Optional<NodeId> member = view.named(name).map(ClusterView.Node::id);
    queryStates(report ->
        whenDone.accept(
            member
                .or(() -> report.memberOn(name))
                .map(node -> removalExecutor.remove(node, gone, view, report))
                .orElseGet(() -> noSuchNode(name))));
  }

  private void stop(String name, Consumer<Verdict> whenDone) {
    view.named(name)
        .ifPresentOrElse(
            node ->
                queryStates(report -> whenDone.accept(removalExecutor.stop(node, view, report))),
            () -> whenDone.accept(noSuchNode(name)));
  }

  private void tick() {
    fullNodes.tick(view);
    removalPlan.tick(view);
    removalExecutor.forgetGone(view);
    removalExecutor.tellOthers(view);
    if (!removalPlan.completedBy(self, view).isEmpty() || health.needsReports(view)) {
      queryStates(clusterReport ->
          removalPlan
              .completedBy(self, view)
              .forEach(node -> removalExecutor.release(node, view, clusterReport)));
    }
  }
}
