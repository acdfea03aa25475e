package dev.memdi.table.layered;

import dev.memdi.table.BPlusTree;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads elements, and skips the ranges that are known to have none. A queue leaves a long run of
 * tombstones in the delta and in the store, which each scan would have to pass. A removal makes a
 * gap, and a scan joins the gaps that have no element between them. This is only a cache: a scan
 * finds a forgotten run again by passing it. Not thread-safe.
 */
final class EmptyRangeCache implements OrderedCells {
  private static final long MAX_BYTES = 512 << 10;
  private static final int OVERHEAD = 128;

  /**
   * @param worth about the number of its tombstones; 0 if it is not known to have any
   */
  private record Gap(KeyRange range, long worth) {
    long bytes() {
      return (long) OVERHEAD + range.from().length + range.to().length;
    }
  }

  private final OrderedCells rows;
  private final int partLength;
  private final TreeMap<byte[], Gap> gaps = new TreeMap<>(Arrays::compareUnsigned); // by start
  private long bytes;

  /** The ends of a part are keys of at most {@code partLength} bytes. */
  EmptyRangeCache(OrderedCells rows, int partLength) {
    this.rows = rows;
    this.partLength = partLength;
  }

  @Override
  public @Nullable StoredValue get(byte[] key) {
    return rows.get(key);
  }

  @Override
  public void scan(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    new Scan(KeyRange.of(from, to), false, visitor).run();
  }

  @Override
  public void scanBackward(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    new Scan(KeyRange.of(from, to), true, visitor).run();
  }

  /** A range has lost all its elements, which were that many. */
  void removed(KeyRange range, long count) {
    join(range, count, true);
  }

  /** An element is new. */
  void added(byte[] key) {
    Gap gap = gapOf(gaps.floorEntry(key));
    if (gap != null && KeyRange.isBelow(key, gap.range.to())) {
      drop(gap);
      if (gap.worth > 0) {
        KeyRange below = new KeyRange(gap.range.from(), key);
        KeyRange above = new KeyRange(OrderedCells.after(key), gap.range.to());
        long worth = below.isEmpty() || above.isEmpty() ? gap.worth : Math.ceilDiv(gap.worth, 2);
        keep(below, worth);
        keep(above, worth);
      }
    }
  }

  /** Drops the gaps that reach into a range. */
  void forget(KeyRange range) {
    for (Gap gap; (gap = first(range, false)) != null; ) {
      drop(gap);
    }
  }

  private @Nullable Gap first(KeyRange within, boolean backward) {
    Gap gap = gapOf(backward ? gaps.lowerEntry(within.to()) : gaps.floorEntry(within.from()));
    if (!backward && (gap == null || !gap.range.overlaps(within))) {
      gap = gapOf(gaps.higherEntry(within.from()));
    }
    return gap != null && gap.range.overlaps(within) ? gap : null;
  }

  /** Joins an empty range with the gaps that it touches. Keeps it alone only if {@code always}. */
  private void join(KeyRange empty, long worth, boolean always) {
    KeyRange all = empty;
    long sum = worth;
    boolean keeps = always;
    for (Gap gap; (gap = gapOf(gaps.floorEntry(empty.to()))) != null; keeps = true) {
      if (KeyRange.isBelow(gap.range.to(), empty.from())) {
        break;
      }
      drop(gap);
      all = all.span(gap.range);
      sum += gap.worth;
    }
    if (keeps) {
      keep(all, sum);
    }
  }

  private void keep(KeyRange range, long worth) {
    if (!range.isEmpty()) {
      Gap gap = new Gap(range, worth);
      gaps.put(range.from(), gap);
      bytes += gap.bytes();
    }
    if (bytes > MAX_BYTES) {
      evict();
    }
  }

  /** Keeps the better half. These lose what the others were worth, so that old gaps leave too. */
  private void evict() {
    List<Gap> all = gaps.values().stream().sorted(Comparator.comparingLong(Gap::worth)).toList();
    long lost = 0;
    for (Gap gap : all) {
      if (bytes > MAX_BYTES / 2) {
        drop(gap);
        lost = gap.worth;
      } else if (lost > 0) {
        gaps.put(gap.range.from(), new Gap(gap.range, Math.max(1, gap.worth - lost)));
      }
    }
  }

  private void drop(Gap gap) {
    gaps.remove(gap.range.from());
    bytes -= gap.bytes();
  }

  private static @Nullable Gap gapOf(Map.@Nullable Entry<byte[], Gap> entry) {
    return entry == null ? null : entry.getValue();
  }

  /** One scan. It notes what it finds before the first element of each piece, and at its end. */
  private final class Scan {
    private final KeyRange range;
    private final boolean backward;
    private final BPlusTree.Visitor visitor;
    private @Nullable StoredValue last;
    private boolean begins; // a piece

    Scan(KeyRange range, boolean backward, BPlusTree.Visitor visitor) {
      this.range = range;
      this.backward = backward;
      this.visitor = visitor;
    }

    void run() {
      if (range.around(backward, this::hole, this::piece)) {
        foundNothingUpTo(backward ? range.from() : range.to());
      }
    }

    private @Nullable KeyRange hole(KeyRange rest) {
      Gap gap = first(rest, backward);
      return gap == null ? null : gap.range;
    }

    private boolean piece(KeyRange piece) {
      begins = true;
      return piece.scan(rows, backward, this::visit);
    }

    private boolean visit(StoredValue stored) {
      if (begins) {
        begins = false;
        foundNothingUpTo(edge(stored, backward));
      }
      last = stored;
      return visitor.visit(stored);
    }

    private void foundNothingUpTo(byte[] end) {
      byte[] origin = backward ? range.to() : range.from();
      byte[] start = last == null ? origin : edge(last, !backward);
      KeyRange empty = backward ? new KeyRange(end, start) : new KeyRange(start, end);
      if (!empty.isEmpty()) {
        // The end of a part may have tombstones from before a restart.
        join(empty, 0, last == null && origin.length <= partLength);
      }
    }

    private static byte[] edge(StoredValue stored, boolean upper) {
      return upper ? OrderedCells.after(stored.key().array()) : stored.key().array();
    }
  }
}
