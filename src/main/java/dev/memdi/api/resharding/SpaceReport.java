package dev.memdi.api.resharding;

import dev.memdi.api.Shortage;
import java.util.Map;
import java.util.Set;

/**
 * What a node tells the others while it is full, or while a resharding has borrowed its heap.
 *
 * @param borrowed what the loan takes beyond the node's limit for data
 */
public record SpaceReport(Shortage shortage, long borrowed) {
  /** In {@link #heap}, the loading and retired shards as far as they exceed the loan. */
  public static final int BEYOND_LOAN = Integer.MAX_VALUE;

  /** In {@link #heap}, the whole limit while a loan fills the real heap. No cache evicts for it. */
  public static final int AWAITS_LOAN = BEYOND_LOAN - 1;

  /** A node that has free capacity, and has lent nothing. */
  public static final SpaceReport NONE = new SpaceReport(Shortage.NONE, 0);

  public SpaceReport(
      Map<Integer, Long> heap, Set<Integer> inEngine, boolean diskIsFull, long borrowed) {
    this(new Shortage(heap, inEngine, diskIsFull), borrowed);
  }

  public SpaceReport(Map<Integer, Long> heap, Set<Integer> inEngine, boolean diskIsFull) {
    this(heap, inEngine, diskIsFull, 0);
  }

  public Map<Integer, Long> heap() {
    return shortage.heap();
  }

  public Set<Integer> inEngine() {
    return shortage.inEngine();
  }

  public boolean diskIsFull() {
    return shortage.diskIsFull();
  }
}
