package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The {@linkplain Version#tombstone tombstones} of a replica. An expired value leaves one while an
 * older value of its key may still arrive, which would show without it.
 */
final class Tombstones {
  private final RecentWrites writes = new RecentWrites(() -> Long.MAX_VALUE);
  private final LongSupplier mostBytes;

  Tombstones(LongSupplier mostBytes) {
    this.mostBytes = mostBytes;
  }

  /** These are the versions of a key now. */
  void note(Key key, List<Version> versions) {
    for (Version version : versions) {
      if (version.isTombstone()) {
        writes.add(version.dot(), key);
      }
    }
  }

  boolean isEmpty() {
    return writes.size() == 0;
  }

  boolean haveRoom() {
    return writes.bytes() < mostBytes.getAsLong();
  }

  /** Forgets the tombstones of these writes, and returns their keys. */
  List<Key> take(DotSet stable) {
    return writes.take(stable);
  }
}
