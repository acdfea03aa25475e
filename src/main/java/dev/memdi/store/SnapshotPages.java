package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.CollectionView;
import dev.memdi.engine.EngineException;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Elements;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot page by page, for the export of a shard: first all values, then all collections.
 * It remembers where recent pages ended, since a storage engine finds a rank only by a scan.
 *
 * <pre>
 *   position of a value      = rank of its key
 *   position in collections  = 1, 1 bit | elements of the key that were read, 31 bits | rank, 31 bits
 * </pre>
 */
public final class SnapshotPages {
  private static final int RANK_BITS = 31;
  private static final long RANK = (1L << RANK_BITS) - 1;
  private static final long COLLECTIONS = 1L << (2 * RANK_BITS);
  private static final byte[] ALL = {};
  private static final int MAX_CURSORS = 8;

  /** The weight of the keys that one page looks at. An engine reads their values too. */
  private static final int MAX_SCANNED = 4 << 20;

  /** The key at which a page begins, and the key of its last element that was read. */
  private record Cursor(Bytes key, Optional<Bytes> after) {}

  private final Table.View table;
  private final SequencedMap<Long, Cursor> cursors = new LinkedHashMap<>();

  SnapshotPages(Table.View table) {
    this.table = table;
  }

  /** The order of the fields' deadlines and the index of a stream are built again. */
  public static int copiedParts(StoredValue collection) {
    return collection.type() == CollectionType.STREAM
        ? CollectionView.STREAM_INDEX
        : collection.hasFieldDeadlines() ? FieldDeadlines.BY_TIME : CollectionView.PARTS;
  }

  /** The page that starts at a position: 0, or where another one ended. */
  synchronized ShardSnapshot.Page at(long position, int maxBytes, long shardTime) {
    boolean collections = (position & COLLECTIONS) != 0;
    long keys = table.keys().count(ALL);
    PageReader page =
        new PageReader(
            collections ? position & RANK : position,
            collections ? position >>> RANK_BITS & RANK : 0,
            maxBytes,
            shardTime);
    if (page.rank < keys) {
      Cursor from = cursors.containsKey(position) ? cursors.get(position) : find(page);
      page.after = from.after;
      table.keys().scan(from.key.array(), null, collections ? page::collection : page::value);
      if (page.next == null && page.rank != keys) {
        throw missingRows();
      }
    }
    long next =
        collections
            ? COLLECTIONS | page.offset << RANK_BITS | page.rank
            : Math.min(page.rank, keys);
    if (page.next != null) {
      cursors.putLast(next, new Cursor(page.next, page.after));
      if (cursors.size() > MAX_CURSORS) {
        cursors.pollFirstEntry();
      }
      return new ShardSnapshot.Page(page.entries, collections, next, false);
    }
    boolean last = collections || table.elements().isEmpty(ALL);
    return new ShardSnapshot.Page(page.entries, collections, last ? next : COLLECTIONS, last);
  }

  private Cursor find(PageReader page) {
    StoredValue stored = table.keys().at(ALL, page.rank);
    if (stored == null) {
      throw missingRows();
    }
    if (page.offset == 0) {
      return new Cursor(stored.key(), Optional.empty());
    }
    StoredValue last = table.elements().at(Elements.prefix(stored.number()), page.offset - 1);
    if (last == null) {
      throw missingRows();
    }
    return new Cursor(stored.key(), Optional.of(last.key()));
  }

  private static EngineException missingRows() {
    return EngineException.damage("the store has other keys than were written to it", null);
  }

  /** Collects one page from the keys that it visits. */
  private final class PageReader {
    final List<Result.Entry> entries = new ArrayList<>();
    final List<Element> elements = new ArrayList<>(); // of the next entry
    final long firstRank;
    final int maxBytes;
    final long shardTime;
    long rank;
    long offset;
    long bytes;
    long scanned;
    int part; // of these elements
    Optional<Bytes> after = Optional.empty();
    @Nullable Bytes next; // the key at which the next page begins

    PageReader(long rank, long offset, int maxBytes, long shardTime) {
      this.firstRank = rank;
      this.rank = rank;
      this.offset = offset;
      this.maxBytes = maxBytes;
      this.shardTime = shardTime;
    }

    boolean value(StoredValue stored) {
      bytes += BPlusTree.weight(stored.cell()) - stored.length() + stored.stringLength();
      if (bytes > maxBytes && rank > firstRank) {
        return endAt(stored);
      }
      if (!stored.isDue(shardTime) && !stored.isCollection()) {
        entries.add(TableReader.entry(stored, stored.string(table.elements()), shardTime));
      }
      rank++;
      return true;
    }

    boolean collection(StoredValue stored) {
      if (bytes >= maxBytes || scanned >= MAX_SCANNED) {
        return endAt(stored);
      }
      scanned += BPlusTree.weight(stored.cell());
      if (stored.isCollection() && !stored.isDue(shardTime)) {
        byte[] prefix = Elements.prefix(stored.number());
        byte[] from = after.map(last -> OrderedCells.after(last.array())).orElse(prefix);
        int parts = copiedParts(stored);
        byte[] end = Elements.start(stored.number(), parts);
        table.elements().scan(from, end, row -> element(stored, row));
        endEntry(stored);
        if (next != null) {
          return false;
        }
        if (offset
            != table.elements().count(prefix)
                - (parts < CollectionView.PARTS ? table.elements().count(end) : 0)) {
          throw missingRows();
        }
      }
      rank++;
      offset = 0;
      after = Optional.empty();
      return true;
    }

    private boolean element(StoredValue owner, StoredValue row) {
      Element element = new Element(Elements.nameOf(row), exported(owner, row));
      if (bytes > 0 && bytes + SizeEstimate.of(element) > maxBytes) {
        return endAt(owner);
      }
      if (Elements.partOf(row) != part) {
        endEntry(owner);
        part = Elements.partOf(row);
      }
      bytes += SizeEstimate.of(element);
      after = Optional.of(row.key());
      return elements.add(element);
    }

    /** Shard time means nothing elsewhere, so a field has the milliseconds that it has left. */
    private Bytes exported(StoredValue owner, StoredValue row) {
      if (!owner.hasFieldDeadlines() || Elements.partOf(row) != FieldDeadlines.BY_FIELD) {
        return row.value();
      }
      long left = FieldDeadlines.decode(row.value()) - shardTime;
      return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(left).array());
    }

    private void endEntry(StoredValue owner) {
      if (!elements.isEmpty()) {
        Bytes value = new CollectionPart(owner.type(), part, offset == 0, elements).toBytes();
        entries.add(TableReader.entry(owner, value, shardTime));
        bytes += owner.key().length();
        offset += elements.size();
        elements.clear();
      }
    }

    private boolean endAt(StoredValue stored) {
      next = stored.key();
      return false;
    }
  }
}
