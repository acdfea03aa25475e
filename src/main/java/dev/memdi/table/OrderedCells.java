package dev.memdi.table;

import dev.memdi.api.Bytes;
import dev.memdi.api.ElementSlice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Entries in the order of their keys. The methods that take a prefix scan, unless overridden. */
public interface OrderedCells {
  @Nullable StoredValue get(byte[] key);

  /**
   * Visits the entries from {@code from} on and before {@code to}, until the visitor stops.
   *
   * @param to null for all that follow
   */
  void scan(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor);

  /** Like {@link #scan}, from the last entry of the range to its first. */
  default void scanBackward(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    List<StoredValue> all = new ArrayList<>();
    scan(from, to, all::add);
    var _ = all.reversed().stream().allMatch(visitor::visit);
  }

  /** Like {@link #scan} or {@link #scanBackward} for {@link Elements}, without copying them. */
  default void walk(
      byte[] from, byte @Nullable [] to, boolean backward, Predicate<ElementSlice> visitor) {
    ElementSlice slice = new ElementSlice();
    BPlusTree.Visitor each = stored -> visitor.test(ElementWalk.of(slice, stored.cell()));
    if (backward) {
      scanBackward(from, to, each);
    } else {
      scan(from, to, each);
    }
  }

  /**
   * Finds the values of names in a part of {@link Elements}, fastest in ascending order. It is
   * valid until the next change.
   */
  default Function<ElementSlice, @Nullable Bytes> lookup(long number, int part) {
    return slice -> {
      StoredValue stored = get(Elements.key(number, part, slice.name()));
      return stored == null ? null : stored.value();
    };
  }

  /** The first or the last entry with the prefix; null if there is none. */
  default @Nullable StoredValue end(byte[] prefix, boolean last) {
    List<StoredValue> found = new ArrayList<>(1);
    BPlusTree.Visitor one = stored -> !found.add(stored);
    if (last) {
      scanBackward(prefix, behind(prefix), one);
    } else {
      scan(prefix, behind(prefix), one);
    }
    return found.isEmpty() ? null : found.getFirst();
  }

  /** The number of keys that start with the prefix and are below a key, which starts with it. */
  default long rank(byte[] prefix, byte[] key) {
    long[] count = {0};
    scan(prefix, key, _ -> ++count[0] > 0);
    return count[0];
  }

  /** Whether no key starts with the prefix. */
  default boolean isEmpty(byte[] prefix) {
    boolean[] empty = {true};
    scan(prefix, behind(prefix), _ -> empty[0] = false);
    return empty[0];
  }

  /** The number of keys that start with the prefix. */
  default long count(byte[] prefix) {
    long[] count = {0};
    scan(prefix, behind(prefix), _ -> ++count[0] > 0);
    return count[0];
  }

  /** The sum of the {@linkplain BPlusTree#weight weights} of the entries with the prefix. */
  default long totalWeight(byte[] prefix) {
    long[] weight = {0};
    scan(prefix, behind(prefix), stored -> (weight[0] += BPlusTree.weight(stored.cell())) > 0);
    return weight[0];
  }

  /**
   * Visits the entries that have these ranks among those with the prefix, until the visitor stops.
   *
   * @param ranks ascending, and at least one; a repeated rank is visited again
   */
  default void select(byte[] prefix, long[] ranks, BPlusTree.Visitor visitor) {
    long[] rank = {0};
    int[] next = {0};
    scan(
        prefix,
        behind(prefix),
        stored -> {
          for (; next[0] < ranks.length && ranks[next[0]] == rank[0]; next[0]++) {
            if (!visitor.visit(stored)) {
              return false;
            }
          }
          rank[0]++;
          return next[0] < ranks.length;
        });
  }

  /** The entry that has this rank among those with the prefix; null if there are too few. */
  default @Nullable StoredValue at(byte[] prefix, long rank) {
    List<StoredValue> found = new ArrayList<>(1);
    select(prefix, new long[] {rank}, found::add);
    return found.isEmpty() ? null : found.getFirst();
  }

  /** The first key after all keys that start with {@code prefix}, or null if there can be none. */
  static byte @Nullable [] behind(byte[] prefix) {
    for (int i = prefix.length - 1; i >= 0; i--) {
      if (prefix[i] != (byte) 0xFF) {
        byte[] behind = Arrays.copyOf(prefix, i + 1);
        behind[i]++;
        return behind;
      }
    }
    return null;
  }

  /** The first key after {@code key}. */
  static byte[] after(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }
}
