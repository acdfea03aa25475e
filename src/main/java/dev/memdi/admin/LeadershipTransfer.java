package dev.memdi.admin;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.routing.Administration.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides on an operator's request that a node lead a shard.
 *
 * @param toBeTold the replicas to notify: first the target, so that rebalancing leaves its
 *     leadership alone, then the leader, which transfers it
 */
record LeadershipTransfer(Verdict verdict, List<Peer> toBeTold) {

  static LeadershipTransfer of(
      int shard, NodeId target, ClusterView view, ClusterReport clusterReport) {
    Optional<ClusterReport.Found> leader = clusterReport.leader(shard);
    Optional<ClusterView.Node> home = leader.flatMap(found -> view.node(found.node()));
    if (leader.isEmpty() || home.isEmpty()) {
      return impossible("shard %d has no leader now".formatted(shard));
    }
    if (target.equals(leader.get().node())) {
      return new LeadershipTransfer(
          new Verdict.Accepted("%s already leads shard %d".formatted(target.name(), shard)),
          List.of(peer(home.get())));
    }
    Optional<Status.Peer> peer =
        memberOn(target, leader.get().replica(), clusterReport.replica(shard, target));
    if (peer.isEmpty()) {
      return impossible("%s is not a member of shard %d".formatted(target.name(), shard));
    }
    if (!peer.get().voter()) {
      return impossible(
          "%s is a learner of shard %d: it can't lead before it has caught up"
              .formatted(target.name(), shard));
    }
    List<Peer> told = new ArrayList<>();
    view.node(target).map(LeadershipTransfer::peer).ifPresent(told::add);
    told.add(peer(home.get()));
    return new LeadershipTransfer(
        new Verdict.Accepted(
            "%s was asked to transfer the leadership of shard %d to %s"
                .formatted(leader.get().node().name(), shard, target.name())),
        told);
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

  /** Tells the replicas, if there are any to be told. */
  Verdict order(int shard, NodeId target, NodeRefs refs) {
    for (Peer replica : toBeTold) {
      refs.replicator(shard, replica).tell(new Replicator.TransferLeadership(Optional.of(target)));
    }
    return verdict;
  }

  private static Peer peer(ClusterView.Node node) {
    return new Peer(node.id(), node.address());
  }

  private static LeadershipTransfer impossible(String why) {
    return new LeadershipTransfer(new Verdict.Impossible(why), List.of());
  }
}
