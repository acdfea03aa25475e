package dev.memdi.store.search;

/** The safety rules and bounds of search indexes. A simulation breaks or shrinks them. */
public interface SearchRules {
  SearchRules SOUND = new SearchRules() {};

  /** A key leaves the index when it expires. */
  default boolean followsExpiry() {
    return true;
  }

  /** A hash is indexed again when one of its fields expires. */
  default boolean followsFieldExpiry() {
    return true;
  }

  /** A snapshot changes keys without marking them, so all keys are compared with the index. */
  default boolean reconcilesAfterSnapshot() {
    return true;
  }

  /** A document is read again when a later load of a resharding brings more of its elements. */
  default boolean followsContinuedLoads() {
    return true;
  }

  /** A search runs only when the index has all changes of its view. */
  default boolean catchesUp() {
    return true;
  }

  /** A search waits for a lock on its prefixes, whose transaction may be acknowledged already. */
  default boolean searchWaitsForLock() {
    return true;
  }

  /** A search waits until an entry has reached the passed deadlines under its prefixes. */
  default boolean searchWaitsForDueKeys() {
    return true;
  }

  /** Results are loaded from the view that the index has caught up with. */
  default boolean loadsFromSameView() {
    return true;
  }

  /** A larger set of dirty keys is dropped, and the index is reconciled instead. */
  default long maxDirtyBytes() {
    return 2 << 20;
  }

  /** After this many keys, an indexer yields its thread and checks timeouts and memory. */
  default int keysPerSlice() {
    return 256;
  }

  /** Observes the start of each build and reconciliation. */
  default void reconciling(String node, int shard) {}
}
