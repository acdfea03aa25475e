package dev.memdi.leaderless.core.version;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Step;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Stores the versions of a partition's keys, in key order. */
public interface KeyTable {
  /** The keys in their order. */
  interface View {
    /** Empty if there is no such key. */
    List<Version> get(Key key);

    /** The number of a key's {@linkplain TableKeys#elements(Key, int) elements of one type}. */
    long count(Bytes elements);

    /** At least the size of these elements and their versions. */
    long weight(Bytes elements);

    /** Visits those of these elements that have the ascending {@code ranks} among them. */
    void select(Bytes elements, long[] ranks, Visitor visitor);

    /** Visits the keys from {@code from} on, until the visitor has enough. */
    void scan(Bytes from, boolean inclusive, Visitor visitor);

    /** Like {@link #scan(Bytes, boolean, Visitor)}, but values may be empty, which saves copies. */
    void scanKeys(Bytes from, boolean inclusive, Visitor visitor);

    /** Visits the keys after {@code after}, or all, until the visitor has enough. */
    default void scan(Optional<Key> after, Visitor visitor) {
      scan(after.map(Key::bytes).orElse(Bytes.EMPTY), after.isEmpty(), visitor);
    }

    /** Visits the keys with this prefix, until the visitor returns false. */
    default void scanPrefix(Bytes prefix, Visitor visitor) {
      scanPrefix(prefix, prefix, visitor);
    }

    /** Visits the keys with this prefix from {@code from} on, which has it too. */
    void scanPrefix(Bytes prefix, Bytes from, Visitor visitor);

    /** Throws if a scan of all keys has lost some in a storage engine. */
    void checkScanned(long keys);

    /** Lets a storage engine free what this view holds. It may wait for the disk. */
    void release();
  }

  /** Receives one key after the other; returns whether to continue. */
  interface Visitor {
    boolean visit(Key key, List<Version> versions);
  }

  /** Empty if there is no such key. */
  List<Version> get(Key key);

  /** Replaces the versions of a key. Without any, the key is removed. */
  void put(Key key, List<Version> versions);

  /**
   * Removes those elements of a {@linkplain TableKeys#collection collection}. To look at the
   * versions takes longer than to remove them.
   */
  void removeElements(Key collection, BiPredicate<Key, Supplier<List<Version>>> which);

  /** The next changes come from this command. Only for a table that reports its changes. */
  void explain(Step.Alter command);

  /** A command or a message has made all its changes. Only for a table that reports them. */
  void endChanges();

  /** The time at which the next version expires, or {@link Version#NO_DEADLINE}. */
  long nextDeadline();

  /** The heap of all rows that were ever put into it. Rows in a storage engine take none. */
  long addedBytes();

  /** The part of {@link #addedBytes} that was replaced or removed since. */
  long removedBytes();

  /** At most {@code limit} of these keys with versions that have expired at {@code now}. */
  List<Key> due(long now, Predicate<Key> which, int limit);

  /** Whether any element has only cancelled counter entries. Not for a table in an engine. */
  boolean hasCancelledElements();

  /**
   * Whether the table is in a storage engine. Then each read may wait for the disk or fail, and the
   * counts of elements leave out cancelled ones.
   */
  boolean isInEngine();

  /** About the size of a row's values. It copies no large one. */
  default long size(Key key) {
    return get(key).stream().mapToLong(version -> version.value().length()).sum();
  }

  /** The number of keys that show at the time 0, if that is known without a scan. */
  OptionalLong shownKeys();

  void clear();

  /** The contents at any time. Don't change them during a scan. */
  View contents();

  /** The contents as of now. Later changes of the table don't show. Release it after use. */
  View view();
}
