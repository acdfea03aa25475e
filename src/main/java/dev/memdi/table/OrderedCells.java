package dev.memdi.table;

import org.jspecify.annotations.Nullable;

/** Entries that are found by key and by rank, in a tree or in one of its views. */
public interface OrderedCells {
  @Nullable StoredValue get(byte[] key);

  /** The number of keys below {@code key}. */
  long rank(byte[] key);

  /** The sum of the weights of the first {@code rank} entries. */
  long weightOf(long rank);

  /** Visits the entries from {@code from} on, until the visitor stops. */
  void scan(byte[] from, boolean inclusive, BPlusTree.Visitor visitor);

  /** Visits the entries from the one with that rank on. */
  void scan(long rank, BPlusTree.Visitor visitor);
}
