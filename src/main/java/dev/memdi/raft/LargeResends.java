package dev.memdi.raft;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Message;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps a leader from congesting a slow link. Small messages overtake large entries and chunks, so
 * the core resends those that are only delayed. A duplicate travels in fragments, whose arrival is
 * confirmed. Until then, further duplicates are dropped.
 */
final class LargeResends {
  enum Route {
    USUAL,
    FRAGMENTS,
    DROPPED
  }

  private final Map<NodeId, Long> lastIndex = new HashMap<>();
  private final Map<NodeId, Long> lastChunk = new HashMap<>();

  /** {@code inFlight} is whether fragments are in flight to that member. */
  Route route(NodeId to, Message large, boolean inFlight) {
    return switch (large) {
      case Message.Append it when !it.entries().isEmpty() ->
          route(lastIndex, to, it.entries().getLast().last(), inFlight);
      case Message.SnapshotChunk it -> route(lastChunk, to, it.chunk(), inFlight);
      default -> Route.USUAL;
    };
  }

  private static Route route(Map<NodeId, Long> sent, NodeId to, long position, boolean inFlight) {
    boolean isDuplicate = position <= sent.getOrDefault(to, -1L);
    if (isDuplicate && inFlight) {
      return Route.DROPPED;
    }
    sent.put(to, position); // may go back, since later messages may be lost too
    return isDuplicate ? Route.FRAGMENTS : Route.USUAL;
  }
}
