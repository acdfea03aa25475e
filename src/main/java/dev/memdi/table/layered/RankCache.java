package dev.memdi.table.layered;

import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.layered.FetchedRanks.Ranked;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds ranks in a store that has none. It divides large parts of collections into buckets, and
 * counts the elements of each. So a rank takes a scan of one bucket. Scans and writes split large
 * buckets, and a full cache joins small ones.
 *
 * <p>This is only a cache. Ranks are exact whatever the buckets are, so replicas may differ in
 * them. Not thread-safe.
 */
final class RankCache {
  private static final long MAX_BYTES = 2 << 20;
  private static final int MIN_STEP = 64;

  /** A key this near to the end of a large bucket needs no split. */
  private static final int NEAR = 16;

  private static final int BYTES_PER_BUCKET = 32;
  private static final int BYTES_PER_PART = 256;

  /** A write halves a bucket of this many steps, so that the first rank needs no long scan. */
  private static final int STEPS_PER_WRITTEN = 16;

  /** A write leaves heavier buckets to the scans. */
  private static final long MAX_WRITTEN_WEIGHT = 4 << 20;

  private static final int MAX_SPLITS_PER_SCAN = 64;

  /** A question to another node costs about as much as fetching this many elements. */
  private static final int ROWS_PER_QUESTION = 1024;

  private final OrderedCells rows;
  private final long maxBytes;
  private final int minStep;
  private final TreeMap<byte[], Buckets> parts = new TreeMap<>(Arrays::compareUnsigned);
  private @Nullable FetchedRanks remote;
  private long step; // the number of elements in a bucket that a scan makes
  private long bytes;

  RankCache(OrderedCells rows) {
    this(rows, MAX_BYTES, MIN_STEP);
  }

  /** For rows that are fetched from another node. */
  RankCache(OrderedCells rows, FetchedRanks remote) {
    this(rows);
    this.remote = remote;
  }

  RankCache(OrderedCells rows, long maxBytes, int minStep) {
    this.rows = rows;
    this.maxBytes = maxBytes;
    this.minStep = minStep;
    this.step = minStep;
  }

  /** Whether one scan of a part is less work than finding that many ranks one by one. */
  boolean prefersScan(long ranks, long size) {
    return ranks > 1 && ranks * step > size;
  }

  /** The element with that rank in a part of that size; null if it has too few. */
  @Nullable StoredValue at(byte[] part, long size, long rank) {
    while (rank < size) {
      Buckets buckets = bucketsOf(part, size);
      int i = 0;
      long before = rank;
      while (i < buckets.starts.size() - 1 && before >= buckets.counts[i]) {
        before -= buckets.counts[i++];
      }
      long behind = buckets.counts[i] - 1 - before;
      boolean backward = behind < before;
      long[] left = {Math.min(before, behind)};
      if (cut(buckets, i, left[0], size, other -> other.near(part, rank))) {
        continue;
      }
      long splits = Math.min(left[0] / step, MAX_SPLITS_PER_SCAN);
      if (splits == 0 || !split(buckets, i, backward, step, splits)) {
        List<StoredValue> found = new ArrayList<>(1);
        buckets.range(i).scan(rows, backward, row -> left[0]-- > 0 || !found.add(row));
        return found.isEmpty() ? null : found.getFirst();
      }
    }
    return null;
  }

  /** The number of elements below a key, in a part of that size. */
  long rank(byte[] part, long size, byte[] key) {
    // The nearer end of the bucket is not known, so both take turns.
    for (int round = 0; ; round++) {
      Buckets buckets = bucketsOf(part, size);
      int i = buckets.indexOf(key);
      KeyRange bucket = buckets.range(i);
      if (Arrays.equals(key, bucket.from())) {
        return buckets.sum(0, i);
      }
      boolean isLarge = buckets.counts[i] > 2 * step;
      if (isLarge && round == 0) {
        long below = count(bucket.from(), key, NEAR);
        long above = below < NEAR ? 0 : count(key, bucket.to(), NEAR);
        if (above < NEAR) {
          return below < NEAR ? buckets.sum(0, i) + below : buckets.sum(0, i + 1) - above;
        }
      }
      if (round == 0 && cut(buckets, i, buckets.counts[i] / 2, size, it -> it.of(part, key))) {
        continue;
      }
      long splits = Math.min(1L << Math.min(round / 2, Integer.SIZE), MAX_SPLITS_PER_SCAN);
      if (!isLarge || !split(buckets, i, round % 2 == 1, step, splits)) {
        return buckets.sum(0, i) + count(bucket.from(), key, Long.MAX_VALUE);
      }
    }
  }

  private long count(byte[] from, byte[] to, long max) {
    long[] count = {0};
    new KeyRange(from, to).scan(rows, false, _ -> ++count[0] < max);
    return count[0];
  }

  /** An element is new, and its part has that size now. */
  void added(byte[] part, Size size, byte[] key) {
    if (remote != null) {
      remote.changed(new KeyRange(key, OrderedCells.after(key)), 1);
    }
    long full = STEPS_PER_WRITTEN * step;
    if (size.count() != full && !parts.containsKey(part)) {
      return;
    }
    Buckets buckets = bucketsOf(part, size.count() - 1);
    int i = buckets.indexOf(key);
    // A bucket that is larger already, as after a restart, would make this write slow.
    if (++buckets.counts[i] == full && size.weight() / size.count() * full <= MAX_WRITTEN_WEIGHT) {
      split(buckets, i, true, full / 2, 1);
    }
  }

  /** The number of elements in a range of a part has grown by that much. */
  void changed(byte[] part, KeyRange range, long growth) {
    if (remote != null) {
      remote.changed(range, growth);
    }
    Buckets buckets = parts.get(part);
    if (buckets != null) {
      int first = buckets.indexOf(range.from());
      int end = first + 1;
      while (end < buckets.starts.size() && KeyRange.isBelow(buckets.starts.get(end), range.to())) {
        end++;
      }
      bytes -= buckets.bytes;
      buckets.replace(first, end, List.of(), new long[] {buckets.sum(first, end) + growth});
      bytes += buckets.bytes;
    }
  }

  /** Drops the buckets of the parts that begin in a range. */
  void forget(KeyRange range) {
    remote = null; // it would miss this change
    var gone = parts.subMap(range.from(), range.to());
    if (gone.isEmpty()) {
      return;
    }
    gone.values().forEach(buckets -> bytes -= buckets.bytes);
    gone.clear();
    if (bytes < maxBytes / 16) {
      step = minStep;
    }
  }

  private Buckets bucketsOf(byte[] part, long size) {
    Buckets known = parts.get(part);
    return known == null ? new Buckets(part, size) : known;
  }

  /**
   * Splits a bucket at a key that the other node has ranked, if that is cheaper than a scan of that
   * many elements. A run that needs many ranks goes over to scans, which fetch a row only once.
   */
  private boolean cut(
      Buckets buckets, int i, long scan, long size, Function<FetchedRanks, @Nullable Ranked> ask) {
    if (remote == null
        || scan < ROWS_PER_QUESTION
        || buckets.starts.size() > size / ROWS_PER_QUESTION) {
      return false;
    }
    Ranked at = ask.apply(remote);
    if (at == null || at.key().length > maxBytes / 4) {
      return false;
    }
    KeyRange bucket = buckets.range(i);
    long below = at.rank() - buckets.sum(0, i);
    // The counts disagree if the collection has changed there. The run is repeated then.
    if (!KeyRange.isBelow(bucket.from(), at.key())
        || !KeyRange.isBelow(at.key(), bucket.to())
        || below < 0
        || below > buckets.counts[i]) {
      return false;
    }
    divide(buckets, i, List.of(at.key()), new long[] {below, buckets.counts[i] - below});
    return true;
  }

  /**
   * Splits up to {@code splits} buckets of {@code each} elements off one end of a bucket. Returns
   * false if it has found too few elements, as among rows that were not fetched yet.
   */
  private boolean split(Buckets buckets, int i, boolean backward, long each, long splits) {
    List<byte[]> starts = new ArrayList<>();
    List<StoredValue> previous = new ArrayList<>(1);
    long[] seen = {0};
    long[] remainingBytes = {maxBytes / 4};
    buckets
        .range(i)
        .scan(
            rows,
            backward,
            row -> {
              if (!previous.isEmpty()) {
                StoredValue other = previous.removeLast();
                starts.add(backward ? between(row, other) : between(other, row));
                remainingBytes[0] -= starts.getLast().length;
              }
              if (++seen[0] % each == 0) {
                previous.add(row);
              }
              return starts.size() < splits && remainingBytes[0] > 0;
            });
    if (starts.isEmpty()) {
      return false;
    }
    long[] counts = new long[starts.size() + 1];
    Arrays.fill(counts, each);
    counts[backward ? 0 : starts.size()] = buckets.counts[i] - each * starts.size();
    divide(buckets, i, backward ? starts.reversed() : starts, counts);
    return true;
  }

  private void divide(Buckets buckets, int i, List<byte[]> starts, long[] counts) {
    bytes -= parts.put(buckets.starts.getFirst(), buckets) == null ? 0 : buckets.bytes;
    buckets.replace(i, i + 1, starts, counts);
    bytes += buckets.bytes;
    if (bytes > maxBytes) {
      shrink();
    }
  }

  /** The shortest key above one element that is not above the next. */
  private static byte[] between(StoredValue lower, StoredValue upper) {
    byte[] key = upper.key().array();
    return Arrays.copyOf(key, Arrays.mismatch(lower.key().array(), key) + 1);
  }

  /** Joins buckets until half of the cache is free. A part with one bucket needs no entry. */
  private void shrink() {
    for (; ; step *= 2) {
      parts.values().forEach(buckets -> buckets.join(step));
      parts.values().removeIf(buckets -> buckets.starts.size() == 1);
      bytes = parts.values().stream().mapToLong(buckets -> buckets.bytes).sum();
      if (bytes <= maxBytes / 2) {
        return;
      }
    }
  }

  /** The buckets of one part. An empty one stays, so that no scan has to pass its tombstones. */
  private static final class Buckets {
    final ArrayList<byte[]> starts = new ArrayList<>();
    long[] counts;
    long bytes = BYTES_PER_PART;

    Buckets(byte[] part, long size) {
      starts.add(part);
      counts = new long[] {size};
    }

    int indexOf(byte[] key) {
      int found = Collections.binarySearch(starts, key, Arrays::compareUnsigned);
      return found >= 0 ? found : -found - 2;
    }

    KeyRange range(int i) {
      boolean last = i == starts.size() - 1;
      return KeyRange.of(
          starts.get(i), last ? OrderedCells.behind(starts.getFirst()) : starts.get(i + 1));
    }

    long sum(int from, int to) {
      long sum = 0;
      for (int i = from; i < to; i++) {
        sum += counts[i];
      }
      return sum;
    }

    /** Replaces some buckets. The first of them keeps its start. */
    void replace(int from, int to, List<byte[]> further, long[] newCounts) {
      if (to > from + 1 || !further.isEmpty()) {
        int rest = starts.size() - to;
        List<byte[]> old = starts.subList(from + 1, to);
        bytes += bytesOf(further) - bytesOf(old);
        old.clear();
        starts.addAll(from + 1, further);
        if (counts.length < starts.size()) {
          counts = Arrays.copyOf(counts, starts.size() + starts.size() / 2);
        }
        System.arraycopy(counts, to, counts, from + newCounts.length, rest);
      }
      System.arraycopy(newCounts, 0, counts, from, newCounts.length);
    }

    /** Joins neighbours that have at most that many elements together. */
    void join(long max) {
      int last = 0;
      for (int i = 1; i < starts.size(); i++) {
        if (counts[last] + counts[i] <= max) {
          counts[last] += counts[i];
        } else {
          starts.set(++last, starts.get(i));
          counts[last] = counts[i];
        }
      }
      starts.subList(last + 1, starts.size()).clear();
      starts.trimToSize();
      counts = Arrays.copyOf(counts, starts.size());
      bytes = BYTES_PER_PART + bytesOf(starts.subList(1, starts.size()));
    }

    private static long bytesOf(List<byte[]> keys) {
      return keys.stream().mapToLong(key -> BYTES_PER_BUCKET + (long) key.length).sum();
    }
  }
}
