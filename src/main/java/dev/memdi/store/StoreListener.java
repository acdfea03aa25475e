package dev.memdi.store;

import dev.memdi.store.search.IndexStatus;
import java.util.List;
import java.util.function.Supplier;

/** Observes a store, on the store's own thread, for metrics and simulation. */
public interface StoreListener {
  /** An entry is about to be applied; {@code state} is read-only. */
  default void applying(StateMachine state) {}

  /** One of the entries was applied. In a replay, {@link #applied} follows much later. */
  default void appliedEntry(CommittedEntry entry) {}

  /** Entries were applied, and no requester has its answer yet; {@code state} is read-only. */
  default void answering(StateMachine state) {}

  /** Entries of these indices, both inclusive, were applied; {@code state} is read-only. */
  default void applied(long firstIndex, long lastIndex, StateMachine state) {}

  /** A flush has moved a part of the state from the heap to a storage engine. */
  default void flushed(StateMachine state) {}

  /** The set of search indexes has changed. Any thread may ask {@code status} at any time. */
  default void indexing(Supplier<List<IndexStatus>> status) {}

  /** A snapshot replaced the state; {@code state} is read-only. */
  default void installed(StateMachine state) {}
}
