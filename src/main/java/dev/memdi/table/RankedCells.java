package dev.memdi.table;

import dev.memdi.api.Bytes;
import dev.memdi.api.ElementSlice;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Entries that are also found by rank, so that counts and weights need no scan. */
public abstract sealed class RankedCells implements OrderedCells permits BPlusTree, BPlusTree.View {
  abstract TreeNode root();

  /** The number of all entries. */
  public long count() {
    return root().count();
  }

  /** The number of keys below {@code key}. */
  public long rank(byte[] key) {
    return root().rank(key);
  }

  /** The number of keys from {@code from} on and before {@code to}, if that is given. */
  public long countBetween(byte[] from, byte @Nullable [] to) {
    return root().countBetween(from, to);
  }

  /** The sum of the weights of the first {@code rank} entries. */
  public long weightOf(long rank) {
    return root().weightOf(rank);
  }

  @Override
  public long totalWeight(byte[] prefix) {
    return root().weightBetween(prefix, OrderedCells.behind(prefix));
  }

  /** Visits the entries from the one with that rank on. */
  public void scan(long rank, BPlusTree.Visitor visitor) {
    root().scan(rank, visitor);
  }

  @Override
  public void scan(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    root().scan(from, before(to, visitor));
  }

  @Override
  public void scanBackward(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    root().scanBackward(to, notBefore(from, visitor));
  }

  private static BPlusTree.Visitor notBefore(byte[] first, BPlusTree.Visitor visitor) {
    return stored -> Cell.compare(stored.cell(), first) >= 0 && visitor.visit(stored);
  }

  private static BPlusTree.Visitor before(byte @Nullable [] end, BPlusTree.Visitor visitor) {
    return end == null
        ? visitor
        : stored -> Cell.compare(stored.cell(), end) < 0 && visitor.visit(stored);
  }

  @Override
  public Function<ElementSlice, @Nullable Bytes> lookup(long number, int part) {
    return new ElementLookup(root(), number, part);
  }

  @Override
  public void walk(
      byte[] from, byte @Nullable [] to, boolean backward, Predicate<ElementSlice> visitor) {
    ElementWalk.run(root(), from, to, backward, visitor);
  }

  @Override
  public long rank(byte[] prefix, byte[] key) {
    return countBetween(prefix, key);
  }

  @Override
  public long count(byte[] prefix) {
    return countBetween(prefix, OrderedCells.behind(prefix));
  }

  @Override
  public void select(byte[] prefix, long[] ranks, BPlusTree.Visitor visitor) {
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
