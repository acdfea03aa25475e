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
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table on another node, as far as they were fetched. A read never waits. It takes
 * missing rows for absent, and notes them for the next {@linkplain RowPages query}. Its result is
 * then worthless.
 *
 * <p>A row keeps the value that was fetched first. So the elements of a collection are never older
 * than its key, and they are right if the key's revision is still the same afterwards.
 */
public final class FetchedRows implements EngineReader {
  private static final int FEWEST_ROWS = 64;
  private static final int MOST_QUERY_BYTES = 64 << 10;

  private record Miss(Bytes from, Bytes to, boolean backward, int rows) {}

  private final NavigableMap<Bytes, Bytes> rows = new TreeMap<>();
  private final NavigableMap<Bytes, Bytes> known = new TreeMap<>(); // ranges that do not touch
  private final Set<Miss> misses = new LinkedHashSet<>();
  private final Deque<Bytes> collections = new ArrayDeque<>(); // keys whose ends may be unknown
  private long bytes;

  /** A new table on these rows. Its changes stay in it. */
  public Table table() {
    return new LayeredTable(new LayeredStore(null, this));
  }

  public boolean hasMisses() {
    return !misses.isEmpty();
  }

  /**
   * The query for the rows that were missed. Those that it has no room for are missed again.
   *
   * @param ahead how many further rows to ask for, which later runs may need
   */
  public Bytes takeQuery(int ahead) {
    if (ahead > 0 && hasMisses()) {
      readAhead(misses.iterator().next().from, ahead);
    }
    ByteWriter out = new ByteWriter();
    for (Miss miss : misses) {
      if (out.size() < MOST_QUERY_BYTES) {
        out.putBytes(miss.from);
        out.putBytes(miss.to);
        out.putBoolean(miss.backward);
        out.putVarint(miss.rows);
      }
    }
    misses.clear();
    return out.toBytes();
  }

  /** Asks for the unknown rows on both sides of one, and for the ends of further collections. */
  private void readAhead(Bytes row, int ahead) {
    if (row.at(0) == RowKind.KEY.code) {
      readAround(row, RowKind.KEY.row(new byte[0]), RowKind.KEY.end(), ahead);
    } else if (row.at(0) == RowKind.ELEMENT.code) {
      long number = Elements.numberOf(Arrays.copyOfRange(row.array(), 1, row.length()));
      byte[] end = RowKind.ELEMENT.row(Elements.prefix(number + 1));
      readAround(row, RowKind.ELEMENT.row(Elements.prefix(number)), end, ahead);
    }
    for (int i = 0; i < ahead && !collections.isEmpty(); i++) {
      missRow(collections.remove()); // the ends come with a key that is asked for alone
    }
  }

  private void readAround(Bytes row, byte[] first, byte[] end, int ahead) {
    Bytes after = knownUntil(Bytes.wrap(OrderedCells.after(row.array())));
    Bytes before = knownFrom(row);
    if (after.compareTo(Bytes.wrap(end)) < 0) {
      misses.add(new Miss(after, Bytes.wrap(end), false, ahead));
    }
    if (before.compareTo(Bytes.wrap(first)) > 0) {
      misses.add(new Miss(Bytes.wrap(first), before, true, ahead));
    }
  }

  private void missRow(Bytes row) {
    misses.add(new Miss(row, Bytes.wrap(OrderedCells.after(row.array())), false, 1));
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

  /** The size of all answers so far. */
  public long bytes() {
    return bytes;
  }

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
          forgetElementsOf(row, value);
        }
      }
      Bytes first = knownFrom(from);
      Bytes end = knownUntil(to);
      known.subMap(first, end).clear();
      known.put(first, end);
    }
  }

  /** Rows with the number of a new key's collection are of another key, or of an earlier time. */
  private void forgetElementsOf(Bytes row, Bytes value) {
    if (row.at(0) != RowKind.KEY.code) {
      return;
    }
    StoredValue stored = decode(row, value);
    if (stored.isCollection()) {
      collections.add(row);
      forget(RowKind.ELEMENT, stored.number());
      forget(RowKind.SIZE, stored.number());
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
    Bytes value = rows.get(row);
    if (value == null && knownUntil(row).equals(row)) {
      missRow(row);
    }
    return value == null ? null : value.array();
  }

  @Override
  public void scan(byte[] first, byte[] last, Visitor visitor) {
    Bytes from = Bytes.wrap(first);
    Bytes to = Bytes.wrap(last);
    Bytes end = Collections.min(List.of(knownUntil(from), to));
    if (from.compareTo(to) < 0) {
      visit(rows.subMap(from, end), visitor, new Miss(end, to, false, 0));
    }
  }

  @Override
  public void scanBackward(byte[] first, byte[] last, Visitor visitor) {
    Bytes from = Bytes.wrap(first);
    Bytes to = Bytes.wrap(last);
    Bytes start = Collections.max(List.of(knownFrom(to), from));
    if (from.compareTo(to) < 0) {
      visit(rows.subMap(start, to).reversed(), visitor, new Miss(from, start, true, 0));
    }
  }

  /** The pages of a long scan grow, so that it needs few queries. */
  private void visit(Map<Bytes, Bytes> present, Visitor visitor, Miss rest) {
    int visited = 0;
    for (Map.Entry<Bytes, Bytes> row : present.entrySet()) {
      if (!visitor.visit(row.getKey().array(), row.getValue().array())) {
        return;
      }
      visited++;
    }
    if (!rest.from.equals(rest.to)) {
      misses.add(new Miss(rest.from, rest.to, rest.backward, Math.max(FEWEST_ROWS, 4 * visited)));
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
