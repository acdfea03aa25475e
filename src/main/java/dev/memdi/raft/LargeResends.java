package dev.memdi.raft;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Message;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps a leader from congesting a slow link. Small messages overtake large entries and chunks, so
 * the core resends those that are only delayed. Once these duplicates add up, the next one travels
 * in fragments, whose arrival is confirmed. Until then, further duplicates are dropped.
 */
final class LargeResends {
  enum Route {
    USUAL,
    FRAGMENTS,
    DROPPED
  }

  /** The last index or chunk that a member was sent, and the bytes of duplicates since. */
  private record Sent(long position, long duplicates) {}

  private final Map<NodeId, Sent> entries = new HashMap<>();
  private final Map<NodeId, Sent> chunks = new HashMap<>();
  private final long toleratedBytes;

  /** Some duplicates in a row are usual on a busy link, but no account pays for them. */
  LargeResends(long heapBytes) {
    toleratedBytes = Math.min(9 << 20, heapBytes / 512);
  }

  /** {@code inFlight} is whether fragments are in flight to that member. */
  Route route(NodeId to, Message large, int bytes, boolean inFlight) {
    return switch (large) {
      case Message.Append it when !it.entries().isEmpty() ->
          route(entries, to, it.entries().getLast().last(), bytes, inFlight);
      case Message.SnapshotChunk it -> route(chunks, to, it.chunk(), bytes, inFlight);
      default -> Route.USUAL;
    };
  }

  private Route route(
      Map<NodeId, Sent> all, NodeId to, long position, int bytes, boolean inFlight) {
    Sent sent = all.get(to);
    if (sent == null || position > sent.position) {
      all.put(to, new Sent(position, 0));
      return Route.USUAL;
    }
    if (inFlight) {
      return Route.DROPPED;
    }
    long duplicates = sent.duplicates + bytes;
    boolean isTolerated = duplicates <= toleratedBytes;
    // Later messages may be lost too, so after the fragments they count as new.
    all.put(to, new Sent(isTolerated ? sent.position : position, duplicates));
    return isTolerated ? Route.USUAL : Route.FRAGMENTS;
  }
}
