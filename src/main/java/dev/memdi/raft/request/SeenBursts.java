package dev.memdi.raft.request;

import dev.memdi.api.Burst;
import dev.memdi.api.ClientSession;
import dev.memdi.api.codec.BurstDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Detects the bursts for a coordinator that the network has duplicated. The log has no trace of a
 * script that was answered as a read, so a duplicate could run again and write. A session's own
 * retries have new burst numbers, and pass.
 */
public final class SeenBursts {
  private static final long IDLE_MILLIS = 3_600_000;

  private static final class OfEdge {
    final NavigableMap<Long, Long> numbers = new TreeMap<>(); // by the first sequence of a burst
    long floor;
    long usedAt;
  }

  private final Map<Long, OfEdge> edges = new HashMap<>();

  /**
   * Returns false if the burst may have arrived before. Its session retries what it still needs.
   */
  public boolean add(long number, Burst burst, long shardTime) {
    BurstDecoder header = new BurstDecoder(burst);
    if (ClientSession.is(header.incarnation())) {
      return true; // answered as a read only if it can't write
    }
    OfEdge edge = edges.get(header.incarnation());
    if (edge == null) {
      edges.values().removeIf(other -> shardTime - other.usedAt > IDLE_MILLIS);
      edge = new OfEdge();
      edges.put(header.incarnation(), edge);
    }
    edge.usedAt = shardTime;
    edge.floor = Math.max(edge.floor, header.floor());
    while (!edge.numbers.isEmpty() && edge.numbers.firstKey() < edge.floor) {
      edge.numbers.remove(edge.numbers.firstKey());
    }
    long first = header.firstSequence();
    Long seen = edge.numbers.get(first);
    if (first < edge.floor || (seen != null && number <= seen)) {
      return false;
    }
    edge.numbers.put(first, number);
    return true;
  }
}
