package dev.memdi.table.layered;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.engine.EngineReader;
import dev.memdi.table.Elements;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.RowCodec;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table on another node, as far as they were fetched. A read notes a missing row for
 * the next {@linkplain RowPages query}. It then waits for the row, or takes it for absent, which
 * makes its result worthless.
 *
 * <p>The elements of a collection are never older than its key. So they are right if the key's
 * revision is still the same afterwards. That also holds after all rows were dropped to free
 * memory.
 */
public final class FetchedRows implements EngineReader {
  private static final int MIN_ROWS = 64;
  private static final int MAX_QUERY_BYTES = 64 << 10;

  private static final int BYTES_PER_ROW = 112; // of heap, besides its key and value

  /** Decides whether a read waits. */
  public interface Waiter {
    /**
     * Returns true once the missed rows were added, or false if the read continues without them.
     */
    boolean awaitRows(boolean inScan);
  }

  private record Miss(Bytes from, Bytes to, boolean backward, int rows) {}

  private final NavigableMap<Bytes, Bytes> rows = new TreeMap<>();
  private final NavigableMap<Bytes, Bytes> known = new TreeMap<>(); // ranges that do not touch
  private final SequencedSet<Miss> misses = new LinkedHashSet<>();
  private final Deque<Bytes> collections = new ArrayDeque<>(); // keys whose ends may be unknown
  private final Waiter waiter;
  private final long maxBytes;
  private final boolean asksRanks;
  private long bytes; // of heap
  private boolean overflowed;
  private long hits; // since the last query
  private long valueBytes;

  /**
   * @param maxBytes the heap above which the next query drops all rows
   * @param asksRanks whether all nodes answer {@link FetchedRanks}
   */
  public FetchedRows(Waiter waiter, long maxBytes, boolean asksRanks) {
    this.asksRanks = asksRanks;
    this.waiter = waiter;
    this.maxBytes = maxBytes;
  }

  /** A new table on these rows. Its changes stay in it. */
  public Table table() {
    valueBytes = 0;
    return new LayeredTable(
        new LayeredStore(null, this),
        cells -> asksRanks ? new RankCache(cells, new FetchedRanks(this)) : new RankCache(cells));
  }

  public boolean hasMisses() {
    return !misses.isEmpty();
  }

  /**
   * The query for the first rows that were missed.
   *
   * @param ahead how many further rows to ask for, which later reads may need
   */
  public Bytes takeQuery(int ahead) {
    if (bytes > maxBytes) {
      rows.clear();
      known.clear();
      collections.clear();
      bytes = 0;
    }
    ByteWriter out = new ByteWriter();
    var _ = misses.stream().allMatch(miss -> ask(miss, out));
    if (ahead > 0 && hasMisses()) {
      // Without free memory for all, only reads that have used their neighbours get many of them.
      int more = overflowed ? Math.clamp(4 * hits, 1, ahead) : ahead;
      readAhead(misses.getFirst().from, more, out);
    }
    hits = 0;
    return out.toBytes();
  }

  /** Returns whether the query can take more. */
  private static boolean ask(Miss miss, ByteWriter out) {
    out.putBytes(miss.from);
    out.putBytes(miss.to);
    out.putBoolean(miss.backward);
    out.putVarint(miss.rows);
    return out.size() < MAX_QUERY_BYTES;
  }

  /** Asks for the unknown rows on both sides of one, and for the ends of further collections. */
  private void readAhead(Bytes row, int ahead, ByteWriter out) {
    if (row.at(0) == RowKind.KEY.code) {
      readAround(row, RowKind.KEY.row(new byte[0]), RowKind.KEY.end(), ahead, out);
    } else if (row.at(0) == RowKind.ELEMENT.code) {
      long number = Elements.numberOf(Arrays.copyOfRange(row.array(), 1, row.length()));
      byte[] end = RowKind.ELEMENT.row(Elements.prefix(number + 1));
      readAround(row, RowKind.ELEMENT.row(Elements.prefix(number)), end, ahead, out);
    }
    for (int i = 0; i < ahead && !collections.isEmpty() && out.size() < MAX_QUERY_BYTES; i++) {
      ask(missOf(collections.remove()), out); // the ends come with a key that is asked for alone
    }
  }

  private void readAround(Bytes row, byte[] first, byte[] end, int ahead, ByteWriter out) {
    Bytes after = knownUntil(Bytes.wrap(OrderedCells.after(row.array())));
    Bytes before = knownFrom(row);
    if (after.compareTo(Bytes.wrap(end)) < 0) {
      ask(new Miss(after, Bytes.wrap(end), false, ahead), out);
    }
    if (before.compareTo(Bytes.wrap(first)) > 0) {
      ask(new Miss(Bytes.wrap(first), before, true, ahead), out);
    }
  }

  private static Miss missOf(Bytes row) {
    return new Miss(row, Bytes.wrap(OrderedCells.after(row.array())), false, 1);
  }

  /** Forgets a key that has another revision by now. Its elements go when it is fetched again. */
  public void forgetUnlessAt(Key key, long revision) {
    Bytes row = Bytes.wrap(RowKind.KEY.row(key.bytes().array()));
    Bytes value = rows.get(row);
    if ((value == null ? 0 : decode(row, value).revision()) != revision) {
      forget(row, Bytes.wrap(OrderedCells.after(row.array())));
    }
  }

  private static StoredValue decode(Bytes row, Bytes value) {
    return RowCodec.decode(new ByteReader(row.array(), 1, row.length() - 1), new ByteReader(value));
  }

  /** Whether rows were dropped to free memory, or are about to be. */
  public boolean hasOverflowed() {
    return overflowed;
  }

  /** The bytes of the keys' values that the last table has returned. Its reader may hold them. */
  public long valueBytes() {
    return valueBytes;
  }

  /** Misses that it does not answer stay, unless there is no free memory for their rows. */
  public void add(Bytes answer) {
    bytes += answer.length();
    ByteReader in = new ByteReader(answer);
    while (in.remaining() > 0) {
      Bytes from = in.takeBytes();
      Bytes to = in.takeBytes();
      for (int left = in.takeCount("rows"); left > 0; left--) {
        Bytes row = in.takeBytes();
        Bytes value = in.takeBytes();
        if (knownUntil(row).equals(row)) {
          rows.put(row, value);
          bytes += BYTES_PER_ROW;
          forgetElementsOf(row, value);
        }
      }
      Bytes first = knownFrom(from);
      Bytes end = knownUntil(to);
      known.subMap(first, end).clear();
      known.put(first, end);
    }
    while (hasMisses() && (bytes > maxBytes || isAnswered(misses.getFirst()))) {
      misses.removeFirst();
    }
    overflowed |= bytes > maxBytes;
  }

  private boolean isAnswered(Miss miss) {
    return miss.backward
        ? !knownFrom(miss.to).equals(miss.to)
        : !knownUntil(miss.from).equals(miss.from);
  }

  /** Rows with the number of a new key's collection are of another key, or of an earlier time. */
  private void forgetElementsOf(Bytes row, Bytes value) {
    if (row.at(0) != RowKind.KEY.code) {
      return;
    }
    StoredValue stored = decode(row, value);
    if (stored.hasElements()) {
      collections.add(row);
      forget(RowKind.ELEMENT, stored.number());
      forget(RowKind.SIZE, stored.number());
      forget(FetchedRanks.start(stored.number()), FetchedRanks.start(stored.number() + 1));
    }
  }

  private void forget(RowKind kind, long number) {
    forget(
        Bytes.wrap(kind.row(Elements.prefix(number))),
        Bytes.wrap(kind.row(Elements.prefix(number + 1))));
  }

  private void forget(Bytes from, Bytes to) {
    Bytes first = knownFrom(from);
    Bytes end = knownUntil(to);
    rows.subMap(from, to).clear();
    known.subMap(first, end).clear();
    if (!first.equals(from)) {
      known.put(first, from);
    }
    if (!end.equals(to)) {
      known.put(to, end);
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    Bytes row = Bytes.wrap(key);
    Bytes value;
    while ((value = rows.get(row)) == null && knownUntil(row).equals(row)) {
      misses.add(missOf(row));
      if (!waiter.awaitRows(false)) {
        return null;
      }
    }
    hits++;
    valueBytes += value != null && key[0] == RowKind.KEY.code ? value.length() : 0;
    return value == null ? null : value.array();
  }

  @Override
  public void scan(byte[] first, byte[] last, Visitor visitor) {
    scan(Bytes.wrap(first), Bytes.wrap(last), false, visitor);
  }

  @Override
  public void scanBackward(byte[] first, byte[] last, Visitor visitor) {
    scan(Bytes.wrap(first), Bytes.wrap(last), true, visitor);
  }

  /**
   * It visits copies of a few rows, since the visitor's own reads may wait, and change the rows.
   */
  private void scan(Bytes from, Bytes to, boolean backward, Visitor visitor) {
    for (long visited = 0; from.compareTo(to) < 0; ) {
      Bytes edge =
          backward
              ? Collections.max(List.of(knownFrom(to), from))
              : Collections.min(List.of(knownUntil(from), to));
      if (edge.equals(backward ? to : from)) {
        // The pages of a long scan grow, so that it needs few queries.
        misses.add(new Miss(from, to, backward, Math.clamp(4 * visited, MIN_ROWS, 1 << 20)));
        if (waiter.awaitRows(true)) {
          continue;
        }
        return;
      }
      int max = Math.clamp(visited, 4, 1024);
      List<Map.Entry<Bytes, Bytes>> some = new ArrayList<>(max);
      var present = backward ? rows.subMap(edge, to).reversed() : rows.subMap(from, edge);
      for (var all = present.entrySet().iterator(); all.hasNext() && some.size() < max; ) {
        some.add(Map.Entry.copyOf(all.next()));
      }
      for (Map.Entry<Bytes, Bytes> row : some) {
        hits++;
        if (!visitor.visit(row.getKey().array(), row.getValue().array())) {
          return;
        }
      }
      visited += some.size();
      if (backward) {
        to = some.size() < max ? edge : some.getLast().getKey();
      } else {
        from =
            some.size() < max
                ? edge
                : Bytes.wrap(OrderedCells.after(some.getLast().getKey().array()));
      }
    }
  }

  /** The first row from this one on that is not known. */
  private Bytes knownUntil(Bytes row) {
    Map.Entry<Bytes, Bytes> range = known.floorEntry(row);
    return range != null && range.getValue().compareTo(row) > 0 ? range.getValue() : row;
  }

  /** The start of the known rows right before this one. */
  private Bytes knownFrom(Bytes row) {
    Map.Entry<Bytes, Bytes> range = known.lowerEntry(row);
    return range != null && range.getValue().compareTo(row) >= 0 ? range.getKey() : row;
  }
}
