package dev.memdi.admin;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.routing.Administration.Verdict;
import java.util.Optional;
import java.util.SortedSet;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;

/**
 * Executes the {@link RemovalPlan} for the nodes that operators want removed.
 *
 * @param administrator the actor that this belongs to
 */
record RemovalExecutor(
    RemovalPlan removalPlan,
    Administrator.Parts parts,
    ActorRef<Administrator.Command> administrator,
    Logger log) {

  /**
   * Starts the removal or continues it, or returns the reason why it is impossible.
   *
   * @param gone the operator knows that the node's process has ended for good
   */
  Verdict remove(NodeId node, boolean gone, ClusterView view, ClusterReport clusterReport) {
    Optional<ClusterView.Node> there = view.node(node);
    if (there.isEmpty() && clusterReport.memberOn(node.name()).isEmpty()) {
      return new Verdict.Accepted("%s has left the cluster".formatted(node.name()));
    }
    if (gone && there.isPresent()) {
      return markDown(there.get(), view, clusterReport);
    }
    Optional<String> objection = removalPlan.objection(node, view, clusterReport);
    if (!removalPlan.unwanted().contains(node)) {
      if (objection.isPresent() && !gone) {
        return new Verdict.Impossible(objection.get());
      }
      begin(node, view);
    }
    Verdict progress = removalPlan.progress(node, clusterReport, objection);
    release(node, view, clusterReport);
    return progress;
  }

  /** Stops a node, which stays a member of its shards. */
  Verdict stop(ClusterView.Node node, ClusterView view, ClusterReport clusterReport) {
    String name = node.id().name();
    if (!node.reachable()) {
      return new Verdict.Impossible("%s does not answer".formatted(name));
    }
    Optional<String> objection = removalPlan.objection(node.id(), view, clusterReport);
    askToLeave(node);
    return new Verdict.Accepted(
        "%s transfers its leaderships and stops".formatted(name), objection.stream().toList());
  }

  private void askToLeave(ClusterView.Node node) {
    boolean own = node.id().equals(parts.self().id());
    (own ? administrator : parts.refs().administrator(node.address()))
        .tell(new Administrator.Leave(node.id()));
  }

  private void begin(NodeId node, ClusterView view) {
    log.info("removing node {}: an operator asked for it", node);
    removalPlan.begin(node);
    tellUnwanted(true);
    tellOthers(view);
  }

  /**
   * Removes the node from the cluster at once, though shards may need it: it stays their member
   * until they can do without it. Only the operator can know that its process has ended.
   */
  private Verdict markDown(ClusterView.Node node, ClusterView view, ClusterReport clusterReport) {
    NodeId id = node.id();
    if (node.reachable()) {
      return new Verdict.Impossible(
          "%s answers, so its process is running: remove it without gone=true"
              .formatted(id.name()));
    }
    begin(id, view);
    log.warn(
        "node {} ({}) is marked as down: an operator reports that its process has ended",
        id,
        node.address());
    parts.membership().remove(node.address());
    return RemovalPlan.markedDown(id, clusterReport);
  }

  /**
   * Every node that knows the unwanted incarnations repeats them, since others may have been
   * unreachable or are new.
   */
  void tellOthers(ClusterView view) {
    SortedSet<NodeId> unwanted = removalPlan.unwanted();
    for (ClusterView.Node node : view.nodes()) {
      if (!unwanted.isEmpty() && !node.id().equals(parts.self().id())) {
        parts.refs().administrator(node.address()).tell(new Administrator.Unwant(unwanted));
      }
    }
  }

  /** Makes the node leave the cluster once it is in no shard. */
  void release(NodeId node, ClusterView view, ClusterReport clusterReport) {
    Optional<ClusterView.Node> member = removalPlan.releasable(node, view, clusterReport);
    if (member.filter(ClusterView.Node::reachable).isPresent()) {
      askToLeave(member.get());
    } else {
      member.ifPresent(silent -> parts.membership().remove(silent.address()));
    }
  }

  /** Adopts the removals that another administrator reports. */
  void learn(SortedSet<NodeId> nodes, ClusterView view) {
    tellUnwanted(removalPlan.learn(nodes, view, parts.board()));
  }

  void forgetGone(ClusterView view) {
    tellUnwanted(removalPlan.forgetGone(view, parts.board()));
  }

  private void tellUnwanted(boolean changed) {
    if (changed) {
      parts.unwanted().accept(removalPlan.unwanted());
    }
  }
}
