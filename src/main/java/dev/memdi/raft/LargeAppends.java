package dev.memdi.raft;

import dev.memdi.api.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps a leader from congesting a slow link with duplicates of large entries. Heartbeats and small
 * entries overtake them, so the core resends entries that are only delayed. A duplicate travels in
 * fragments, whose arrival is confirmed. Until then, further duplicates are dropped.
 */
final class LargeAppends {
  enum Route {
    USUAL,
    FRAGMENTS,
    DROPPED
  }

  private final Map<NodeId, Long> sentUpTo = new HashMap<>();

  /**
   * @param last the last index of the append
   * @param inFlight whether fragments are in flight to that member
   */
  Route route(NodeId to, long last, boolean inFlight) {
    boolean isDuplicate = last <= sentUpTo.getOrDefault(to, 0L);
    if (isDuplicate && inFlight) {
      return Route.DROPPED;
    }
    sentUpTo.put(to, last); // may go back, since later entries may be lost too
    return isDuplicate ? Route.FRAGMENTS : Route.USUAL;
  }
}
