package dev.memdi.raft;

import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.environment.ReplicaEnvironment;
import java.util.List;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Detects that a majority of voters may lack entries that they acknowledged, so that no leader can
 * be elected without a possible loss. It uses the voters' answers in elections.
 */
final class MajorityLossDetector {
  private final ReplicaEnvironment environment;
  private final int shard;
  private final Logger log;
  private final TreeSet<NodeId> suspects = new TreeSet<>();
  private boolean told;

  MajorityLossDetector(ReplicaEnvironment environment, int shard, Logger log) {
    this.environment = environment;
    this.shard = shard;
    this.log = log;
  }

  /** Records whether a voter, which may be this replica, has everything that it acknowledged. */
  void heard(NodeId voter, boolean logComplete) {
    if (logComplete) {
      suspects.remove(voter);
    } else {
      suspects.add(voter);
    }
  }

  /** Whether any voter may lack acknowledged entries. Every member must be asked then. */
  boolean isAnyLogSuspect() {
    return !suspects.isEmpty();
  }

  /** Reports the loss of the majority, if these voters could not elect a leader because of it. */
  void judge(Configuration voters) {
    if (told || suspects.isEmpty() || voters.voters().isEmpty()) {
      return;
    }
    if (!voters.meetsEveryMajority(id -> !suspects.contains(id))) {
      told = true;
      List<NodeId> members = voters.members().stream().map(Member::id).toList();
      log.error(
          "{}: lost its majority: {} crashed and may lack writes that they acknowledged. {}",
          Keyspaces.nameOf(shard),
          suspects,
          environment.parameters().acceptLoss()
              ? "It continues from the longest log as soon as all of " + members + " answer."
              : "It waits, because memdi.cluster.on-majority-loss is wait. With continue, it would"
                  + " continue from the longest remaining log.");
      environment.listener().majorityLost(shard, true);
    }
  }

  /** There is a leader. */
  void over() {
    suspects.clear();
    if (told) {
      told = false;
      environment.listener().majorityLost(shard, false);
    }
  }
}
