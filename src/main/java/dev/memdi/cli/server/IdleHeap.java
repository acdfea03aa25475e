package dev.memdi.cli.server;

/**
 * Returns unused heap memory to the system when the process becomes idle. It is idle when there are
 * hardly any garbage collections after many. The JVM's own ratios would also keep the heap small
 * under load, which costs up to half of the throughput.
 */
final class IdleHeap {
  /** The heap of this process. */
  interface Heap {
    /** The number of young collections since the process started. It never decreases. */
    long youngCollections();

    /** Collects garbage, and returns most of the free memory to the system. Slow. */
    void releaseMemory();
  }

  /** Heartbeats and timers alone cause a collection now and then. */
  private static final long HARDLY_ANY = 1;

  /** After this many collections, the heap may be larger than necessary. */
  private static final long MANY = 8;

  /**
   * The number of idle checks in a row before memory is returned. This way, bursts of work do not
   * find a small heap each time, and a process that was suspended does not count as idle.
   */
  private static final int LONG_ENOUGH = 3;

  private final Heap heap;
  private int idleChecks;
  private long before;
  private long collectionsAtRelease;

  IdleHeap(Heap heap) {
    this.heap = heap;
    this.before = heap.youngCollections();
  }

  /** Checks whether the process is idle. Call it at regular intervals, on one thread. */
  void check() {
    long now = heap.youngCollections();
    idleChecks = now - before <= HARDLY_ANY ? idleChecks + 1 : 0;
    if (idleChecks >= LONG_ENOUGH && now - collectionsAtRelease >= MANY) {
      heap.releaseMemory();
      now = heap.youngCollections(); // includes the collections of releaseMemory
      collectionsAtRelease = now;
    }
    before = now;
  }
}
