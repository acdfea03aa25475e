package dev.memdi.admin;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.routing.Administration.Verdict;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The incarnations that operators want removed, as this node knows them, and the next step for
 * each.
 */
final class RemovalPlan {
  /** A leaving node that has not answered for this number of ticks in a row is marked as down. */
  static final int SILENT_TICKS = 10;

  private final TreeSet<NodeId> unwanted = new TreeSet<>();
  private final TreeMap<NodeId, Integer> silentTicks = new TreeMap<>();

  SortedSet<NodeId> unwanted() {
    return Collections.unmodifiableSortedSet(new TreeSet<>(unwanted));
  }

  /**
   * The incarnations whose removal {@code self} completes: its own, and all of them if it is the
   * first reachable node. So a removal depends neither on the node that received the request for it
   * nor on the one that is removed.
   */
  SortedSet<NodeId> completedBy(NodeId self, ClusterView view) {
    boolean first = view.ids().filter(view::reaches).findFirst().filter(self::equals).isPresent();
    TreeSet<NodeId> own = new TreeSet<>(unwanted);
    own.removeIf(node -> !first && !node.equals(self));
    return own;
  }

  void begin(NodeId node) {
    unwanted.add(node);
  }

  /**
   * Adds what another administrator reports. An incarnation that is neither in the cluster nor in a
   * shard is ignored, since nothing would ever remove it from the list. Returns whether anything
   * changed.
   */
  boolean learn(SortedSet<NodeId> nodes, ClusterView view, NodeReport own) {
    boolean changed = false;
    for (NodeId node : nodes) {
      changed |= isMember(node, view, own) && unwanted.add(node);
    }
    return changed;
  }

  /** Drops the incarnations that are gone. Returns whether anything changed. */
  boolean forgetGone(ClusterView view, NodeReport own) {
    return unwanted.removeIf(node -> !isMember(node, view, own));
  }

  /**
   * Whether it is in the cluster or, if the node has no later incarnation there, a member of a
   * shard. The latter is judged by this node's own replicas, so that no other node can bring back a
   * removal that is complete.
   */
  private static boolean isMember(NodeId node, ClusterView view, NodeReport own) {
    return view.node(node).isPresent()
        || (view.named(node.name()).isEmpty()
            && own.node().replicas().stream()
                .anyMatch(replica -> ClusterReport.has(replica, node)));
  }

  /** Counts for how long the unwanted nodes have not answered. */
  void tick(ClusterView view) {
    silentTicks.keySet().retainAll(unwanted);
    for (NodeId node : unwanted) {
      if (view.node(node).filter(n -> !n.reachable()).isPresent()) {
        silentTicks.merge(node, 1, Integer::sum);
      } else {
        silentTicks.remove(node);
      }
    }
  }

  /** The reason why that node can't be removed, if any, and what to do if its process has ended. */
  Optional<String> objection(NodeId node, ClusterView view, ClusterReport clusterReport) {
    boolean silent = view.node(node).filter(n -> !n.reachable()).isPresent();
    String advice =
        silent
            ? "; if the process of %s has ended for good, repeat the request with gone=true"
                .formatted(node.name())
            : "";
    return whyNeeded(node, view, clusterReport).map(why -> why + advice);
  }

  private Optional<String> whyNeeded(NodeId node, ClusterView view, ClusterReport clusterReport) {
    if (view.isWithoutData(node)) {
      return Optional.empty();
    }
    boolean last =
        view.holders().nodes().stream()
            .noneMatch(
                n -> !n.id().equals(node) && view.reaches(n.id()) && !unwanted.contains(n.id()));
    if (last) {
      return Optional.of("%s is the last node".formatted(node.name()));
    }
    for (int shard : clusterReport.shards()) {
      Optional<Status.Replica> leader =
          clusterReport.leader(shard).map(ClusterReport.Found::replica);
      if (leader.isEmpty() && !clusterReport.isUninitialised(shard)) {
        return Optional.of("shard %d has no leader now: try again later".formatted(shard));
      }
      Optional<String> objection = leader.flatMap(l -> objection(l, node, view));
      if (objection.isPresent()) {
        return objection;
      }
    }
    return Optional.empty();
  }

  private Optional<String> objection(Status.Replica leader, NodeId node, ClusterView view) {
    if (!ClusterReport.has(leader, node)) {
      return Optional.empty();
    }
    // by name, since a replica may have another identity than the node's process
    List<String> others =
        Status.Peer.voters(leader.peers()).stream()
            .filter(name -> !name.equals(node.name()))
            .toList();
    if (unwanted.stream().map(NodeId::name).toList().containsAll(others)) {
      return Optional.of(
          "shard %d would have no voter left without %s".formatted(leader.shard(), node.name()));
    }
    boolean isUp = view.reaches(node); // else a sick voter is needed with or without it
    long answering =
        others.stream()
            .filter(name -> view.named(name).map(ClusterView.Node::reachable).orElse(false))
            .filter(name -> !(isUp && view.isSick(name)))
            .count();
    return answering > others.size() / 2
        ? Optional.empty()
        : Optional.of(
            "shard %d needs %s: too few of its other voters answer%s"
                .formatted(
                    leader.shard(), node.name(), view.sick().isEmpty() ? "" : " and are not sick"));
  }

  /**
   * Returns the node if it is time to take it out of the cluster: no shard needs it any more. A
   * node that is leaving already may still answer clients, so it is returned only after a long
   * silence.
   */
  Optional<ClusterView.Node> releasable(
      NodeId node, ClusterView view, ClusterReport clusterReport) {
    boolean lost = silentTicks.getOrDefault(node, 0) >= SILENT_TICKS;
    return view.node(node)
        .filter(member -> (lost || !member.leaving()) && clusterReport.shardsWith(node).isEmpty());
  }

  /**
   * @param obstacle what would prevent the removal from being started
   */
  Verdict progress(NodeId node, ClusterReport clusterReport, Optional<String> obstacle) {
    int left = clusterReport.shardsWith(node).size();
    return new Verdict.Accepted(
        left == 0
            ? "no shard has %s as a member: it is leaving the cluster".formatted(node.name())
            : "%d of %d shards still have %s%s"
                .formatted(
                    left,
                    clusterReport.shards().size(),
                    node.name(),
                    obstacle.map(why -> "; " + why).orElse("")));
  }

  /** The answer for a node that left the cluster before its shards could do without it. */
  static Verdict markedDown(NodeId node, ClusterReport clusterReport) {
    String shards =
        clusterReport.shardsWith(node).stream()
            .map(String::valueOf)
            .collect(Collectors.joining(", "));
    return new Verdict.Accepted(
        "%s is marked as down, and other nodes can join".formatted(node.name())
            + (shards.isEmpty()
                ? ""
                : "; it stays a member of shards %s until a majority of their voters answers without"
                        .formatted(shards)
                    + " it: are the other nodes running?"));
  }
}
