package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.table.Cell;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of a shard, up to a limit in bytes, for clients that watch keys. Not part of
 * the replicated state: each replica has the changes that it applied itself. All changes of a
 * revision are dropped together. A change refers to the table's own cell, so a value that is still
 * in the table takes almost no extra memory.
 *
 * <p>No watch of this shard gets a position among the indices that its log skipped. Such a position
 * is from an earlier life of the shard, or from lost entries. So it gets a gap.
 */
final class History {
  /** Memory for a change besides its key and value. */
  private static final int OVERHEAD = 64;

  private static final int CAUSE = 8;

  /** The history reaches back over at most this many skips, which is about one for each term. */
  static final int MOST_SKIPS = 256;

  private long capacity;
  private final StoreRules rules;
  private byte[] @Nullable [] ring = new byte[16] @Nullable [];
  private @Nullable List<Cause>[] causes = room(ring.length); // of the changes in the ring
  private int head;
  private int count;
  private long bytes;
  private long first;
  private long expired; // keys, also those whose changes were dropped
  private long lastRemoval; // no key was removed after this revision
  private final TreeMap<Long, Long> skips = new TreeMap<>(); // the first and the last position

  /**
   * Creates a history of at most {@code capacity} bytes that is complete from the revision {@code
   * first} on.
   */
  History(long capacity, long first, StoreRules rules) {
    this.capacity = capacity;
    this.first = first;
    this.lastRemoval = first - 1;
    this.rules = rules;
  }

  /** Adds a change: the value that is in the table, or that the key was removed. */
  void add(StoredValue change, List<Cause> ofChange) {
    if (count == ring.length) {
      grow();
    }
    int place = (head + count) & (ring.length - 1);
    ring[place] = change.cell();
    causes[place] = ofChange;
    count++;
    expired += ofChange.contains(Cause.EXPIRED) ? 1 : 0;
    lastRemoval = change.isRemoval() ? change.revision() : lastRemoval;
    bytes += weight(count - 1);
  }

  long expired() {
    return expired;
  }

  /** The log has skipped these positions, both inclusive. */
  void skipped(long from, long to) {
    skips.put(from, to);
    if (skips.size() > MOST_SKIPS) {
      first = Math.max(first, skips.pollFirstEntry().getValue() + 1);
      trim();
    }
  }

  /** Changes the capacity. */
  void limit(long newCapacity) {
    capacity = newCapacity;
    trim();
  }

  /**
   * Drops the oldest changes until the rest fits. Called between entries, so that no revision is
   * split.
   */
  void trim() {
    while (count > 0 && (bytes > capacity || at(0).revision() < first)) {
      long dropped = at(0).revision();
      while (count > 0 && at(0).revision() == dropped) {
        bytes -= weight(0);
        ring[head] = null;
        causes[head] = null;
        head = (head + 1) & (ring.length - 1);
        count--;
      }
      first = Math.max(first, dropped + 1);
    }
  }

  /** Empties the history, which is complete from {@code newFirst} on. */
  void restart(long newFirst) {
    ring = new byte[16] @Nullable [];
    causes = room(ring.length);
    head = 0;
    count = 0;
    bytes = 0;
    first = newFirst;
    lastRemoval = newFirst - 1;
    skips.clear();
  }

  /**
   * The changes from revision {@code from} to the applied index {@code applied}, of keys with the
   * prefix. Returns at most {@code maxBytes} of them, unless the first revision alone is larger.
   */
  Changes read(int shard, Bytes prefix, long from, long applied, long maxBytes) {
    long start = firstKnown(from);
    boolean gap = start != from;
    List<Changes.Event> events = new ArrayList<>();
    long size = 0;
    long last = -1;
    int wholeEvents = 0; // events of the revisions before the last one
    for (int i = indexOf(start); i < count; i++) {
      StoredValue change = at(i);
      if (!change.startsWith(prefix)) {
        continue;
      }
      if (change.revision() != last || !rules.revisionsStayWhole()) {
        wholeEvents = events.size();
      }
      size += weight(i);
      if (size > maxBytes && wholeEvents > 0) {
        // The next piece starts after the last revision that is complete in this one.
        long end = events.get(wholeEvents - 1).revision().index() + 1;
        return new Changes(shard, start, end, gap, events.subList(0, wholeEvents));
      }
      last = change.revision();
      events.add(
          new Changes.Event(
              new Key(change.key()),
              new Revision(change.revision()),
              change.isRemoval() || change.isCollection()
                  ? Optional.empty()
                  : Optional.of(change.value()),
              causesAt(i)));
    }
    return new Changes(shard, start, Math.max(start, applied + 1), gap, events);
  }

  /** Visits the changes from that revision on, without copying their values. */
  void visit(long from, BiConsumer<StoredValue, List<Cause>> visitor) {
    for (int i = indexOf(from); i < count; i++) {
      visitor.accept(at(i), causesAt(i));
    }
  }

  /** The first change of one of the keys after that revision; null if the history has none. */
  @Nullable StoredValue firstAfter(long revision, List<Key> keys) {
    Set<Key> wanted = new HashSet<>(keys);
    for (int i = indexOf(revision); i < count; i++) {
      StoredValue change = at(i);
      if (change.revision() > revision && wanted.contains(new Key(change.key()))) {
        return change;
      }
    }
    return null;
  }

  /** A key that is absent has been so since this revision. */
  long lastRemoval() {
    return lastRemoval;
  }

  /** The first position from {@code from} on that is neither dropped nor skipped. */
  long firstKnown(long from) {
    long kept = Math.max(from, first);
    Map.Entry<Long, Long> skip = skips.floorEntry(kept);
    return skip == null ? kept : Math.max(kept, skip.getValue() + 1);
  }

  /** The position of the first change with at least this revision. */
  private int indexOf(long revision) {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (at(middle).revision() < revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private StoredValue at(int index) {
    byte[] cell = ring[(head + index) & (ring.length - 1)];
    if (cell == null) {
      throw new IllegalStateException("no change at " + index + " of " + count);
    }
    return StoredValue.at(cell);
  }

  private List<Cause> causesAt(int index) {
    List<Cause> ofChange = causes[(head + index) & (ring.length - 1)];
    return ofChange == null ? List.of() : ofChange;
  }

  /** A list with a single cause is shared and costs nothing. */
  private long weight(int index) {
    StoredValue change = at(index);
    int several = causesAt(index).size() > 1 ? causesAt(index).size() : 0;
    return (long) OVERHEAD
        + Cell.keyLength(change.cell())
        + change.length()
        + (long) CAUSE * several;
  }

  @SuppressWarnings("unchecked") // Java has no generic arrays
  private static @Nullable List<Cause>[] room(int places) {
    return (@Nullable List<Cause>[]) new List<?>[places];
  }

  private void grow() {
    byte[] @Nullable [] larger = new byte[ring.length * 2] @Nullable [];
    @Nullable List<Cause>[] largerCauses = room(larger.length);
    for (int i = 0; i < count; i++) {
      larger[i] = at(i).cell();
      largerCauses[i] = causesAt(i);
    }
    ring = larger;
    causes = largerCauses;
    head = 0;
  }
}
