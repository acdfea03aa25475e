package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.ElementReader;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a snapshot page by page, for the export of a shard: first all values, then all collections.
 *
 * <pre>
 *   position of a value      = rank of its key
 *   position in collections  = 1, 1 bit | elements of the key that were read, 31 bits | rank, 31 bits
 * </pre>
 */
final class SnapshotPages {
  private static final int RANK_BITS = 31;
  private static final long RANK = (1L << RANK_BITS) - 1;
  private static final long COLLECTIONS = 1L << (2 * RANK_BITS);

  /** The most keys that one page looks at, so that it does not take long. */
  private static final int MOST_KEYS = 100_000;

  private final Table.View table;
  private final int maxBytes;
  private final long shardTime;

  SnapshotPages(Table.View table, int maxBytes, long shardTime) {
    this.table = table;
    this.maxBytes = maxBytes;
    this.shardTime = shardTime;
  }

  /** The page that starts at a position: 0, or where another one ended. */
  ShardSnapshot.Page at(long position) {
    return (position & COLLECTIONS) == 0
        ? values(position)
        : collections(position & RANK, position >>> RANK_BITS & RANK);
  }

  private ShardSnapshot.Page values(long rank) {
    BPlusTree.View keys = table.keys();
    long end = rank >= keys.count() ? keys.count() : keys.endOfPiece(rank, maxBytes);
    List<Result.Entry> page = new ArrayList<>();
    long[] left = {end - rank};
    if (left[0] > 0) {
      keys.scan(
          rank,
          stored -> {
            if (!stored.isDue(shardTime) && !stored.isCollection()) {
              page.add(TableReader.entry(stored, stored.value(), shardTime));
            }
            left[0]--;
            return left[0] > 0;
          });
    }
    if (end < keys.count()) {
      return new ShardSnapshot.Page(page, false, end, false);
    }
    boolean last = table.elements().count() == 0;
    return new ShardSnapshot.Page(page, false, last ? end : COLLECTIONS, last);
  }

  private ShardSnapshot.Page collections(long firstRank, long firstOffset) {
    List<Result.Entry> page = new ArrayList<>();
    long[] next = {firstRank, firstOffset};
    long[] bytes = {0};
    table
        .keys()
        .scan(
            firstRank,
            stored -> {
              if (stored.isCollection() && !stored.isDue(shardTime)) {
                Result.Entry entry = part(stored, next[1], maxBytes - bytes[0]);
                page.add(entry);
                bytes[0] += entry.value().length();
                CollectionPart part = CollectionPart.of(entry.value());
                next[1] += part.elements().size();
                if (next[1] < reader(stored).count()) {
                  return false;
                }
              }
              next[0]++;
              next[1] = 0;
              return bytes[0] < maxBytes && next[0] - firstRank < MOST_KEYS;
            });
    boolean last = next[0] >= table.keys().count();
    return new ShardSnapshot.Page(page, true, COLLECTIONS | next[1] << RANK_BITS | next[0], last);
  }

  private Result.Entry part(StoredValue stored, long offset, long most) {
    ElementReader reader = reader(stored);
    Optional<Bytes> after = offset == 0 ? Optional.empty() : Optional.of(reader.name(offset - 1));
    Result.Elements found =
        (Result.Elements)
            reader.read(new ElementQuery.Page(after, Integer.MAX_VALUE), most, Long.MAX_VALUE);
    CollectionPart part = new CollectionPart(stored.type(), offset == 0, found.elements());
    return TableReader.entry(stored, part.toBytes(), shardTime);
  }

  private ElementReader reader(StoredValue stored) {
    return new ElementReader(table.elements(), stored.number());
  }
}
