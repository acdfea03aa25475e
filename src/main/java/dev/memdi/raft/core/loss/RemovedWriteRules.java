package dev.memdi.raft.core.loss;

/** The decisions that make {@link RemovedWrites} correct. Tests break them one by one. */
public interface RemovedWriteRules {
  RemovedWriteRules SOUND = new RemovedWriteRules() {};

  /** A write that a replica removes from its log may have been acknowledged. */
  default boolean notesRemoved() {
    return true;
  }

  /** A removed write is not lost if the same write is committed elsewhere in the log. */
  default boolean isSaved(boolean committedElsewhere) {
    return committedElsewhere;
  }
}
