package dev.memdi.raft.storage;

import java.util.OptionalLong;

/** Tracks up to which index the snapshot on disk covers a replica's log. */
final class SnapshotOnDisk {
  private static final long UNCERTAIN = -1;

  private long index;
  private long newest;
  private int unconfirmed;

  /**
   * @param index of the snapshot that the log was recovered from, or 0
   */
  SnapshotOnDisk(long index) {
    this.index = index;
    this.newest = index;
  }

  /** A snapshot up to that index will be stored. */
  void begun(long upTo) {
    newest = upTo;
    unconfirmed++;
  }

  /**
   * The oldest unconfirmed snapshot was stored, or not. In the second case its file may exist all
   * the same after a crash, so the index is uncertain until another one is stored.
   */
  void ended(boolean stored) {
    unconfirmed--;
    if (!stored) {
      newest = UNCERTAIN;
    }
    index = newest;
  }

  boolean isSaving() {
    return unconfirmed > 0;
  }

  /** The index, or empty while it is uncertain. */
  OptionalLong index() {
    return unconfirmed > 0 || index == UNCERTAIN ? OptionalLong.empty() : OptionalLong.of(index);
  }
}
