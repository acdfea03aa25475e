package dev.memdi.leaderless.core.version;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Step;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Stores the versions of a partition's keys, in key order. */
public interface KeyTable {
  /** The keys in their order. */
  interface View {
    /** Empty if there is no such key. */
    List<Version> get(Key key);

    /** The number of keys before {@code from}. */
    long rank(Bytes from);

    /** At least the size of the first {@code rank} keys and their versions. */
    long weightOf(long rank);

    /** Visits the keys from the one with that rank on, until the visitor has enough. */
    void scan(long rank, Visitor visitor);

    /** Visits the keys from {@code from} on, until the visitor has enough. */
    void scan(Bytes from, boolean inclusive, Visitor visitor);

    /** Visits the keys after {@code after}, or all, until the visitor has enough. */
    default void scan(Optional<Key> after, Visitor visitor) {
      scan(after.map(Key::bytes).orElse(Bytes.EMPTY), after.isEmpty(), visitor);
    }

    /** Visits the keys with this prefix, until the visitor returns false. */
    default void scanPrefix(Bytes prefix, Visitor visitor) {
      scan(
          prefix,
          true,
          (key, versions) -> key.bytes().startsWith(prefix) && visitor.visit(key, versions));
    }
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
  default void explain(Step.Alter command) {}

  /** A command or a message has made all its changes. Only for a table that reports them. */
  default void endChanges() {}

  /** The time at which the next version expires, or {@link Version#NO_DEADLINE}. */
  long nextDeadline();

  /** At most {@code limit} of these keys with versions that have expired at {@code now}. */
  List<Key> due(long now, Predicate<Key> which, int limit);

  /** Whether any element has only cancelled counter entries. */
  boolean hasCancelledElements();

  void clear();

  /** The contents at any time. Don't change them during a scan. */
  View contents();

  /** The contents as of now. Later changes of the table don't show. */
  View view();
}
