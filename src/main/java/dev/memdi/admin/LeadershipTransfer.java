package dev.memdi.admin;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Sickness;
import dev.memdi.api.Status;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.routing.Administration.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Executes an operator's command that a node lead a shard. */
final class LeadershipTransfer {
  private LeadershipTransfer() {}

  static Verdict start(
      int shard, NodeId target, ClusterView view, ClusterReport report, NodeRefs refs) {
    if (view.isWithoutData(target)) {
      return new Verdict.Impossible(
          target.name() + " can't lead, because its memdi.node.holds-data is off");
    }
    Sickness sickness = view.sick().get(target.name());
    if (sickness != null) {
      return new Verdict.Impossible(target.name() + " can't lead, because " + sickness.text());
    }
    Optional<ClusterReport.Found> leader = report.leader(shard);
    Optional<ClusterView.Node> leaderNode = leader.flatMap(found -> view.node(found.node()));
    if (leader.isEmpty() || leaderNode.isEmpty()) {
      return new Verdict.Impossible("shard %d has no leader now".formatted(shard));
    }
    Consumer<ClusterView.Node> notify =
        node ->
            refs.replicator(shard, new Peer(node.id(), node.address()))
                .tell(new Replicator.TransferLeadership(Optional.of(target)));
    if (target.equals(leader.get().node())) {
      notify.accept(leaderNode.get());
      return new Verdict.Accepted("%s already leads shard %d".formatted(target.name(), shard));
    }
    Optional<Status.Peer> peer =
        memberOn(target, leader.get().replica(), report.replica(shard, target));
    if (peer.isEmpty()) {
      return new Verdict.Impossible(
          "%s is not a member of shard %d".formatted(target.name(), shard));
    }
    if (!peer.get().voter()) {
      return new Verdict.Impossible(
          "%s is a learner of shard %d: it can't lead before it has caught up"
              .formatted(target.name(), shard));
    }
    view.node(target).ifPresent(notify); // first, so that rebalancing leaves its leadership alone
    notify.accept(leaderNode.get());
    return new Verdict.Accepted(
        "%s was asked to transfer the leadership of shard %d to %s"
            .formatted(leader.get().node().name(), shard, target.name()));
  }

  /**
   * Finds the member that is on the target node. A replica with a log on disk keeps its identity
   * when its node restarts. Without the log, the member of that name is dead.
   */
  private static Optional<Status.Peer> memberOn(
      NodeId target, Status.Replica leader, Optional<Status.Replica> atTarget) {
    List<Status.Peer> named =
        leader.peers().stream().filter(peer -> ClusterReport.isSame(peer.node(), target)).toList();
    boolean knowsItself = atTarget.filter(own -> ClusterReport.has(own, target)).isPresent();
    return named.stream()
        .filter(peer -> peer.node().equals(target))
        .findFirst()
        .or(() -> named.stream().filter(_ -> knowsItself).findFirst());
  }
}
