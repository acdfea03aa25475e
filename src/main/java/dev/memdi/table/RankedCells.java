package dev.memdi.table;

/** Entries that are also found by rank, so that counts and weights need no scan. */
public interface RankedCells extends OrderedCells {
  /** The number of all entries. */
  long count();

  /** The number of keys below {@code key}. */
  long rank(byte[] key);

  /** The sum of the weights of the first {@code rank} entries. */
  long weightOf(long rank);

  /** Visits the entries from {@code from} on, until the visitor stops. */
  void scan(byte[] from, boolean inclusive, BPlusTree.Visitor visitor);

  /** Visits the entries from the one with that rank on. */
  void scan(long rank, BPlusTree.Visitor visitor);

  @Override
  default long rank(byte[] prefix, byte[] key) {
    return rank(key) - rank(prefix);
  }

  @Override
  default long count(byte[] prefix) {
    return rankBehind(prefix) - rank(prefix);
  }

  @Override
  default void select(byte[] prefix, long[] ranks, BPlusTree.Visitor visitor) {
    long first = rank(prefix);
    long count = rankBehind(prefix) - first;
    boolean[] continues = {true};
    for (int i = 0; i < ranks.length && ranks[i] < count && continues[0]; i++) {
      scan(
          first + ranks[i],
          stored -> {
            continues[0] = visitor.visit(stored);
            return false;
          });
    }
  }

  private long rankBehind(byte[] prefix) {
    byte[] behind = OrderedCells.behind(prefix);
    return behind == null ? count() : rank(behind);
  }
}
