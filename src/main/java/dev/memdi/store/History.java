package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.jdk.BinarySearch;
import dev.memdi.store.history.ChangeRing;
import dev.memdi.store.history.HistoryRecord;
import dev.memdi.store.history.StringHistory;
import dev.memdi.store.search.IndexFeed;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.StringPieces;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of a shard, up to a limit in bytes, for clients that watch keys. Not part of
 * the replicated state: each replica has the changes that it applied itself. All changes of a
 * revision are dropped together.
 *
 * <p>No watch of this shard gets a position among the indices that its log skipped. Such a position
 * is from an earlier life of the shard, or from lost entries. So it gets a gap.
 */
final class History {
  /** Memory for a change besides its key and value. */
  private static final int OVERHEAD = 64;

  private static final int CAUSE = 8;

  /** The history reaches back over at most this many skips, which is about one for each term. */
  static final int MAX_SKIPS = 256;

  private static final int MAX_STAMPS = 256;
  private static final int KEY_HASHES = 8191;

  /** The capacity of a history that keeps all changes, and whose values nobody reads. */
  static final long UNWATCHED = Long.MAX_VALUE;

  /**
   * Until a watch reads it, a history keeps a quarter of its capacity, or this if that is more. It
   * keeps only this of replaced long strings, since the collector copies each one that it keeps.
   */
  private static final long BEFORE_WATCH = 4 << 20;

  private @Nullable IndexFeed feed;
  private long capacity;
  private boolean watched;
  private final StoreRules rules;
  private ChangeRing ring = new ChangeRing();
  private StringHistory strings = new StringHistory();
  private long bytes;
  private long first;
  private long expired; // keys, also those whose changes were dropped
  private long lastRemoval; // no key was removed after this revision
  private long @Nullable [] lastRemovals; // the same by the hash of a key, once somebody has asked
  private long lastAdded;
  private long flushFrom; // from here to flushTo, only a flush has changed keys
  private long flushTo;
  private final TreeMap<Long, Long> skips = new TreeMap<>(); // the first and the last position

  /** For the stamps that have left expired keys in the table, the first revision with each. */
  private final TreeMap<Long, Long> stamps = new TreeMap<>();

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

  /** The feed gets all further changes, also those for which the history has no space. */
  void reportTo(IndexFeed indexes) {
    feed = indexes;
  }

  /**
   * Adds a change: the value that is in the table, or that the key was removed.
   *
   * @param hadExpired whether it only removes a key that was past its deadline
   * @param visibleAt see {@link HistoryRecord#visibleAt}
   */
  void add(
      StoredValue change,
      List<Cause> ofChange,
      boolean wasAbsent,
      boolean hadExpired,
      long visibleAt) {
    HistoryRecord added = ring.add(change, ofChange, wasAbsent, visibleAt);
    if (feed != null) {
      feed.changed(change, ofChange, wasAbsent, hadExpired);
    }
    bytes += weight(added);
    expired += ofChange.contains(Cause.EXPIRED) ? 1 : 0;
    lastRemoval = change.isRemoval() ? change.revision() : lastRemoval;
    lastAdded = change.revision();
    if (lastRemovals != null && change.isRemoval()) {
      lastRemovals[Math.floorMod(change.key().hashCode(), KEY_HASHES)] = lastRemoval;
    }
    if (change.isInPieces() && capacity != UNWATCHED) {
      strings.changed(change.pieces(), change.revision(), capacity);
    }
  }

  /** All changes of this revision are those of a flush. Call it before they are added. */
  void flushes(long revision) {
    flushFrom = lastAdded > flushTo ? lastAdded + 1 : flushFrom;
    flushTo = revision;
  }

  /** An entry was applied, after which the table's earliest deadline is {@code nextDeadline}. */
  void reached(long revision, long stamp, long nextDeadline) {
    while (!stamps.isEmpty() && stamps.firstKey() < nextDeadline) {
      stamps.pollFirstEntry();
    }
    if (nextDeadline <= stamp && stamps.size() < MAX_STAMPS) {
      stamps.putIfAbsent(stamp, revision);
    }
  }

  /** A revision from which reads have hidden that stored key; {@link Long#MAX_VALUE} if unknown. */
  long expiredAt(StoredValue key) {
    Map.Entry<Long, Long> reached = stamps.isEmpty() ? null : stamps.ceilingEntry(key.end());
    return reached == null ? Long.MAX_VALUE : reached.getValue();
  }

  /** A write has replaced these bytes. Call it before its changes are added. */
  void overwritten(StringHistory.Overwritten old, long revision) {
    strings.overwritten(old, revision);
  }

  /** The elements with that number are about to leave the table. */
  void removing(long number, OrderedCells cells) {
    strings.removing(number, cells, capacity);
  }

  long expired() {
    return expired;
  }

  /** The log has skipped these positions, both inclusive. */
  void skipped(long from, long to) {
    skips.put(from, to);
    if (skips.size() > MAX_SKIPS) {
      first = Math.max(first, skips.pollFirstEntry().getValue() + 1);
      trim();
    }
  }

  long bytes() {
    return bytes + strings.bytes();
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
    strings.keepRemoved(watched ? Long.MAX_VALUE : BEFORE_WATCH);
    long kept = watched ? capacity : Math.min(capacity, Math.max(BEFORE_WATCH, capacity / 4));
    long dropped = Long.MIN_VALUE;
    while (ring.size() > 0) {
      HistoryRecord oldest = ring.get(0);
      long revision = oldest.revision();
      if (revision >= first && bytes + strings.bytes() <= kept) {
        return;
      }
      bytes -= weight(oldest);
      ring.removeFirst();
      if (revision != dropped) {
        dropped = revision;
        first = Math.max(first, dropped + 1); // so the rest of the revision goes too
        strings.trim(first);
      }
    }
  }

  /** Empties the history, which is complete from {@code newFirst} on. */
  void restart(long newFirst) {
    ring = new ChangeRing();
    strings = new StringHistory();
    bytes = 0;
    first = newFirst;
    lastRemoval = newFirst - 1;
    lastRemovals = null;
    lastAdded = newFirst - 1;
    skips.clear();
  }

  /**
   * The changes from revision {@code from} to the applied index {@code applied}, of keys with the
   * prefix. Returns at most {@code maxBytes} of them, unless the first revision alone is larger.
   *
   * @param elements those of the table; null for changes without values, which then do not count
   */
  Changes read(
      int shard,
      Bytes prefix,
      long from,
      long applied,
      long maxBytes,
      @Nullable OrderedCells elements,
      ChangeDetail detail) {
    watched = true;
    long start = elements == null ? firstKnown(from) : firstWithValues(prefix, firstKnown(from));
    long next = Math.max(start, applied + 1);
    List<Integer> found = new ArrayList<>();
    long size = 0;
    long last = -1;
    int wholeEvents = 0; // events of the revisions before the last one
    for (int i = indexOf(start); i < ring.size(); i++) {
      HistoryRecord change = ring.get(i);
      if (!change.startsWith(prefix)) {
        continue;
      }
      if (change.revision() != last || !rules.revisionsStayWhole()) {
        wholeEvents = found.size();
      }
      StringPieces string = elements == null ? null : change.pieces();
      size += weight(change) + (string == null ? 0 : string.length());
      size -= elements == null ? change.valueLength() : 0;
      if (size > maxBytes && wholeEvents > 0) {
        // The next piece starts after the last revision that is complete in this one.
        found = found.subList(0, wholeEvents);
        next = ring.get(found.getLast()).revision() + 1;
        break;
      }
      last = change.revision();
      found.add(i);
    }
    boolean isFlushed = from >= flushFrom && start <= flushTo + 1;
    boolean gap = start != from && !(isFlushed && detail == ChangeDetail.NOTIFICATIONS);
    return new Changes(shard, start, next, gap, events(found, elements));
  }

  /**
   * A watch may lag by as many bytes of values as the history has space for. Otherwise each small
   * change of a long string would put a slow watch further behind, and it would never get a gap.
   */
  private long firstWithValues(Bytes prefix, long from) {
    long size = 0;
    for (int i = ring.size() - 1; i >= 0 && !strings.isEmpty(); i--) {
      HistoryRecord change = ring.get(i);
      if (change.revision() < from) {
        break;
      }
      StringPieces string = change.pieces();
      if (string != null && change.startsWith(prefix)) {
        size += string.length();
        if (size > capacity || !strings.knows(string, change.revision())) {
          return firstKnown(change.revision() + 1);
        }
      }
    }
    return from;
  }

  private List<Changes.Event> events(List<Integer> found, @Nullable OrderedCells elements) {
    if (found.isEmpty()) {
      return List.of();
    }
    StringHistory.Rewind rewind = elements == null ? null : strings.rewind(elements);
    for (int i : strings.isEmpty() ? List.<Integer>of() : found.reversed()) {
      StringPieces string = ring.get(i).pieces();
      if (rewind != null && string != null) {
        rewind.load(string);
      }
    }
    List<Changes.Event> events = new ArrayList<>(found.size());
    for (int i : found.reversed()) {
      HistoryRecord change = ring.get(i);
      StringPieces string = change.pieces();
      Optional<Bytes> value = Optional.empty();
      if (rewind != null) {
        value =
            string == null ? ring.value(i) : Optional.of(rewind.value(string, change.revision()));
      }
      List<Cause> causes = elements == null ? withCreations(change) : change.causes();
      events.add(new Changes.Event(change.key(), new Revision(change.revision()), value, causes));
    }
    return events.reversed();
  }

  /** As in Redis, a key that replaces another one by its name is new too. */
  private static List<Cause> withCreations(HistoryRecord change) {
    List<Cause> causes = new ArrayList<>();
    boolean absent = change.wasAbsent();
    for (Cause cause : change.causes()) {
      boolean replaces = cause == Cause.RENAME_TO || cause == Cause.COPY_TO;
      if (replaces || (absent && !cause.removes())) {
        causes.add(Cause.NEW);
      }
      causes.add(cause);
      absent = cause.removes();
    }
    return causes;
  }

  /** Visits the changes from that revision on, without copying their values. */
  void visit(long from, Consumer<HistoryRecord> visitor) {
    for (int i = indexOf(from); i < ring.size(); i++) {
      visitor.accept(ring.get(i));
    }
  }

  /** The first change of one of the keys after that revision; null if the history has none. */
  @Nullable HistoryRecord firstAfter(long revision, List<Key> keys) {
    Set<Key> wanted = new HashSet<>(keys);
    for (int i = indexOf(revision); i < ring.size(); i++) {
      HistoryRecord change = ring.get(i);
      if (change.visibleAt() > revision && wanted.contains(change.key())) {
        return change;
      }
    }
    return null;
  }

  /** The revision of the last change; 0 if the history is empty. */
  long lastChange() {
    return ring.size() == 0 ? 0 : ring.get(ring.size() - 1).revision();
  }

  /** A key that is absent has been so since this revision. */
  long lastRemoval() {
    return lastRemoval;
  }

  /** Like {@link #lastRemoval()}, but the removal of another key seldom counts. */
  long lastRemoval(Key key) {
    if (lastRemovals == null) {
      lastRemovals = new long[KEY_HASHES];
      Arrays.fill(lastRemovals, lastRemoval);
    }
    return lastRemovals[Math.floorMod(key.bytes().hashCode(), KEY_HASHES)];
  }

  /** The first position from {@code from} on that is neither dropped nor skipped. */
  long firstKnown(long from) {
    long kept = Math.max(from, first);
    Map.Entry<Long, Long> skip = skips.floorEntry(kept);
    return skip == null ? kept : Math.max(kept, skip.getValue() + 1);
  }

  /** The position of the first change with at least this revision. */
  private int indexOf(long revision) {
    return BinarySearch.first(0, ring.size(), i -> ring.get(i).revision() >= revision);
  }

  /** What a change counts for in the history, and in an answer. */
  private static long weight(HistoryRecord change) {
    int several = change.causeCount() > 1 ? change.causeCount() : 0;
    return (long) OVERHEAD + change.keyLength() + change.valueLength() + (long) CAUSE * several;
  }
}
