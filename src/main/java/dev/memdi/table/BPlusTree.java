package dev.memdi.table;

import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A B+ tree of the stored values, ordered by key, with copy-on-write snapshots. Nodes that a {@link
 * View} shares are copied before they are changed. So a view of millions of keys costs nothing to
 * create, and its readers are not affected by writes.
 */
public final class BPlusTree extends RankedCells {
  /** The maximum that an entry adds to a snapshot besides its key and value. */
  static final int OVERHEAD = 32;

  /** A lighter entry has no {@link #padding}: it is below half of G1's smallest region. */
  private static final int MIN_PADDED = 500 << 10;

  /** No tree owns it. Each batch of a coordinator creates several trees that stay empty. */
  private static final TreeNode EMPTY_LEAF = new LeafNode(new Object());

  /** Visits one entry after the other; returns whether to continue. */
  public interface Visitor {
    boolean visit(StoredValue stored);
  }

  /** The tree at the time when the view was created. Immutable and thread-safe. */
  public static final class View extends RankedCells {
    private final TreeNode root;
    private final long padding;
    private volatile @Nullable PrefixCache counted; // the last prefix that took two descents

    private View(TreeNode root, long padding) {
      this.root = root;
      this.padding = padding;
    }

    @Override
    TreeNode root() {
      return root;
    }

    long padding() {
      return padding;
    }

    @Override
    public long count(byte[] prefix) {
      PrefixCache cache = counted;
      if (cache != null && cache.isOf(prefix)) {
        return cache.count();
      }
      long count = super.count(prefix);
      if (count > PackedLeaf.FULL_SIZE) { // else the write would cost other readers more
        counted = new PrefixCache(prefix, count);
      }
      return count;
    }

    @Override
    public @Nullable StoredValue get(byte[] key) {
      return root.get(key);
    }

    public void scan(Visitor visitor) {
      root.scan(visitor);
    }

    /** The entries from that rank on. The result retains no node of the earlier ones. */
    View from(long rank) {
      BPlusTree rest = new BPlusTree();
      StoredValue first = at(new byte[0], rank);
      if (first != null) {
        rest.root = root;
        rest.removeRange(new byte[0], Cell.key(first.cell()));
      }
      return rest.view();
    }

    /**
     * The end of a piece that starts at {@code rank}: it weighs at most {@code limit}, or consists
     * of a single heavier entry.
     */
    public long endOfPiece(long rank, long limit) {
      long end = root.countWithin(root.weightOf(rank) + limit);
      return Math.min(Math.max(end, rank + 1), root.count());
    }
  }

  private final boolean packed;
  private final LongUnaryOperator heapOfArray;
  private final Cursor cursor = new Cursor();
  private Object owner = new Object();
  private TreeNode root;
  private long padding;

  private @Nullable PrefixCache recent; // only in a packed tree
  private byte @Nullable [] lastCell; // the cell with the highest key; null if it is not known

  // Only during a fill. The nodes above the open leaf lack the count and weight of its new entries.
  private @Nullable LongConsumer onFilled;
  private @Nullable TreeNode open;
  private long openCount;
  private long openWeight;

  public BPlusTree() {
    this(false, LongUnaryOperator.identity());
  }

  private BPlusTree(boolean packed, LongUnaryOperator heapOfArray) {
    this.heapOfArray = heapOfArray;
    this.packed = packed;
    this.root = emptyLeaf();
  }

  /**
   * Creates a tree of {@linkplain PackedLeaf packed leaves}. It keeps only keys and values: what it
   * returns has the revision 0 and no deadline.
   */
  static BPlusTree packed() {
    return packed(HeapUse::ofArray);
  }

  static BPlusTree packed(LongUnaryOperator heapOfArray) {
    return new BPlusTree(true, heapOfArray);
  }

  @Override
  TreeNode root() {
    return root;
  }

  private TreeNode emptyLeaf() {
    return packed ? new PackedLeaf(owner) : EMPTY_LEAF;
  }

  /** The size of an entry for dividing by size. Engines store sums of it, so it can't change. */
  public static long weight(byte[] cell) {
    return (long) OVERHEAD + cell.length - Cell.keyAt(cell);
  }

  /** By how much the weight grows if one entry replaces another. Null stands for no entry. */
  public static long growth(@Nullable StoredValue before, @Nullable StoredValue after) {
    return (after == null ? 0 : weight(after.cell()))
        - (before == null ? 0 : weight(before.cell()));
  }

  @Override
  public long count(byte[] prefix) {
    if (!packed) {
      return super.count(prefix);
    }
    if (recent == null || !recent.isOf(prefix)) {
      recent = new PrefixCache(prefix, super.count(prefix));
    }
    return recent.count();
  }

  @Override
  public long countBetween(byte[] from, byte @Nullable [] to) {
    TreeNode leaf = to == null ? null : cursor.leafWith(root, from, to);
    return (leaf == null ? root : leaf).countBetween(from, to);
  }

  @Override
  public @Nullable StoredValue end(byte[] prefix, boolean last) {
    PrefixCache cache = recent != null && recent.isOf(prefix) ? recent : null;
    StoredValue end = cache == null ? null : cache.end(last);
    if (end != null) {
      return end;
    }
    byte[] bound = last ? OrderedCells.behind(prefix) : prefix;
    if (bound == null) {
      return super.end(prefix, last);
    }
    end = root.nearest(cursor.pathTo(root, bound), bound, last);
    if (end == null || !Cell.startsWith(end.cell(), prefix)) {
      return null;
    }
    if (cache != null) {
      cache.setEnd(last, end);
    }
    return end;
  }

  /** After a removal, the cursor's leaf usually has another entry with the prefix. */
  @Override
  public boolean isEmpty(byte[] prefix) {
    if (recent != null && recent.isOf(prefix)) {
      return recent.count() == 0;
    }
    if (lastCell != null && Cell.compare(lastCell, prefix) < 0) {
      return true;
    }
    TreeNode leaf = cursor.leaf(root);
    StoredValue near = leaf == null ? null : leaf.nearest(Cursor.NOWHERE, prefix, false);
    return (near == null || !Cell.startsWith(near.cell(), prefix)) && end(prefix, false) == null;
  }

  /** The sum of the weights of all entries. */
  public long weight() {
    return root.weight();
  }

  /**
   * What the large entries of a packed tree lack of two thirds of their real heap. The heap has
   * space for the last third, so counting it would refuse data that fits. It differs between JVMs.
   */
  long padding() {
    return padding;
  }

  private long paddingOf(@Nullable StoredValue stored) {
    long weight = stored == null || !packed ? 0 : weight(stored.cell());
    return weight < MIN_PADDED
        ? 0
        : Math.max(0, Math.ceilDiv(2 * heapOfArray.applyAsLong(weight), 3) - weight);
  }

  /** Skips light entries by their weight, so that the removal of millions stays fast. */
  private void subtractPadding(long first, long end) {
    for (long rank = first; rank < end && padding > 0; ) {
      long behindLight = root.countWithin(root.weightOf(rank) + MIN_PADDED - 1);
      if (behindLight == rank) {
        padding -= paddingOf(at(new byte[0], rank));
      }
      rank = Math.max(behindLight, rank + 1);
    }
  }

  /** The bytes of the keys and values of {@code count} entries with that weight. */
  public static long bytes(long weight, long count) {
    return weight - OVERHEAD * count;
  }

  /** The bytes of all keys and values. */
  public long bytes() {
    return bytes(root.weight(), root.count());
  }

  @Override
  public @Nullable StoredValue get(byte[] key) {
    return (packed ? cursor.moveTo(root, key) : cursor.descend(root, key)).get(key);
  }

  /** The next element is often in the same leaf. The next key is not, except after its read. */
  private long pathTo(byte[] key) {
    return packed ? cursor.pathTo(root, key) : cursor.leave(root, key);
  }

  /** Returns the previous value. */
  public @Nullable StoredValue put(StoredValue stored) {
    return put(Cell.key(stored.cell()), stored);
  }

  /** Like {@link #put(StoredValue)}, for a caller that has the key of {@code stored} at hand. */
  public @Nullable StoredValue put(byte[] key, StoredValue stored) {
    // A new collection has the highest keys, so its elements need no search if they are in order.
    byte[] highest = packed ? lastCell() : null;
    int order = highest == null ? 1 : Cell.compare(highest, key);
    StoredValue before = null;
    if (order < 0 && open != null && !open.isFull()) {
      open.putLast(stored.cell(), highest);
      openCount++;
      openWeight += weight(stored.cell());
    } else if (order < 0) {
      closeLeaf();
      rootWithSpaceFor(stored).putLast(stored.cell(), highest);
      open = onFilled == null ? null : lastLeaf();
    } else {
      closeLeaf();
      TreeNode top = rootWithSpaceFor(stored);
      before = top.put(pathTo(key), key, stored.cell());
    }
    padding += paddingOf(stored) - paddingOf(before);
    if (order <= 0) {
      lastCell = stored.cell();
    }
    if (recent != null && recent.covers(key)) {
      recent.changed(key, Cell.isPlain(stored.cell()) ? stored : null, before == null ? 1 : 0);
    }
    return before;
  }

  /**
   * Changes bytes before the last one of a large value in place, and returns the replaced ones.
   * Null, without a change, if there is no such value or a view shares its leaf. Whoever keeps the
   * cells of such values must read them from a view.
   */
  byte @Nullable [] overwrite(byte[] key, int offset, byte[] bytes) {
    TreeNode leaf = cursor.moveTo(root, key);
    recent = recent != null && recent.covers(key) ? null : recent;
    return leaf.isOwnedBy(owner) ? ((PackedLeaf) leaf).overwrite(key, offset, bytes) : null;
  }

  /** Adds a key that the caller knows to be above all others, without a search. */
  public void putLast(StoredValue stored) {
    recent = null;
    rootWithSpaceFor(stored).putLast(stored.cell(), lastCell);
    lastCell = packed ? stored.cell() : null;
    padding += paddingOf(stored);
  }

  /** Null if the last leaf is empty. A higher key may then belong into an earlier leaf. */
  private byte @Nullable [] lastCell() {
    if (lastCell == null && lastLeaf() instanceof PackedLeaf leaf && leaf.size > 0) {
      lastCell = leaf.cellAt(leaf.size - 1);
    }
    return lastCell;
  }

  private TreeNode lastLeaf() {
    TreeNode node = root;
    while (node instanceof InnerNode inner) {
      node = inner.child(inner.size);
    }
    return node;
  }

  /** See {@link Elements#fill}. */
  void fill(Runnable puts, LongConsumer filled) {
    onFilled = filled;
    try {
      puts.run();
    } finally {
      closeLeaf();
      onFilled = null;
    }
  }

  /** Tells the nodes above the open leaf of its new entries. */
  private void closeLeaf() {
    if (open != null && onFilled != null) {
      for (TreeNode node = root; node instanceof InnerNode inner; node = inner.child(inner.size)) {
        inner.lastChildGrew(openCount, openWeight);
      }
      onFilled.accept(openCount);
      open = null;
      openCount = openWeight = 0;
    }
  }

  private TreeNode rootWithSpaceFor(StoredValue stored) {
    if (!root.isOwnedBy(owner)) {
      root = root.copyFor(owner);
    }
    if (root.isFull()) {
      InnerNode top = new InnerNode(owner, root);
      top.splitChild(0, root, Cell.key(stored.cell()));
      root = top;
    }
    return root;
  }

  /** Returns the previous value. */
  public @Nullable StoredValue remove(byte[] key) {
    if (!root.isOwnedBy(owner) && get(key) == null) {
      return null; // before anything is copied needlessly
    }
    root = root.ownedBy(owner);
    StoredValue before = root.remove(pathTo(key), key);
    padding -= paddingOf(before);
    if (lastCell != null && Cell.compare(lastCell, key) == 0) {
      lastCell = null;
    }
    if (before != null && recent != null && recent.covers(key)) {
      recent.changed(key, null, -1);
    }
    while (root instanceof InnerNode top && top.size == 0) {
      root = top.child(0);
    }
    return before;
  }

  /**
   * Removes the keys from {@code from} on and before {@code to}. However many these are, it costs
   * little more than removing two, because nodes between them are dropped as a whole.
   */
  public void removeRange(byte[] from, byte[] to) {
    if (countBetween(from, to) <= 0) {
      return; // before anything is copied needlessly
    }
    if (padding > 0) {
      subtractPadding(root.rank(from), root.rank(to));
    }
    root = root.ownedBy(owner);
    root.removeRange(from, to);
    recent = null;
    lastCell = null;
    if (root.count() == 0) {
      root = emptyLeaf();
    }
    while (root instanceof InnerNode top && top.size == 0) {
      root = top.child(0);
    }
  }

  public View view() {
    owner = new Object(); // all existing nodes are shared from here on
    return new View(root, padding);
  }

  /** Replaces the contents by those of a view. */
  public void restore(View view) {
    owner = new Object();
    root = view.root;
    padding = view.padding;
    recent = null;
    lastCell = null;
  }

  public void clear() {
    restore(new View(emptyLeaf(), 0));
  }
}
