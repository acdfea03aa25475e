package dev.memdi.routing;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.config.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/** Judges the state of this node, using the last reports of the others, and that of the cluster. */
final class NodeHealth {
  /** How long reports of other nodes are used. */
  private static final Duration FRESH = Duration.ofSeconds(60);

  /**
   * The interval between surveys by a node that is ready because of the reports of others. Each
   * survey costs a message to every node and a full report from it.
   */
  static final Duration RENEWAL = Duration.ofSeconds(30);

  private final NodeId self;
  private final Clock clock;
  private final ClusterSettings settings;
  private final NodeReport board;
  private final CatalogWait catalogWait;
  private Optional<ClusterReport> latest = Optional.empty();
  private ClusterView latestView = ClusterView.EMPTY;
  private long latestAt;

  /** Whether it has been seen that this node has all shards that were created at run time. */
  private boolean complete;

  NodeHealth(NodeId self, Clock clock, ClusterSettings settings, NodeReport board) {
    this.self = self;
    this.clock = clock;
    this.settings = settings;
    this.board = board;
    this.catalogWait = new CatalogWait(board, clock, settings.replicas());
    this.complete = board.knowsAllKeyspaces();
  }

  void found(ClusterReport clusterReport, ClusterView view) {
    latest = Optional.of(clusterReport);
    latestView = view;
    latestAt = clock.nanos();
    // a survey from before the join has asked nobody
    complete |= view.nodes().size() > 1 && clusterReport.showsAllCreatedShards(board.node());
  }

  /**
   * The state of this node, where {@code unwanted} are the incarnations that operators want
   * removed.
   */
  Status.Node node(ClusterView view, SortedSet<NodeId> unwanted) {
    if (unwanted.contains(self)) {
      return unready(board.node(), "an operator is removing this node");
    }
    Status.Node node = judged(view);
    return node.ready() && catalogWait.goesOn(view)
        ? unready(node, "waiting for the catalog")
        : node;
  }

  /** An unusable log is reported first, since it causes whatever else this node waits for. */
  private Status.Node judged(ClusterView view) {
    boolean fresh = clock.nanos() - latestAt <= FRESH.toNanos();
    Status.Node node = Readiness.judge(board, view, settings, fresh ? latest : Optional.empty());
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
    return !complete && view.nodes().size() > 1;
  }

  /**
   * Whether shards may have all their replicas on other nodes, or another node may not know a
   * keyspace yet.
   */
  boolean mayDependOnOthers(ClusterView view) {
    return view.nodes().size() > settings.replicas()
        || settings.keyspaces().inOrder().size() > 1
        || isIncomplete(view);
  }

  /**
   * Whether to ask the other nodes now. Without their reports this node is not ready, and it has
   * none that make it ready, or the cluster has changed since, or they expire soon.
   */
  boolean needsReports(ClusterView view) {
    if (isIncomplete(view)) {
      return true;
    }
    return mayDependOnOthers(view)
        && !Readiness.judge(board, view, settings, Optional.empty()).ready()
        && (!view.equals(latestView)
            || clock.nanos() - latestAt >= RENEWAL.toNanos()
            || !judged(view).ready());
  }

  private static Status.Node unready(Status.Node node, String why) {
    return new Status.Node(
        node.id(), node.version(), node.uptime(), false, why, node.replicas(), node.memory());
  }

  static Status.Cluster cluster(
      ClusterView view, SortedSet<NodeId> unwanted, ClusterReport clusterReport) {
    List<Status.Member> members =
        view.nodes().stream()
            .map(n ->
                new Status.Member(n.id(), n.address(), n.http(), state(n, unwanted), n.reachable()))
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
