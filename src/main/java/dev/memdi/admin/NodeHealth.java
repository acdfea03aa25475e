package dev.memdi.admin;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Finding;
import dev.memdi.api.NodeId;
import dev.memdi.api.Sickness;
import dev.memdi.api.Status;
import dev.memdi.api.codec.Freeze;
import dev.memdi.config.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Judges the state of this node, using the last reports of the others, and that of the cluster. */
final class NodeHealth {
  /** How long reports of other nodes are used. */
  private static final Duration FRESH = Duration.ofSeconds(60);

  /**
   * The interval between status queries by a node that is ready only because of other nodes'
   * reports. Each query costs a message to every node and a full report from it.
   */
  static final Duration RENEWAL = Duration.ofSeconds(30);

  private static final String REMOVED = "an operator is removing this node";

  private final NodeId self;
  private final Clock clock;
  private final ClusterSettings settings;
  private final NodeReport board;
  private final CatalogWait catalogWait;
  private final DuplicateNames duplicateNames;
  private Optional<ClusterReport> latest = Optional.empty();
  private ClusterView latestView = ClusterView.EMPTY;
  private long latestAt;
  private boolean hasBeenReady;

  /** Whether it has been seen that this node has all shards that were created at run time. */
  private boolean complete;

  NodeHealth(NodeId self, Clock clock, ClusterSettings settings, NodeReport board) {
    this.self = self;
    this.clock = clock;
    this.settings = settings;
    this.board = board;
    this.catalogWait = new CatalogWait(board, clock, settings.replicas());
    this.duplicateNames = new DuplicateNames(board);
    this.complete = board.knowsAllKeyspaces();
  }

  void viewChanged(ClusterView view) {
    duplicateNames.viewChanged(view);
  }

  void found(ClusterReport clusterReport, ClusterView view) {
    latest = Optional.of(clusterReport);
    latestView = view;
    latestAt = clock.nanos();
    duplicateNames.found(clusterReport, view);
  }

  private ClusterReport serving(ClusterReport report) {
    return report.only(shard -> board.shardStates().serves(shard));
  }

  /**
   * The state of this node, where {@code unwanted} are the incarnations that operators want
   * removed.
   */
  Status.Node node(ClusterView view, SortedSet<NodeId> unwanted) {
    return node(view, unwanted, _ -> true);
  }

  private Status.Node node(
      ClusterView view, SortedSet<NodeId> unwanted, Predicate<Status.Replica> count) {
    if (unwanted.contains(self)) {
      return unready(board.node(), REMOVED);
    }
    Status.Node node = judged(view, count);
    if (node.ready() && catalogWait.isWaiting(self, view)) {
      return unready(node, "waiting for the catalog");
    }
    if (node.ready() && !hasBeenReady && node.replicas().stream().anyMatch(this::awaitsIndex)) {
      int permille =
          node.replicas().stream()
              .filter(this::awaitsIndex)
              .mapToInt(replica -> board.indexes(replica.shard()).permille())
              .min()
              .orElse(0);
      return unready(node, "building its search indexes: %d %%".formatted(permille / 10));
    }
    hasBeenReady |= node.ready();
    return sickness(view).map(why -> unready(node, why)).orElse(node);
  }

  /** A rolling restart must keep a built index. If the leader has none, nobody needs to wait. */
  private boolean awaitsIndex(Status.Replica replica) {
    return board.isBuildingIndex(replica.shard())
        && replica
            .leader()
            .filter(it -> !board.unreadyIndexes().has(replica.shard(), it))
            .isPresent();
  }

  /** Why this node fails the probe; empty if it passes. */
  Optional<String> obstacle(Probe probe, ClusterView view, SortedSet<NodeId> unwanted) {
    return switch (probe) {
      case Probe.Serving _ when unwanted.contains(self) -> Optional.of(REMOVED);
      case Probe.Serving _ when view.givesWay(self.name()) -> sickness(view);
      case Probe.Serving(Optional<String> keyspace) -> servingObstacle(view, keyspace);
      case Probe.Stoppable() -> StopSafety.ofQuorums(self.name(), view, board.leaderless());
      case Probe.KnowsLeader _ when onlyForwards(view) -> Optional.empty();
      case Probe.KnowsLeader(String keyspace) -> servingObstacle(view, Optional.of(keyspace));
      case Probe.ReadyButForLostMajority() ->
          Optional.of(
                  node(view, unwanted, replica -> replica.recall() != Status.Recall.MAJORITY_LOST))
              .filter(node -> !node.ready())
              .map(Status.Node::readiness);
    };
  }

  private Optional<String> sickness(ClusterView view) {
    return Optional.ofNullable(view.sick().get(self.name()))
        .map(cause -> self.name() + " is sick: " + cause.text());
  }

  /**
   * A replica that is rebuilt from a snapshot may know no leader for long. Its node is not cut off
   * while it reaches all others, and it forwards requests.
   */
  private Optional<String> servingObstacle(ClusterView view, Optional<String> keyspace) {
    Predicate<Status.Replica> isRebuilt =
        it -> it.role() == Status.Role.UNBORN || it.role() == Status.Role.LEARNER;
    boolean forwards =
        hasBeenReady
            && board.logFailure().isEmpty()
            && !view.isWithoutData(self)
            && view.holders().nodes().size() >= settings.replicas()
            && view.nodes().stream().allMatch(node -> view.answers(node.id()))
            && Readiness.replicasOf(board, keyspace).stream().anyMatch(isRebuilt);
    return forwards ? Optional.empty() : Readiness.servingObstacle(board, view, fresh(), keyspace);
  }

  /**
   * Replicas that can't use their disk know no leader, but the node still forwards requests. It
   * must keep its clients: if it is the primary, the other nodes would send them back.
   */
  private boolean onlyForwards(ClusterView view) {
    return board.logFailure().isPresent()
        && view.nodes().size() > 1
        && view.reach().silent().size() * 2 < view.nodes().size();
  }

  private Optional<ClusterReport> fresh() {
    return latest.filter(_ -> clock.nanos() - latestAt <= FRESH.toNanos());
  }

  /** An unusable log is reported first, since it causes whatever else this node waits for. */
  private Status.Node judged(ClusterView view, Predicate<Status.Replica> count) {
    Status.Node node = Readiness.judge(board, view, settings, fresh(), count);
    if (node.ready() && view.nodes().isEmpty()) {
      return unready(node, Readiness.NOT_JOINED);
    }
    if (node.ready() && !view.reach().silent().isEmpty()) {
      Optional<String> obstacle = Readiness.servingObstacle(board, view, fresh(), Optional.empty());
      if (obstacle.isPresent()) {
        return unready(node, obstacle.get());
      }
    }
    if (node.ready() && isIncomplete(view)) {
      return unready(node, "asking the other nodes for their keyspaces");
    }
    return node.ready() ? node : board.logFailure().map(why -> unready(node, why)).orElse(node);
  }

  /**
   * Whether keyspaces may have been created while this node was away. If it were ready before it
   * has them, a rolling restart could end the next node too early.
   */
  boolean isIncomplete(ClusterView view) {
    // a query from before the join has reached no other node
    complete =
        complete
            || (latestView.nodes().size() > 1
                && latest
                    .filter(report -> serving(report).showsAllCreatedShards(board.node()))
                    .isPresent());
    return !complete && view.nodes().size() > 1;
  }

  /**
   * Whether shards may have all their replicas on other nodes, or another node may not know a
   * keyspace yet.
   */
  boolean mayDependOnOthers(ClusterView view) {
    return view.nodes().size() > settings.replicas()
        || view.isWithoutData(self)
        || settings.keyspaces().inOrder().size() > 1
        || isIncomplete(view);
  }

  /** Whether two members have one name, or the nodes may hold different partitions. */
  boolean needsTicks(ClusterView view) {
    return duplicateNames.needsReports(view)
        || board.leaderless().stream().anyMatch(LeaderlessReport::isSpread);
  }

  /**
   * Whether to ask the other nodes now. Without their reports this node is not ready, and it has
   * none that make it ready, or the cluster has changed since, or they expire soon.
   */
  boolean needsReports(ClusterView view) {
    if (isIncomplete(view) || duplicateNames.needsReports(view)) {
      return true;
    }
    return mayDependOnOthers(view)
        && !(Readiness.judge(board, view, settings, Optional.empty()).ready()
            && Readiness.judge(board, view, settings, fresh()).ready())
        && (!view.equals(latestView)
            || clock.nanos() - latestAt >= RENEWAL.toNanos()
            || !judged(view, _ -> true).ready());
  }

  private static Status.Node unready(Status.Node node, String why) {
    return Readiness.judged(node, Optional.of(why));
  }

  /** Judges the cluster by a status query that has just ended. */
  ClusterHealth ofCluster(
      ClusterView view,
      SortedSet<NodeId> unwanted,
      ClusterReport report,
      int replicas,
      Map<String, Freeze.State> freezes) {
    if (view.nodes().isEmpty()
        && report.shards().stream().anyMatch(shard -> report.holds(shard, self))) {
      return outside();
    }
    List<Finding> own = new ArrayList<>(board.findings().current());
    Predicate<String> answers =
        name -> report.findings().keySet().stream().anyMatch(node -> node.name().equals(name));
    board.leaderless().forEach(keyspace -> own.addAll(keyspace.findings(answers)));
    SortedMap<NodeId, List<Finding>> findings = new TreeMap<>(report.findings());
    findings.put(self, own);
    for (ClusterView.Node node : view.nodes()) {
      Sickness cause = view.sick().get(node.id().name());
      if (cause != null) { // its own report may come too late
        findings.putIfAbsent(node.id(), List.of(new Finding(Finding.Kind.NODE_SICK, cause.text())));
      }
    }
    ClusterDiagnosis.Evidence evidence =
        new ClusterDiagnosis.Evidence(
            report::hasReported,
            report::holds,
            findings,
            board::keyspaceOf,
            board.keyspaces(),
            board.leaderless().stream().map(LeaderlessReport::keyspace).toList(),
            freezes,
            settings.expect() == 1,
            !board.hasBeenInCluster(),
            board.node().uptime());
    return new ClusterDiagnosis(cluster(view, unwanted, serving(report)), evidence, replicas)
        .health()
        .with(report.engines());
  }

  /** A node outside of its cluster can't ask the others, so it does not judge their shards. */
  private ClusterHealth outside() {
    String problem =
        "%s has not joined its cluster: start the nodes that its log names, or ask another node"
            .formatted(self.name());
    List<String> problems = new ArrayList<>(List.of(problem));
    List<String> warnings = new ArrayList<>();
    for (Finding finding : board.findings().current()) {
      (finding.kind().isProblem() ? problems : warnings).add(self.name() + ": " + finding.text());
    }
    return new ClusterHealth(
        "Not well: %s. Requests at this node can fail.".formatted(problem),
        problems,
        warnings,
        board.keyspaces(),
        List.of(),
        List.of(),
        false);
  }

  static Status.Cluster cluster(
      ClusterView view, SortedSet<NodeId> unwanted, ClusterReport clusterReport) {
    List<Status.Member> members =
        view.nodes().stream()
            .map(n ->
                new Status.Member(
                    n.id(),
                    n.address(),
                    n.http(),
                    state(n, unwanted),
                    n.reachable(),
                    n.holdsData()))
            .toList();
    return new Status.Cluster(members, clusterReport.allShards());
  }

  private static String state(ClusterView.Node node, SortedSet<NodeId> unwanted) {
    if (node.leaving()) {
      return "leaving";
    }
    return unwanted.contains(node.id()) ? "removing" : "up";
  }
}
