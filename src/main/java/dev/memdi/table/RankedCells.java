package dev.memdi.table;

import org.jspecify.annotations.Nullable;

/** Entries that are also found by rank, so that counts and weights need no scan. */
public interface RankedCells extends OrderedCells {
  /** The number of all entries. */
  long count();

  /** The number of keys below {@code key}. */
  long rank(byte[] key);

  /** The number of keys from {@code from} on and before {@code to}, if that is given. */
  long countBetween(byte[] from, byte @Nullable [] to);

  /** The sum of the weights of the first {@code rank} entries. */
  long weightOf(long rank);

  /** Visits the entries from {@code from} on, until the visitor stops. */
  void scan(byte[] from, boolean inclusive, BPlusTree.Visitor visitor);

  /** Visits the entries from the one with that rank on. */
  void scan(long rank, BPlusTree.Visitor visitor);

  @Override
  default long rank(byte[] prefix, byte[] key) {
    return countBetween(prefix, key);
  }

  @Override
  default long count(byte[] prefix) {
    return countBetween(prefix, OrderedCells.behind(prefix));
  }

  @Override
  default void select(byte[] prefix, long[] ranks, BPlusTree.Visitor visitor) {
    long first = rank(prefix);
    long count = count() - first;
    boolean[] continues = {true};
    for (int i = 0; i < ranks.length && ranks[i] < count && continues[0]; i++) {
      scan(
          first + ranks[i],
          stored -> {
            continues[0] = Cell.startsWith(stored.cell(), prefix) && visitor.visit(stored);
            return false;
          });
    }
  }
}
