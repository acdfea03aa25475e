package dev.memdi.cluster;

import dev.memdi.api.NodeId;
import java.util.List;

/**
 * Which nodes should lead shards, and which should not.
 *
 * @param gathers whether the primary leads the shards that it holds, in place of their assigned
 *     leaders
 * @param primary its name; while that is empty, leaders that are to gather stay where they are
 * @param avoided the names of the nodes that leaders leave because of a broken link
 */
public record LeaderPreference(boolean gathers, String primary, List<String> avoided) {
  /** Each shard follows its assignment. */
  public static final LeaderPreference SPREAD = new LeaderPreference(false, "", List.of());

  /** Each shard keeps its present leader. */
  public static final LeaderPreference STAY = new LeaderPreference(true, "", List.of());

  public LeaderPreference avoiding(List<String> names) {
    return new LeaderPreference(gathers, primary, names);
  }

  public boolean gathersAt(NodeId node) {
    return gathers && primary.equals(node.name());
  }
}
