package dev.memdi.store.eviction;

import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tells when a key was written, from its revision. So a write costs no entry in {@link
 * KeyAccesses}. A time may be early by 100 ms, or by 1 % of its age. One thread adds, and any asks.
 */
final class WriteTimes {
  private static final int STEP_MILLIS = 100;
  private static final int THIN_AFTER = 512;

  private final TreeMap<Long, Long> times = new TreeMap<>(); // from each revision on
  private long next = Long.MIN_VALUE;
  private long added;

  void add(long revision, long now) {
    if (now >= next) {
      next = now + STEP_MILLIS;
      put(revision, now);
    }
  }

  private synchronized void put(long revision, long now) {
    times.putIfAbsent(revision, now);
    if (++added % THIN_AFTER == 0) {
      thin(now);
    }
  }

  /** Drops each time that is near the one before it. That leaves a few thousand for a year. */
  private void thin(long now) {
    Iterator<Long> all = times.values().iterator();
    long kept = all.next();
    while (all.hasNext()) {
      long time = all.next();
      if (time - kept < (now - time) / 256) {
        all.remove();
      } else {
        kept = time;
      }
    }
  }

  /** {@link Long#MIN_VALUE} for a revision before the first that was added. */
  synchronized long of(long revision) {
    Map.Entry<Long, Long> found = times.floorEntry(revision);
    return found == null ? Long.MIN_VALUE : found.getValue();
  }
}
