package dev.memdi.cluster;

import dev.memdi.api.NodeId;

/**
 * Whether the primary should lead the shards that it holds, in place of their assigned leaders.
 *
 * @param primary its name; while that is empty, leaders that are to gather stay where they are
 */
public record LeaderPreference(boolean gathers, String primary) {
  /** Each shard follows its assignment. */
  public static final LeaderPreference SPREAD = new LeaderPreference(false, "");

  /** Each shard keeps its present leader. */
  public static final LeaderPreference STAY = new LeaderPreference(true, "");

  public boolean gathersAt(NodeId node) {
    return gathers && primary.equals(node.name());
  }
}
