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
 * @param borrowed what the loan of a resharding takes beyond its limit for data
 */
@Internal
public record Shortage(
    Map<Integer, Long> heap, Set<Integer> inEngine, boolean diskIsFull, long borrowed) {
  /** In {@code heap}, the loading and retired shards as far as they exceed the loan. */
  public static final int BEYOND_LOAN = Integer.MAX_VALUE;

  /** In {@code heap}, the whole limit while a loan fills the real heap. No cache evicts for it. */
  public static final int AWAITS_LOAN = BEYOND_LOAN - 1;

  /** A node that has free capacity. */
  public static final Shortage NONE = new Shortage(Map.of(), Set.of(), false);

  public Shortage(Map<Integer, Long> heap, Set<Integer> inEngine, boolean diskIsFull) {
    this(heap, inEngine, diskIsFull, 0);
  }

  public Shortage {
    heap = Collections.unmodifiableMap(new TreeMap<>(heap));
    inEngine = Collections.unmodifiableSet(new TreeSet<>(inEngine));
  }
}
