package dev.memdi.api;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The report of a node whose memory for data or whose disk is full.
 *
 * @param heap the bytes of each shard in its heap while that is full; otherwise empty
 * @param inEngine the shards that it keeps in a storage engine. Only its disk limits these, and
 *     only its heap limits the others
 */
@Internal
public record Shortage(Map<Integer, Long> heap, Set<Integer> inEngine, boolean diskIsFull) {
  /** A node that has free capacity. */
  public static final Shortage NONE = new Shortage(Map.of(), Set.of(), false);

  public Shortage {
    heap = Collections.unmodifiableMap(new TreeMap<>(heap));
    inEngine = Collections.unmodifiableSet(new TreeSet<>(inEngine));
  }
}
