package dev.memdi.store.transaction;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.ElementSlice;
import dev.memdi.api.Key;
import dev.memdi.store.transaction.ShardEffects.ElementWrite;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.Elements;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a {@link MergedTable}. Two shards may use the same number, so each of their
 * collections gets another one here. The effects have the final state of each changed element.
 */
final class MergedElements extends Elements implements OrderedCells {
  /** The first number for a collection of a shard. New collections have lower ones. */
  private static final long FIRST_OF_SHARDS = 1L << 60;

  /**
   * Where the elements of a collection are, and their number there.
   *
   * @param holder its key, if the shard may have another number for it
   */
  private record Origin(Elements elements, long number, Optional<Key> holder) {
    byte[] key(byte[] merged) {
      return Elements.withNumber(merged, number);
    }

    /** The end of a range that starts in this collection. */
    byte @Nullable [] end(byte[] from, byte @Nullable [] to) {
      return to != null && to.length >= Long.BYTES && numberOf(to) == numberOf(from)
          ? key(to)
          : OrderedCells.behind(prefix(number));
    }

    OrderedCells cells() {
      return elements.cells();
    }
  }

  /**
   * The elements of new collections, and the names of the changed elements of the others. Their
   * size limits a batch, so it must not depend on the JVM's collector.
   */
  private final Table changed = new MemoryTable(LongUnaryOperator.identity());

  private final Elements created = changed.elements();
  private final List<Origin> ofShards = new ArrayList<>();
  private final Map<Long, List<ElementWrite.RemoveRange>> ranges = new HashMap<>();
  private final List<byte[]> notedAfterRange = new ArrayList<>(); // in order
  private final PatchedBytes patches = new PatchedBytes();
  private long bytes; // of these ranges, and of the values for these names

  /** Returns the number that a collection of a shard has here. */
  long add(Elements ofShard, long number, Optional<Key> holder) {
    ofShards.add(new Origin(ofShard, number, holder));
    return FIRST_OF_SHARDS + ofShards.size() - 1;
  }

  /** Where a collection is, under the number that its {@link #writeOf} has. */
  Elements storageOf(long number) {
    return origin(number).elements;
  }

  /** The write for the key of a collection, with the number that its shard knows. */
  ShardEffects.KeyWrite writeOf(StoredValue stored, List<Cause> causes, ElementPacker writes) {
    long number = stored.number();
    Origin origin = origin(number);
    if (stored.isInPieces() && number >= FIRST_OF_SHARDS) {
      patches.addTo(writes, number, this);
      return new ShardEffects.KeyWrite(
          stored.withNumber(origin.number), causes, false, writes.finish(), origin.holder);
    }
    ranges
        .getOrDefault(number, List.of())
        .forEach(range -> writes.add(range, range.from().length() + range.to().length()));
    created
        .cells()
        .scan(
            prefix(number),
            prefix(number + 1),
            noted -> {
              byte[] key = noted.key().array();
              StoredValue last =
                  number < FIRST_OF_SHARDS ? noted : origin.cells().get(origin.key(key));
              writes.add(
                  last == null
                      ? new ElementWrite.Remove(place(key))
                      : new ElementWrite.Put(place(key), last.value()),
                  key.length - Long.BYTES + length(last));
              return true;
            });
    return new ShardEffects.KeyWrite(
        stored.withNumber(origin.number),
        causes,
        number < FIRST_OF_SHARDS,
        writes.finish(),
        origin.holder);
  }

  /** About the heap that the changes take, and an upper bound for their encoded size. */
  long writtenBytes() {
    return changed.footprint() + bytes + patches.footprint();
  }

  @Override
  public @Nullable StoredValue put(StoredValue stored) {
    byte[] key = stored.key().array();
    if (numberOf(key) < FIRST_OF_SHARDS) {
      return created.put(key, stored);
    }
    Origin origin = origin(key);
    StoredValue before = origin.elements.put(withNumber(stored, origin.number));
    note(key, before, stored);
    return merged(before, key);
  }

  @Override
  public @Nullable StoredValue remove(byte[] key) {
    Origin origin = origin(key);
    StoredValue before = origin.elements.remove(origin.key(key));
    if (before != null && numberOf(key) >= FIRST_OF_SHARDS) {
      note(key, before, null);
    }
    return merged(before, key);
  }

  @Override
  public Patched patch(byte[] key, int offset, Bytes bytes) {
    if (numberOf(key) >= FIRST_OF_SHARDS) {
      patches.note(key, offset, bytes.length());
    }
    Origin origin = origin(key);
    return origin.elements.patch(origin.key(key), offset, bytes);
  }

  @Override
  public Removed removeRange(byte[] from, byte[] to) {
    Origin origin = origin(from);
    Removed removed = origin.elements.removeRange(origin.key(from), origin.key(to));
    if (removed.count() == 0 || numberOf(from) < FIRST_OF_SHARDS) {
      return removed;
    }
    var all = ranges.computeIfAbsent(numberOf(from), _ -> new ArrayList<>());
    all.add(new ElementWrite.RemoveRange(place(from), place(to)));
    bytes += from.length + to.length;
    int noted = notedAfterRange.size();
    return new Removed(
        removed.count(),
        removed.weight(),
        () -> {
          removed.undo().run();
          all.removeLast(); // the later changes were undone before
          // Their elements may be in no snapshot now, and the effects would take them for removed.
          while (notedAfterRange.size() > noted) {
            created.remove(notedAfterRange.removeLast());
          }
        });
  }

  @Override
  public void fill(Runnable puts, LongConsumer filled) {
    created.fill(puts, filled);
  }

  /** A shard removes the elements by itself, when it applies the removal of their key. */
  @Override
  public void removeAll(long number) {
    ranges.remove(number);
    created.removeAll(number);
  }

  @Override
  public OrderedCells cells() {
    return this;
  }

  @Override
  public @Nullable StoredValue get(byte[] key) {
    Origin origin = origin(key);
    return merged(origin.cells().get(origin.key(key)), key);
  }

  @Override
  public void scan(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    Origin origin = origin(from);
    origin.cells().scan(origin.key(from), origin.end(from, to), merging(visitor, from));
  }

  @Override
  public void scanBackward(byte[] from, byte @Nullable [] to, BPlusTree.Visitor visitor) {
    Origin origin = origin(from);
    origin.cells().scanBackward(origin.key(from), origin.end(from, to), merging(visitor, from));
  }

  @Override
  public void walk(
      byte[] from, byte @Nullable [] to, boolean backward, Predicate<ElementSlice> visitor) {
    Origin origin = origin(from);
    origin.cells().walk(origin.key(from), origin.end(from, to), backward, visitor);
  }

  @Override
  public @Nullable StoredValue end(byte[] prefix, boolean last) {
    Origin origin = origin(prefix);
    return merged(origin.cells().end(origin.key(prefix), last), prefix);
  }

  @Override
  public Function<ElementSlice, @Nullable Bytes> lookup(long number, int part) {
    Origin origin = origin(number);
    return origin.cells().lookup(origin.number, part);
  }

  @Override
  public long rank(byte[] prefix, byte[] key) {
    Origin origin = origin(prefix);
    return origin.cells().rank(origin.key(prefix), origin.key(key));
  }

  @Override
  public boolean isEmpty(byte[] prefix) {
    Origin origin = origin(prefix);
    return origin.cells().isEmpty(origin.key(prefix));
  }

  @Override
  public long count(byte[] prefix) {
    Origin origin = origin(prefix);
    return origin.cells().count(origin.key(prefix));
  }

  @Override
  public long totalWeight(byte[] prefix) {
    Origin origin = origin(prefix);
    return origin.cells().totalWeight(origin.key(prefix));
  }

  @Override
  public void select(byte[] prefix, long[] ranks, BPlusTree.Visitor visitor) {
    Origin origin = origin(prefix);
    origin.cells().select(origin.key(prefix), ranks, merging(visitor, prefix));
  }

  /** An element counts once, with its last value. */
  private void note(byte[] key, @Nullable StoredValue before, @Nullable StoredValue after) {
    var name = StoredValue.of(Bytes.wrap(key), Bytes.EMPTY, 0, StoredValue.NO_DEADLINE);
    boolean isFirst = created.put(key, name) == null;
    bytes += length(after) - (isFirst ? 0 : length(before));
    if (isFirst && !ranges.isEmpty()) {
      notedAfterRange.add(key);
      bytes += key.length;
    }
  }

  private static long length(@Nullable StoredValue stored) {
    return stored == null ? 0 : stored.length();
  }

  private Origin origin(byte[] key) {
    return origin(numberOf(key));
  }

  private Origin origin(long number) {
    return number < FIRST_OF_SHARDS
        ? new Origin(created, number, Optional.empty())
        : ofShards.get((int) (number - FIRST_OF_SHARDS));
  }

  private static Bytes place(byte[] key) {
    return Bytes.copyOf(key, Long.BYTES, key.length);
  }

  private static @Nullable StoredValue merged(@Nullable StoredValue stored, byte[] like) {
    return stored == null ? null : withNumber(stored, numberOf(like));
  }

  private static BPlusTree.Visitor merging(BPlusTree.Visitor visitor, byte[] like) {
    long number = numberOf(like);
    return stored -> visitor.visit(withNumber(stored, number));
  }
}
