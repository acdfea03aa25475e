package dev.memdi.jcache;

import dev.memdi.jcache.EntryChanges.Action;
import dev.memdi.jcache.EntryChanges.Decision;
import java.util.Objects;
import javax.cache.processor.MutableEntry;
import org.jspecify.annotations.Nullable;

/**
 * The entry that an entry processor works on. Its changes are applied when the processor returns.
 */
final class ProcessedEntry<K, V> implements MutableEntry<K, V> {
  private final K key;
  private final boolean existed;
  private final ReadThrough<K, V> loader;
  private @Nullable V value;
  private Action action = Action.NOTHING;

  ProcessedEntry(K key, @Nullable V present, ReadThrough<K, V> loader) {
    this.key = key;
    this.existed = present != null;
    this.value = present;
    this.loader = loader;
  }

  <R extends @Nullable Object> Decision<V, R> decision(R result) {
    return new Decision<>(action, value, result);
  }

  @Override
  public boolean exists() {
    return value != null;
  }

  @Override
  public K getKey() {
    return key;
  }

  @Override
  public @Nullable V getValue() {
    if (action == Action.NOTHING) {
      if (existed) {
        action = Action.ACCESS;
      } else {
        value = loader.read(key);
        action = value == null ? Action.NOTHING : Action.LOAD;
      }
    }
    return value;
  }

  @Override
  public void setValue(V replacement) {
    value = Objects.requireNonNull(replacement, "value");
    action = Action.SET;
  }

  @Override
  public void remove() {
    value = null;
    action = existed || action == Action.NOTHING ? Action.REMOVE : Action.NOTHING;
  }

  @Override
  public <T> T unwrap(Class<T> type) {
    return type.cast(this);
  }
}
