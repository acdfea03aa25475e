package dev.memdi.leaderless.data;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.Version;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The versions of keys that were used last. A write looks at its key several times until the other
 * replicas have it, and each look would search the table and decode what is there.
 */
final class VersionCache {
  private static final int SLOTS = 64;

  /** Larger values would take memory that no limit counts. */
  private static final int MAX_ENTRY_BYTES = 1 << 10;

  private record Entry(Key key, List<Version> versions) {}

  private final @Nullable Entry[] entries = new Entry[SLOTS];

  private static int slotOf(Key key) {
    int hash = key.hashCode();
    return (hash ^ hash >>> 16) & SLOTS - 1;
  }

  /** Null if the table has to be asked. */
  @Nullable List<Version> get(Key key) {
    Entry entry = entries[slotOf(key)];
    return entry != null && entry.key().equals(key) ? entry.versions() : null;
  }

  /** This is what the table has of the key now. */
  void put(Key key, List<Version> versions) {
    int bytes = key.bytes().length(); // which contains the name of an element
    for (Version version : versions) {
      bytes += version.value().length();
    }
    entries[slotOf(key)] = bytes <= MAX_ENTRY_BYTES ? new Entry(key, List.copyOf(versions)) : null;
  }

  void clear() {
    Arrays.fill(entries, null);
  }
}
