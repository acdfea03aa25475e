package dev.memdi.table.layered;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Elements;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.RowCodec;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers the queries of {@link FetchedRows} from a table of any kind. A query is a list of ranges
 * of rows, as an engine has them.
 *
 * <pre>
 *   query  = { from | to | backward | most rows }*
 *   answer = { from | to | count | { row | value }* }*     all rows of each range
 * </pre>
 */
public final class RowPages {
  /** The rows from each end of a part that come with a key, since most commands need no others. */
  private static final int ROWS_AT_ENDS = 16;

  private static final int PARTS = 8;

  private final Table table;
  private final long maxBytes;
  private final ByteWriter out = new ByteWriter(1024);

  private RowPages(Table table, long maxBytes) {
    this.table = table;
    this.maxBytes = maxBytes;
  }

  /** Answers the first range, and further ones until the answer has {@code maxBytes}. */
  public static Bytes answer(Table table, Bytes query, long maxBytes) {
    RowPages pages = new RowPages(table, maxBytes);
    ByteReader in = new ByteReader(query);
    while (in.remaining() > 0 && pages.out.size() < maxBytes) {
      pages.add(
          in.takeBytes().array(),
          in.takeBytes().array(),
          in.takeBoolean(),
          in.takeUpTo(Integer.MAX_VALUE, "a number of rows"));
    }
    return pages.out.toBytes();
  }

  private void add(byte[] from, byte[] to, boolean backward, long limit) {
    byte[] first = Arrays.copyOfRange(from, 1, from.length);
    byte[] end = to[0] == from[0] ? Arrays.copyOfRange(to, 1, to.length) : null;
    if (from[0] == FetchedRanks.CODE) {
      addRank(from, to);
    } else if (from[0] == RowKind.SIZE.code) {
      var _ = addSizes(Elements.numberOf(first));
    } else if (from[0] == RowKind.ELEMENT.code) {
      var _ = addPage(RowKind.ELEMENT, table.elements().cells(), first, end, backward, limit);
    } else {
      List<StoredValue> keys = addPage(RowKind.KEY, table.keys(), first, end, backward, limit);
      if (keys.size() == 1 && keys.getFirst().isCollection()) {
        addEnds(keys.getFirst().number());
      }
    }
  }

  private void addRank(byte[] row, byte[] after) {
    byte[] value = FetchedRanks.answer(table.elements().cells(), row);
    out.putBytes(Bytes.wrap(row));
    out.putBytes(Bytes.wrap(after));
    out.putVarint(value == null ? 0 : 1);
    if (value != null) {
      out.putBytes(Bytes.wrap(row));
      out.putBytes(Bytes.wrap(value));
    }
  }

  private void addEnds(long number) {
    OrderedCells cells = table.elements().cells();
    for (StoredValue size : addSizes(number)) {
      byte[] start = size.key().array();
      byte[] end = OrderedCells.behind(start);
      if (out.size() < maxBytes
          && addPage(RowKind.ELEMENT, cells, start, end, false, ROWS_AT_ENDS).size()
              < Size.of(size).count()) {
        var _ = addPage(RowKind.ELEMENT, cells, start, end, true, ROWS_AT_ENDS);
      }
    }
  }

  /** Adds the sizes of a collection's parts, and that the other parts have no elements. */
  private List<StoredValue> addSizes(long number) {
    OrderedCells cells = table.elements().cells();
    List<StoredValue> sizes = new ArrayList<>();
    for (int part = 0; part < PARTS; part++) {
      byte[] start = Elements.start(number, part);
      long count = cells.count(start);
      if (count > 0) {
        sizes.add(new Size(count, cells.totalWeight(start)).toRow(start));
      } else {
        put(RowKind.ELEMENT, start, Elements.start(number, part + 1), List.of());
      }
    }
    put(RowKind.SIZE, Elements.prefix(number), Elements.prefix(number + 1), sizes);
    return sizes;
  }

  private List<StoredValue> addPage(
      RowKind kind,
      OrderedCells cells,
      byte[] from,
      byte @Nullable [] to,
      boolean backward,
      long limit) {
    List<StoredValue> rows = new ArrayList<>();
    long[] bytes = {out.size()};
    boolean[] more = {false};
    BPlusTree.Visitor visitor =
        row -> {
          bytes[0] += BPlusTree.weight(row.cell());
          more[0] = !rows.isEmpty() && (rows.size() >= limit || bytes[0] > maxBytes);
          return !more[0] && rows.add(row);
        };
    if (backward) {
      cells.scanBackward(from, to, visitor);
      put(kind, more[0] ? rows.getLast().key().array() : from, to, rows);
    } else {
      cells.scan(from, to, visitor);
      put(kind, from, more[0] ? OrderedCells.after(rows.getLast().key().array()) : to, rows);
    }
    return rows;
  }

  private void put(RowKind kind, byte[] from, byte @Nullable [] to, List<StoredValue> rows) {
    out.putBytes(Bytes.wrap(kind.row(from)));
    out.putBytes(Bytes.wrap(to == null ? kind.end() : kind.row(to)));
    out.putVarint(rows.size());
    for (StoredValue row : rows) {
      out.putBytes(Bytes.wrap(kind.row(row)));
      out.putBytes(Bytes.wrap(RowCodec.encode(row)));
    }
  }
}
