package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Deadlines;
import dev.memdi.table.Elements;
import dev.memdi.table.HeapUse;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a shard with their values, ordered by key, the elements of collections, and the
 * deadlines in order of time.
 */
final class Table {

  /** The contents of a table at one moment: its keys, and the elements of its collections. */
  record View(BPlusTree.View keys, BPlusTree.View elements) {}

  private final BPlusTree tree = new BPlusTree();
  private final Elements elements = new Elements();
  private final Deadlines deadlines = new Deadlines();
  private long footprint;
  private long nextDeadline = StoredValue.NO_DEADLINE; // cached, since every command needs it

  long count() {
    return tree.count();
  }

  /** The bytes of all keys, elements and values. */
  long bytes() {
    return tree.bytes() + elements.bytes();
  }

  /** The approximate heap size of all keys and elements. */
  long footprint() {
    return footprint + elements.footprint();
  }

  Elements elements() {
    return elements;
  }

  @Nullable StoredValue get(Key key) {
    return tree.get(key.bytes().array());
  }

  /** Returns the previous value. */
  @Nullable StoredValue put(StoredValue stored) {
    return put(stored.key().array(), stored);
  }

  /** Like {@link #put(StoredValue)}, for a caller that has the key of {@code stored} at hand. */
  @Nullable StoredValue put(byte[] key, StoredValue stored) {
    StoredValue before = tree.put(key, stored);
    footprint += HeapUse.of(stored) - (before == null ? 0 : HeapUse.of(before));
    long was = before == null ? StoredValue.NO_DEADLINE : before.deadline();
    if (was != stored.deadline()) {
      unschedule(key, was);
      if (stored.hasDeadline()) {
        deadlines.add(key, stored.deadline());
        nextDeadline = Math.min(nextDeadline, stored.deadline());
      }
    }
    return before;
  }

  /** Returns the previous value. */
  @Nullable StoredValue remove(Key key) {
    byte[] bytes = key.bytes().array();
    StoredValue before = tree.remove(bytes);
    if (before != null) {
      footprint -= HeapUse.of(before);
      unschedule(bytes, before.deadline());
    }
    return before;
  }

  void clear() {
    tree.clear();
    elements.clear();
    deadlines.clear();
    footprint = 0;
    nextDeadline = StoredValue.NO_DEADLINE;
  }

  /** An immutable view of the current contents. */
  View view() {
    return new View(tree.view(), elements.view());
  }

  /** Replaces the contents by those of a view. */
  void restore(View view) {
    clear();
    tree.restore(view.keys());
    elements.restore(view.elements());
    view.keys()
        .scan(stored -> {
          footprint += HeapUse.of(stored);
          if (stored.hasDeadline()) {
            deadlines.add(stored.key().array(), stored.deadline());
          }
          return true;
        });
    nextDeadline = deadlines.next();
  }

  /** Adds the contents of a view; keys that are in both get its values. */
  void add(View view) {
    view.keys()
        .scan(stored -> {
          put(stored);
          return true;
        });
    view.elements()
        .scan(stored -> {
          elements.put(stored);
          return true;
        });
  }

  /** The earliest deadline, or {@link StoredValue#NO_DEADLINE}. */
  long nextDeadline() {
    return nextDeadline;
  }

  /**
   * At most {@code limit} keys whose deadline is at or before {@code shardTime}, earliest first.
   */
  List<Key> due(long shardTime, int limit) {
    List<Key> due = new ArrayList<>();
    if (nextDeadline <= shardTime) {
      deadlines.due(
          shardTime,
          key -> {
            due.add(new Key(Bytes.wrap(key)));
            return due.size() < limit;
          });
    }
    return due;
  }

  /** Whether any key with the prefix has expired at {@code shardTime}. */
  boolean hasDue(Bytes prefix, long shardTime) {
    boolean[] found = new boolean[1];
    if (nextDeadline <= shardTime) {
      deadlines.due(
          shardTime,
          key -> {
            found[0] = Bytes.wrap(key).startsWith(prefix);
            return !found[0];
          });
    }
    return found[0];
  }

  /** The number of keys with the prefix that have expired at {@code shardTime}. */
  long countDue(Bytes prefix, long shardTime) {
    long[] count = new long[1];
    if (nextDeadline <= shardTime) {
      deadlines.due(
          shardTime,
          key -> {
            count[0] += Bytes.wrap(key).startsWith(prefix) ? 1 : 0;
            return true;
          });
    }
    return count[0];
  }

  /** The number of keys that start with {@code prefix}. */
  long count(Bytes prefix) {
    if (prefix.isEmpty()) {
      return tree.count();
    }
    byte[] behind = behind(prefix);
    long below = behind == null ? tree.count() : tree.rank(behind);
    return below - tree.rank(prefix.array());
  }

  /**
   * Visits the keys that start with {@code prefix}, in order, until the visitor stops. Starts after
   * {@code after} if that is given.
   */
  void scan(Bytes prefix, @Nullable Key after, BPlusTree.Visitor visitor) {
    boolean inside = after != null && after.bytes().compareTo(prefix) >= 0;
    byte[] from = after != null && inside ? after.bytes().array() : prefix.array();
    tree.scan(from, !inside, stored -> stored.startsWith(prefix) && visitor.visit(stored));
  }

  private void unschedule(byte[] key, long deadline) {
    if (deadline != StoredValue.NO_DEADLINE) {
      deadlines.remove(key, deadline);
      if (deadline == nextDeadline) {
        nextDeadline = deadlines.next();
      }
    }
  }

  /** The first key after all keys that start with {@code prefix}, or null if there can be none. */
  private static byte @Nullable [] behind(Bytes prefix) {
    for (int i = prefix.length() - 1; i >= 0; i--) {
      if (prefix.at(i) != (byte) 0xFF) {
        byte[] behind = Arrays.copyOf(prefix.array(), i + 1);
        behind[i]++;
        return behind;
      }
    }
    return null;
  }
}
