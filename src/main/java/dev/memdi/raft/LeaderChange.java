package dev.memdi.raft;

import dev.memdi.raft.core.log.Peer;
import java.util.Optional;

/** Informs the edge of the same node that a replica follows another leader, or none. */
public record LeaderChange(int shard, long term, Optional<Peer> leader) {
  /**
   * This node has no replica of the shard that could know the leader. This is the last change that
   * a replica reports. Later changes come from another replica, whose terms may be lower.
   */
  public static LeaderChange noReplica(int shard) {
    return new LeaderChange(shard, NO_REPLICA, Optional.empty());
  }

  public boolean isOfReplica() {
    return term != NO_REPLICA;
  }

  private static final long NO_REPLICA = -1;
}
