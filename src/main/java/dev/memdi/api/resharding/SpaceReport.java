package dev.memdi.api.resharding;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a node tells the others while it is full, or while a resharding has borrowed its heap.
 *
 * @param heap the bytes of each shard in its heap while that is full; otherwise empty
 * @param inEngine the shards that it keeps in a storage engine. Only its disk limits these, and
 *     only its heap limits the others
 * @param logIsFull whether its journal has only its reserve left
 */
public record SpaceReport(
    Map<Integer, Long> heap,
    Set<Integer> inEngine,
    boolean diskIsFull,
    Loan loan,
    boolean logIsFull) {
  /** A node that has free capacity, and has lent nothing. */
  public static final SpaceReport NONE = new SpaceReport(Map.of(), Set.of(), false);

  /**
   * The heap that loading and retired shards take on a node, in bytes.
   *
   * @param borrowed what the loan takes beyond the node's limit for data
   * @param excess what these shards take beyond the loan, while the heap is full. It counts as data
   * @param blocked the node's whole limit while a recalled loan fills the real heap; otherwise 0.
   *     It counts against writes, but no cache evicts for it
   */
  public record Loan(long borrowed, long excess, long blocked) {
    public static final Loan NONE = new Loan(0, 0, 0);
  }

  public SpaceReport {
    heap = Collections.unmodifiableMap(new TreeMap<>(heap));
    inEngine = Collections.unmodifiableSet(new TreeSet<>(inEngine));
  }

  public SpaceReport(Map<Integer, Long> heap, Set<Integer> inEngine, boolean diskIsFull) {
    this(heap, inEngine, diskIsFull, Loan.NONE, false);
  }

  public boolean heapIsFull() {
    return !heap.isEmpty() || loan.excess > 0 || loan.blocked > 0;
  }
}
