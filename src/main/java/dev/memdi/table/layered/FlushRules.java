package dev.memdi.table.layered;

import dev.memdi.table.StoredValue;

/**
 * The safety rules of flushes: one method for each, with the property that it ensures. Production
 * uses {@link #SOUND}. A simulation breaks one rule at a time, to prove that its checks find the
 * bug.
 */
public interface FlushRules {
  FlushRules SOUND = new FlushRules() {};

  /** A delta is flushed only after its snapshot is on disk, so the store is never ahead of that. */
  default boolean flushesAfterSave() {
    return true;
  }

  /** A flush ends with a sync, so the cells that leave the delta are durable. */
  default boolean syncsFlush() {
    return true;
  }

  /** A cell leaves the delta only if it is the one that was flushed. An undo restores revisions. */
  @SuppressWarnings("ReferenceEquality")
  default boolean isFlushed(StoredValue present, StoredValue flushed) {
    return present.cell() == flushed.cell();
  }

  /** A deletion stays in the delta and is flushed, so the key in the store never comes back. */
  default boolean flushesTombstones() {
    return true;
  }

  /** A store is deleted only after a snapshot that names its successor is on disk. */
  default boolean keepsReplacedStore() {
    return true;
  }
}
