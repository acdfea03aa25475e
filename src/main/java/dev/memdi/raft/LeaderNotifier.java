package dev.memdi.raft;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.log.Peer;
import java.util.Optional;

/** Passes on news of the leader: to the replica's actors at a bounded rate, to the edge at once. */
final class LeaderNotifier {
  private final ReplicatorContext shared;
  private Optional<NodeId> reportedLeader = Optional.empty();
  private long reportedTerm;
  private Optional<NodeId> notified = Optional.empty();
  private long notifiedAt = RaftCore.NEVER;
  private long heardAt = RaftCore.NEVER;

  LeaderNotifier(ReplicatorContext shared) {
    this.shared = shared;
  }

  /**
   * Records a message of the leader. Passed on at most twice per heartbeat interval, because a busy
   * leader sends thousands a second.
   */
  void heard(NodeId leader, long now) {
    heardAt = now;
    long half = shared.environment.raft().beatInterval().toNanos() / 2;
    if (notified.filter(leader::equals).isEmpty()
        || notifiedAt == RaftCore.NEVER
        || now - notifiedAt > half) {
      notified = Optional.of(leader);
      notifiedAt = now;
      shared.actors.heartbeats().tell(new HeartbeatMonitor.LeaderHeard(leader));
      shared.actors.elections().tell(new ElectionCoordinator.LeaderHeard());
    }
  }

  void tell(RaftCore core, AddressBook addresses) {
    Optional<NodeId> leader = core.leader();
    if (core.term() != reportedTerm || !leader.equals(reportedLeader)) {
      reportedTerm = core.term();
      reportedLeader = leader;
      Optional<Peer> peer =
          leader.flatMap(
              id -> id.equals(core.self()) ? Optional.of(shared.self) : addresses.peer(id));
      shared.actors.edge().accept(new LeaderChange(shared.shard, core.term(), peer));
    }
  }

  /** When this replica last heard from a leader that it followed, or {@link RaftCore#NEVER}. */
  long heardAt() {
    return heardAt;
  }
}
