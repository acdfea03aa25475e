package dev.memdi.command.hyperloglog;

import dev.memdi.api.Key;
import dev.memdi.command.StringView;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/**
 * The latest counts of HyperLogLogs in this process, since a read can't store one in the value as
 * Redis does. A count is the same with or without it. Revisions can't identify a value: shards and
 * the steps of one write share them.
 */
final class CountCache {
  private static final int SLOTS = 4096;

  /** It must not keep a removed value in the heap. */
  private record Count(WeakReference<Object> version, long count) {}

  private final AtomicReferenceArray<Count> counts = new AtomicReferenceArray<>(SLOTS);

  long get(Key key, StringView value, LongSupplier counter) {
    int slot = Math.floorMod(key.hashCode(), SLOTS);
    Count known = counts.get(slot);
    if (known == null || !known.version.refersTo(value.version())) {
      known = new Count(new WeakReference<>(value.version()), counter.getAsLong());
      counts.set(slot, known);
    }
    return known.count;
  }
}
