package dev.memdi.jcache;

import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.jcache.StoredEntries.Stored;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes entries by compare-and-set: it reads an entry, lets the caller decide, and writes if the
 * entry is unchanged. Otherwise it retries.
 */
record EntryChanges<K, V>(
    StoredEntries<K, V> entries,
    ExpiryRules expiry,
    WriteThrough<K, V> writer,
    LocalListeners<K, V> listeners,
    CacheStatistics statistics) {
  enum Action {
    NOTHING,
    /** The entry was read, which may change when it expires. */
    ACCESS,
    /** The value comes from the loader, so the writer need not know it. */
    LOAD,
    SET,
    REMOVE
  }

  /** A change of an entry, and the result to return if it succeeds. */
  record Decision<V, R extends @Nullable Object>(Action action, @Nullable V value, R result) {
    static <V, R extends @Nullable Object> Decision<V, R> nothing(R result) {
      return new Decision<>(Action.NOTHING, null, result);
    }

    static <V, R extends @Nullable Object> Decision<V, R> access(R result) {
      return new Decision<>(Action.ACCESS, null, result);
    }

    static <V, R extends @Nullable Object> Decision<V, R> set(V value, R result) {
      return new Decision<>(Action.SET, value, result);
    }

    static <V, R extends @Nullable Object> Decision<V, R> remove(R result) {
      return new Decision<>(Action.REMOVE, null, result);
    }
  }

  /**
   * Applies {@code decide} to the current value or null, perhaps several times. Counts as a read.
   */
  <R extends @Nullable Object> R change(K key, Function<@Nullable V, Decision<V, R>> decide) {
    long begun = System.nanoTime();
    while (true) {
      Optional<Stored<K, V>> present = entries.get(key);
      Decision<V, R> decision = decide.apply(present.map(Stored::value).orElse(null));
      if (make(decision, key, present, begun)) {
        statistics.recordGet(present.isPresent(), begun);
        return decision.result();
      }
    }
  }

  /** Applies a decision. Returns false if the entry has changed meanwhile. */
  private boolean make(Decision<V, ?> decision, K key, Optional<Stored<K, V>> present, long begun) {
    return switch (decision.action()) {
      case NOTHING -> true;
      case ACCESS -> {
        present.ifPresent(this::accessed);
        yield true;
      }
      case REMOVE -> {
        writer.delete(key);
        yield remove(key, present, begun);
      }
      case SET -> {
        V value = valueOf(decision);
        writer.write(key, value);
        yield set(key, value, present, begun);
      }
      case LOAD -> set(key, valueOf(decision), present, begun);
    };
  }

  private static <V> V valueOf(Decision<V, ?> decision) {
    return Objects.requireNonNull(decision.value(), "an entry has a value");
  }

  /** Sets an entry, without the writer. */
  void put(K key, V value) {
    long begun = System.nanoTime();
    if (listeners.isEmpty() && expiry.treatCreationsAsUpdates()) {
      Optional<Expiry> lasts = expiry.afterCreation();
      if (lasts.isPresent()) {
        entries.set(key, value, lasts.get(), Condition.ALWAYS);
        statistics.recordPut(begun);
      } else {
        entries.delete(key);
      }
      return;
    }
    while (!set(key, value, entries.get(key), begun)) {
      // another write came first
    }
  }

  /** Removes an entry, without the writer. Returns whether it existed. */
  boolean remove(K key) {
    long begun = System.nanoTime();
    if (listeners.isEmpty()) {
      boolean existed = entries.delete(key);
      if (existed) {
        statistics.recordRemoval(begun);
      }
      return existed;
    }
    while (true) {
      Optional<Stored<K, V>> present = entries.get(key);
      if (remove(key, present, begun)) {
        return present.isPresent();
      }
    }
  }

  private boolean set(K key, V value, Optional<Stored<K, V>> present, long begun) {
    Optional<Expiry> lasts = present.isPresent() ? expiry.afterUpdate() : expiry.afterCreation();
    if (lasts.isEmpty()) {
      return present.isEmpty() || entries.delete(key, unchanged(present));
    }
    if (!entries.set(key, value, lasts.get(), unchanged(present))) {
      return false;
    }
    statistics.recordPut(begun);
    listeners.written(key, present.map(Stored::value).orElse(null), value);
    return true;
  }

  private boolean remove(K key, Optional<Stored<K, V>> present, long begun) {
    if (present.isEmpty()) {
      return true;
    }
    if (!entries.delete(key, unchanged(present))) {
      return false;
    }
    statistics.recordRemoval(begun);
    listeners.removed(key, present.get().value());
    return true;
  }

  /** Sets the TTL of an entry after a read, unless the entry has changed meanwhile. */
  void accessed(Stored<K, V> entry) {
    Optional<Expiry> lasts = expiry.afterAccess();
    Condition unchanged = new Condition.AtRevision(entry.revision());
    if (lasts.isEmpty()) {
      entries.delete(entry.key(), unchanged);
    } else if (!lasts.get().equals(Expiry.KEEP)) {
      entries.set(entry.key(), entry.value(), lasts.get(), unchanged);
    }
  }

  private static Condition unchanged(Optional<? extends Stored<?, ?>> present) {
    return present.isPresent()
        ? new Condition.AtRevision(present.get().revision())
        : Condition.ABSENT;
  }
}
