package dev.memdi.leaderless.core.replication;

import java.util.List;

/**
 * The replicas that can form a read quorum with this one.
 *
 * @param complete see {@link OtherReplicas#isComplete}
 * @param epoch that of the replica assignment
 * @param replicaCount how many replicas there are
 * @param others the complete ones that can be reached, without this one
 */
public record ReadQuorum(boolean complete, long epoch, int replicaCount, List<String> others) {
  /** Of a replica that counts in none. */
  public static final ReadQuorum NONE = new ReadQuorum(false, 0, 0, List.of());

  public ReadQuorum {
    others = List.copyOf(others);
  }

  /** How many replicas a quorum has. */
  public int size() {
    return replicaCount / 2 + 1;
  }
}
