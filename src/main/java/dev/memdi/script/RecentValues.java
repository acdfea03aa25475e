package dev.memdi.script;

import java.util.LinkedHashMap;
import java.util.Optional;

/** A cache that drops the values that were used longest ago. Thread-safe. */
final class RecentValues<V> {
  private record Sized<V>(V value, long bytes) {}

  private final LinkedHashMap<String, Sized<V>> values = new LinkedHashMap<>(16, 0.75f, true);
  private long free;

  RecentValues(long bytes) {
    this.free = bytes;
  }

  synchronized Optional<V> get(String name) {
    return Optional.ofNullable(values.get(name)).map(Sized::value);
  }

  /** The newest value always stays. */
  synchronized V put(String name, V value, long bytes) {
    Sized<V> before = values.put(name, new Sized<>(value, bytes));
    free += (before == null ? 0 : before.bytes()) - bytes;
    while (free < 0 && values.size() > 1) {
      free += values.pollFirstEntry().getValue().bytes();
    }
    return value;
  }
}
