package dev.memdi.recovery.standby;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.hash.HashConverter;
import dev.memdi.search.StoredIndex;
import dev.memdi.table.Elements;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Compares all keys of a standby, as a backup lists them, with a view of its source. */
public final class Comparison {
  /** A copy tells its TTLs only about. */
  private static final long TOLERANCE_MILLIS = 500;

  private final KeyspaceView source;
  private final List<BitSet> equal = new ArrayList<>(); // for each shard, by the ranks of its keys
  private final Set<Key> differing = new HashSet<>();
  private long rows; // of the last collection, so far

  public Comparison(KeyspaceView source) {
    this.source = source;
    source.shards.forEach(_ -> equal.add(new BitSet()));
  }

  /**
   * Takes a string, or the next part of a collection.
   *
   * @param millis the time from which its TTLs count
   */
  public void add(long millis, Result.Entry entry, @Nullable CollectionPart part) {
    Key key = entry.key();
    if (!KeyspaceView.isFollowed(key)) {
      return;
    }
    KeyspaceView.Shard shard = source.shards.get(source.shardOf(key));
    StoredValue stored = shard.rows().keys().get(key.bytes().array());
    rows = part == null || part.first() ? 0 : rows;
    boolean isEqual =
        stored != null
            && stored.isCollection() == (part != null)
            && isAbout(
                shard.onWall(stored.deadline()), entry.ttl().map(it -> millis + it.toMillis()))
            && (part == null
                ? hasString(shard, stored, entry)
                : hasAll(shard, stored, part, millis));
    if (isEqual) {
      differing.remove(key);
      equal.get(source.shardOf(key)).set(rankOf(shard, key));
    } else if (differing.add(key) && stored != null) {
      equal.get(source.shardOf(key)).clear(rankOf(shard, key));
    }
  }

  private static int rankOf(KeyspaceView.Shard shard, Key key) {
    return Math.toIntExact(shard.rows().keys().rank(Bytes.EMPTY.array(), key.bytes().array()));
  }

  private static boolean isAbout(long deadline, Optional<Long> other) {
    return deadline == StoredValue.NO_DEADLINE
        ? other.isEmpty()
        : other.isPresent() && Math.abs(deadline - other.get()) <= TOLERANCE_MILLIS;
  }

  private static boolean hasString(
      KeyspaceView.Shard shard, StoredValue stored, Result.Entry entry) {
    Bytes value = stored.string(shard.rows().elements());
    if (!StoredIndex.isKey(entry.key().bytes())) {
      return value.equals(entry.value());
    }
    StoredIndex own = StoredIndex.decode(value);
    StoredIndex other = StoredIndex.decode(entry.value());
    return own.arguments().equals(other.arguments()) && own.aliases().equals(other.aliases());
  }

  /** Whether the parts so far have exactly the rows of the source. */
  private boolean hasAll(
      KeyspaceView.Shard shard, StoredValue stored, CollectionPart part, long millis) {
    OrderedCells elements = shard.rows().elements();
    boolean hasTtls = part.type() == CollectionType.HASH && part.part() == FieldDeadlines.BY_FIELD;
    for (Element element : part.elements()) {
      StoredValue row = elements.get(Elements.key(stored.number(), part.part(), element.name()));
      boolean isEqual =
          row != null
              && stored.type() == part.type()
              && (hasTtls
                  ? isAbout(
                      shard.onWall(FieldDeadlines.decode(row.value())),
                      Optional.of(millis + HashConverter.millisLeft(element)))
                  : row.value().equals(element.value()));
      rows = isEqual ? rows + 1 : Long.MIN_VALUE;
    }
    return rows == elements.rank(Elements.prefix(stored.number()), shard.endOfRows(stored));
  }

  /** The standby's keys that the source lacks, or has with other contents. */
  public Set<Key> differing() {
    return differing;
  }

  /** Visits the keys of the source that the standby lacks, or has with other contents. */
  void forEachUnequal(Consumer<Key> visitor) {
    for (int shard = 0; shard < equal.size(); shard++) {
      BitSet same = equal.get(shard);
      int[] rank = {0};
      OrderedCells keys = source.shards.get(shard).rows().keys();
      keys.scan(
          Bytes.EMPTY.array(),
          null,
          stored -> {
            if (!same.get(rank[0]++)) {
              visitor.accept(new Key(stored.key()));
            }
            return true;
          });
    }
  }
}
