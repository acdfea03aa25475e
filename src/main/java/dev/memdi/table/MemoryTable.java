package dev.memdi.table;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** A table that is wholly in the heap. */
public final class MemoryTable extends Table {
  /** What a table derives from its keys. */
  private record Summary(
      long footprint, long timedHashes, List<Long> ttls, BPlusTree.View deadlines) {}

  private static final class SummaryBuilder {
    private final BPlusTree deadlines = BPlusTree.packed();
    private final TtlCounts ttls = new TtlCounts();
    private long footprint;
    private long timedHashes;

    void add(StoredValue stored) {
      timedHashes += timed(stored);
      footprint += HeapUse.of(stored);
      ttls.replace(null, stored);
      if (stored.nextDeadline() != StoredValue.NO_DEADLINE) {
        deadlines.put(Deadlines.stored(stored.key().array(), stored.nextDeadline()));
      }
    }

    Summary build() {
      return new Summary(footprint, timedHashes, ttls.toList(), deadlines.view());
    }
  }

  /**
   * @param known a builder computes it on its own thread, since a store restores a table on an
   *     event loop. Null in the view of a table
   */
  private record Trees(BPlusTree.View keys, BPlusTree.View elements, @Nullable Summary known)
      implements View {
    Summary summary() {
      if (known != null) {
        return known;
      }
      SummaryBuilder builder = new SummaryBuilder();
      keys.scan(stored -> {
        builder.add(stored);
        return true;
      });
      return builder.build();
    }

    @Override
    public long footprint() {
      return summary().footprint
          + Elements.footprint(elements.weightOf(elements.count()), elements.count())
          + elements.padding();
    }

    @Override
    public Pieces keyPieces(int bytes) {
      return Pieces.of(keys, bytes);
    }

    @Override
    public Pieces elementPieces(int bytes) {
      return Pieces.of(elements, bytes);
    }

    @Override
    public void release() {}
  }

  private final BPlusTree tree = new BPlusTree();
  private final BPlusTree elementTree;
  private final Elements elements = new ElementsInTree();
  private final BPlusTree deadlineTree;
  private long footprint;
  private long timedHashes; // whose fields have deadlines

  public MemoryTable() {
    this(HeapUse::ofArray);
  }

  /** {@code heapOfArray} gives the heap that a large element of that length takes. */
  public MemoryTable(LongUnaryOperator heapOfArray) {
    this(BPlusTree.packed(), heapOfArray);
  }

  private MemoryTable(BPlusTree deadlineTree, LongUnaryOperator heapOfArray) {
    super(new Deadlines.InTree(deadlineTree));
    this.elementTree = BPlusTree.packed(heapOfArray);
    this.deadlineTree = deadlineTree;
  }

  /** A copy of a table in the heap, in constant time. It knows neither deadlines nor its size. */
  public static Optional<Table> copyOf(Cached cached) {
    if (!(cached.keys() instanceof BPlusTree.View keys
        && cached.elements() instanceof BPlusTree.View elements)) {
      return Optional.empty();
    }
    MemoryTable copy = new MemoryTable();
    copy.tree.restore(keys);
    copy.elementTree.restore(elements);
    return Optional.of(copy);
  }

  public static TableBuilder builder() {
    return new TableBuilder() {
      private final BPlusTree allKeys = new BPlusTree();
      private final BPlusTree allElements = BPlusTree.packed();
      private final SummaryBuilder summary = new SummaryBuilder();

      @Override
      public void add(List<StoredValue> keys, List<StoredValue> elements) {
        keys.forEach(allKeys::putLast);
        keys.forEach(summary::add);
        elements.forEach(allElements::putLast);
      }

      @Override
      public long footprint() {
        return summary.footprint + Elements.footprint(allElements.weight(), allElements.count());
      }

      @Override
      public View build(long index) {
        return new Trees(allKeys.view(), allElements.view(), summary.build());
      }

      @Override
      public void discard() {}
    };
  }

  @Override
  public long count() {
    return tree.count();
  }

  @Override
  public long bytes() {
    return tree.bytes() + Elements.bytes(elementTree.weight(), elementTree.count());
  }

  @Override
  public long footprint() {
    return footprint
        + Elements.footprint(elementTree.weight(), elementTree.count())
        + elementTree.padding();
  }

  @Override
  public Elements elements() {
    return elements;
  }

  @Override
  public OrderedCells keys() {
    return tree;
  }

  @Override
  protected @Nullable StoredValue putKey(byte[] key, StoredValue stored) {
    StoredValue before = tree.put(key, stored);
    footprint += HeapUse.of(stored) - (before == null ? 0 : HeapUse.of(before));
    timedHashes += timed(stored) - timed(before);
    return before;
  }

  @Override
  protected @Nullable StoredValue removeKey(byte[] key) {
    StoredValue before = tree.remove(key);
    footprint -= before == null ? 0 : HeapUse.of(before);
    timedHashes -= timed(before);
    return before;
  }

  private static int timed(@Nullable StoredValue stored) {
    return stored != null && stored.hasFieldDeadlines() ? 1 : 0;
  }

  @Override
  public boolean prepareCount(long shardTime, int keys) {
    return (timedHashes == 0 && ttls().toList().contains(deadlineTree.count()))
        || super.prepareCount(shardTime, keys);
  }

  /** If each deadline is that of a key under the prefix, its rank is the count. */
  @Override
  long countDue(Bytes prefix, long stored, long shardTime) {
    int database = Database.of(new Key(prefix));
    if (timedHashes == 0 && prefix.equals(Database.prefix(database))) {
      long withTtl = database == 0 ? deadlineTree.count() : ttls().in(database);
      if (withTtl == 0 || withTtl == deadlineTree.count()) {
        long after = Math.min(shardTime, StoredValue.NO_DEADLINE - 1) + 1;
        return Math.min(withTtl, deadlineTree.rank(Deadlines.firstAt(after)));
      }
    }
    return super.countDue(prefix, stored, shardTime);
  }

  @Override
  public View view(long index) {
    return new Trees(tree.view(), elementTree.view(), null);
  }

  @Override
  public Cached cached() {
    return new Cached(tree.view(), elementTree.view());
  }

  @Override
  protected void replace(View view) {
    Trees trees = (Trees) view;
    tree.restore(trees.keys);
    elementTree.restore(trees.elements);
    Summary summary = trees.summary();
    footprint = summary.footprint;
    timedHashes = summary.timedHashes;
    ttls().restore(summary.ttls);
    deadlineTree.restore(summary.deadlines);
  }

  private final class ElementsInTree extends Elements {
    @Override
    public @Nullable StoredValue put(StoredValue stored) {
      return put(stored.key().array(), stored);
    }

    @Override
    public @Nullable StoredValue put(byte[] key, StoredValue stored) {
      recordChange(key);
      return elementTree.put(key, stored);
    }

    @Override
    public @Nullable StoredValue remove(byte[] key) {
      recordChange(key);
      return elementTree.remove(key);
    }

    @Override
    public Patched patch(byte[] key, int offset, Bytes bytes) {
      byte[] replaced = elementTree.overwrite(key, offset, bytes.array());
      if (replaced == null) {
        return super.patch(key, offset, bytes);
      }
      recordChange(key);
      return new Patched(Bytes.wrap(replaced), 0, false);
    }

    @Override
    public Removed removeRange(byte[] from, byte[] to) {
      long count = elementTree.countBetween(from, to);
      if (count <= CellNode.CAPACITY) {
        return super.removeRange(from, to); // after a view, writes would have to copy nodes
      }
      recordRemoval(from, to);
      Runnable undo = mark();
      long weight = elementTree.weight();
      elementTree.removeRange(from, to);
      return new Removed(count, weight - elementTree.weight(), undo);
    }

    @Override
    public void fill(Runnable puts, LongConsumer filled) {
      elementTree.fill(puts, filled);
    }

    @Override
    public Runnable mark() {
      BPlusTree.View before = elementTree.view();
      return () -> elementTree.restore(before);
    }

    @Override
    public void removeAll(long number) {
      recordRemoval(number);
      elementTree.removeRange(prefix(number), prefix(number + 1));
    }

    @Override
    public OrderedCells cells() {
      return elementTree;
    }
  }
}
