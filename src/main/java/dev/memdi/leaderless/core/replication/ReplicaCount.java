package dev.memdi.leaderless.core.replication;

import dev.memdi.leaderless.core.PartitionState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The number of replicas that quorums refer to, if every node has one. It rises at once. It falls
 * only when this replica has every write that a quorum of the larger number had acknowledged. Else
 * the nodes that are left could form a smaller quorum that lacks such a write.
 */
final class ReplicaCount {
  private final PartitionState state;
  private final Map<String, ReplicaStatus> since =
      new TreeMap<>(); // first reports after the last change
  private int counted;
  private int wanted;
  private boolean areAllPresent;

  /**
   * @param before the number before this node restarted; 0 if it is unknown
   */
  ReplicaCount(PartitionState state, int before) {
    this.state = state;
    this.counted = before;
    this.wanted = before;
  }

  int get() {
    return counted;
  }

  /**
   * @param now how many replicas there are
   * @param allPresent whether no node is away with data
   */
  void changed(int now, boolean allPresent) {
    if (now != wanted) {
      since.clear();
    }
    wanted = now;
    areAllPresent = allPresent;
    counted = state.rules().countedReplicas(counted, now);
  }

  /** The first report is kept: under load, this replica may never have all of the latest one. */
  void onStatus(String node, ReplicaStatus status) {
    if (wanted < counted && !status.isOfSameReplica(since.get(node))) {
      since.put(node, status);
    }
  }

  /**
   * Lowers the number if that is safe, and returns whether it did. One of any {@code counted -
   * quorum + 1} complete replicas has each acknowledged write. All replicas are enough as well.
   *
   * @param nodes the other nodes that are present
   * @param isComplete whether this replica is
   */
  boolean review(List<String> nodes, boolean isComplete) {
    if (wanted >= counted) {
      return false;
    }
    List<ReplicaStatus> merged =
        nodes.stream()
            .filter(since::containsKey)
            .map(since::get)
            .filter(other -> state.versionVector().containsAll(other.versionVector()))
            .toList();
    long complete = merged.stream().filter(ReplicaStatus::complete).count() + (isComplete ? 1 : 0);
    boolean hasAll =
        complete >= counted - counted / 2 || (areAllPresent && merged.size() == nodes.size());
    counted = hasAll ? wanted : counted;
    return hasAll;
  }
}
