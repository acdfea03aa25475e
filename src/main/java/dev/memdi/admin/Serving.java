package dev.memdi.admin;

import dev.memdi.api.Status;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether clients should be sent to a node. A shard without a leader has none on any node,
 * so it must not take all nodes from the clients of the other shards. A leaderless keyspace needs
 * no other node.
 */
final class Serving {
  private Serving() {}

  /**
   * Why the node serves nothing, or nothing of that keyspace; empty if it serves.
   *
   * @param others what the other nodes have reported lately, for shards without a replica here
   */
  static Optional<String> obstacle(
      NodeReport board, Optional<ClusterReport> others, Optional<String> keyspace) {
    List<String> wanted = keyspace.map(List::of).orElseGet(board::keyspaces);
    List<Status.Replica> replicas =
        board.node().replicas().stream()
            .filter(replica ->
                board
                    .keyspaceOf(replica.shard())
                    .filter(of -> wanted.contains(of.name()))
                    .isPresent())
            .toList();
    if (replicas.stream().anyMatch(replica -> hasLeader(replica, board, others))
        || board.leaderless().stream()
            .anyMatch(each -> each.takesWrites() && wanted.contains(each.keyspace()))) {
      return Optional.empty();
    }
    return Optional.of(
        keyspace
            .map("this node can't serve keyspace "::concat)
            .orElse("this node knows no leader of any shard"));
  }

  private static boolean hasLeader(
      Status.Replica replica, NodeReport board, Optional<ClusterReport> others) {
    return switch (replica.role()) {
      case LEADER -> true;
      case UNBORN -> others.flatMap(report -> report.leader(replica.shard())).isPresent();
      // an election is short, and must not take all nodes out of service at once
      case FOLLOWER, CANDIDATE, LEARNER ->
          replica.commitIndex() > 0
              && replica.recall() != Status.Recall.MAJORITY_LOST
              && board.leaderMissing(replica.shard()).isEmpty();
    };
  }
}
