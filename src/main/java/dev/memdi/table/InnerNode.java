package dev.memdi.table;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node with one more child than keys. All keys of the child before a key are below it; all keys
 * of the child after it are equal to or above it.
 */
final class InnerNode extends CellNode {
  private final @Nullable TreeNode[] children;

  /**
   * The counts of the children, so that a rank reads none of them. Only above packed leaves: other
   * trees seldom need ranks, and would pay for each write.
   */
  private final long @Nullable [] counts;

  private long count;
  private long weight;

  /** Creates the parent of a single child. */
  InnerNode(Object owner, TreeNode child) {
    super(owner);
    this.children = new @Nullable TreeNode[CAPACITY + 1];
    this.children[0] = child;
    boolean counted =
        child instanceof InnerNode inner ? inner.counts != null : child instanceof PackedLeaf;
    this.counts = counted ? new long[CAPACITY + 1] : null;
    this.count = child.count();
    this.weight = child.weight();
  }

  private InnerNode(Object owner, InnerNode original) {
    super(owner, original);
    this.children = original.children.clone();
    this.counts = original.counts == null ? null : original.counts.clone();
    this.count = original.count;
    this.weight = original.weight;
  }

  @Override
  InnerNode copyFor(Object newOwner) {
    return new InnerNode(newOwner, this);
  }

  @Override
  long count() {
    return count;
  }

  @Override
  long weight() {
    return weight;
  }

  TreeNode child(int at) {
    TreeNode child = children[at];
    if (child == null) {
      throw new IllegalStateException("no child at " + at + " of " + (size + 1));
    }
    return child;
  }

  @Override
  @Nullable StoredValue get(byte[] key) {
    TreeNode node = this;
    while (node instanceof InnerNode inner) {
      node = inner.child(inner.childOf(key));
    }
    return node.get(key);
  }

  @Override
  @Nullable StoredValue nearest(long path, byte[] key, boolean below) {
    int at = childOf(path, key);
    StoredValue found = child(at).nearest(Cursor.rest(path), key, below);
    while (found == null && (below ? --at >= 0 : ++at <= size)) {
      found = child(at).nearest(Cursor.NOWHERE, key, below);
    }
    return found;
  }

  @Override
  @Nullable StoredValue put(long path, byte[] key, byte[] cell) {
    int at = childOf(path, key);
    TreeNode child = ownChild(at);
    long rest = Cursor.rest(path);
    if (child.isFull()) {
      rest = Cursor.NOWHERE;
      splitChild(at, child, key);
      if (Cell.compare(cells[at], key) <= 0) {
        at++;
      }
      child = child(at);
    }
    StoredValue before = child.put(rest, key, cell);
    weight += BPlusTree.weight(cell);
    if (before == null) {
      addToCount(at, 1);
    } else {
      weight -= BPlusTree.weight(before.cell());
    }
    return before;
  }

  @Override
  void putLast(byte[] cell, byte @Nullable [] previous) {
    TreeNode child = ownChild(size);
    if (child.isFull()) {
      splitChild(size, child, Cell.key(cell));
      child = child(size);
    }
    child.putLast(cell, previous);
    lastChildGrew(1, BPlusTree.weight(cell));
  }

  void lastChildGrew(long entries, long theirWeight) {
    weight += theirWeight;
    addToCount(size, entries);
  }

  @Override
  @Nullable StoredValue remove(long path, byte[] key) {
    int at = childOf(path, key);
    TreeNode child = ownChild(at);
    StoredValue before = child.remove(Cursor.rest(path), key);
    if (before == null) {
      return null;
    }
    addToCount(at, -1);
    weight -= BPlusTree.weight(before.cell());
    shrank(at);
    return before;
  }

  @Override
  void removeRange(byte[] from, byte[] to) {
    int first = childOf(from);
    int last = childOf(to);
    removeRange(first, from, to);
    if (last > first) {
      removeRange(last, from, to);
      for (int i = first + 1; i < last; i++) {
        count -= countOf(i);
        weight -= child(i).weight();
      }
      dropChildren(first + 1, last);
      shrank(first + 1);
    }
    shrank(first);
  }

  private void removeRange(int at, byte[] from, byte[] to) {
    TreeNode child = ownChild(at);
    long countBefore = child.count();
    weight -= child.weight();
    child.removeRange(from, to);
    weight += child.weight();
    addToCount(at, child.count() - countBefore);
  }

  private long countOf(int at) {
    return counts == null ? child(at).count() : counts[at];
  }

  private void addToCount(int at, long difference) {
    count += difference;
    if (counts != null) {
      counts[at] += difference;
    }
  }

  /** Call it for the children that are new here, or were split or merged. */
  private void recount(int first, int last) {
    for (int i = first; counts != null && i <= last; i++) {
      counts[i] = child(i).count();
    }
  }

  /** The counts move too, since reading each child again would miss the cache. */
  private void moveChildren(int from, int to) {
    System.arraycopy(children, from, children, to, size + 1 - from);
    if (counts != null) {
      System.arraycopy(counts, from, counts, to, size + 1 - from);
    }
  }

  /** Drops children, each with the key before it; the first one with the key behind it. */
  private void dropChildren(int from, int to) {
    moveChildren(to, from);
    Arrays.fill(children, size + 1 - (to - from), size + 1, null);
    int key = Math.max(from - 1, 0);
    removeCells(key, key + to - from);
  }

  @Override
  boolean scan(BPlusTree.Visitor visitor) {
    return scanFrom(0, visitor);
  }

  @Override
  boolean scan(byte[] from, BPlusTree.Visitor visitor) {
    int at = childOf(from);
    return child(at).scan(from, visitor) && scanFrom(at + 1, visitor);
  }

  @Override
  boolean scan(long rank, BPlusTree.Visitor visitor) {
    long rest = rank;
    int at = 0;
    while (at <= size && countOf(at) <= rest) {
      rest -= countOf(at);
      at++;
    }
    return at > size || (child(at).scan(rest, visitor) && scanFrom(at + 1, visitor));
  }

  @Override
  boolean scanBackward(byte @Nullable [] to, BPlusTree.Visitor visitor) {
    int last = to == null ? size : childOf(to);
    for (int i = last; i >= 0; i--) {
      if (!child(i).scanBackward(i == last ? to : null, visitor)) {
        return false;
      }
    }
    return true;
  }

  private boolean scanFrom(int from, BPlusTree.Visitor visitor) {
    for (int i = from; i <= size; i++) {
      if (!child(i).scan(visitor)) {
        return false;
      }
    }
    return true;
  }

  @Override
  long rank(byte[] key) {
    int at = childOf(key);
    long rank = child(at).rank(key);
    if (at > size / 2) { // sums from the nearer end
      for (int i = at; i <= size; i++) {
        rank -= countOf(i);
      }
      return rank + count;
    }
    for (int i = 0; i < at; i++) {
      rank += countOf(i);
    }
    return rank;
  }

  @Override
  long countBetween(byte[] from, byte @Nullable [] to) {
    int first = childOf(from);
    int last = to == null ? size : childOf(to);
    if (first >= last) {
      return child(first).countBetween(from, to);
    }
    long sum = (to == null ? countOf(last) : child(last).rank(to)) - child(first).rank(from);
    for (int i = first; i < last; i++) {
      sum += countOf(i);
    }
    return sum;
  }

  @Override
  long countWithin(long limit) {
    long within = 0;
    long rest = limit;
    int at = 0;
    while (at <= size && child(at).weight() <= rest) {
      within += child(at).count();
      rest -= child(at).weight();
      at++;
    }
    return at > size ? within : within + child(at).countWithin(rest);
  }

  @Override
  long weightOf(long rank) {
    long sum = 0;
    long rest = rank;
    int at = 0;
    while (at <= size && child(at).count() <= rest) {
      sum += child(at).weight();
      rest -= child(at).count();
      at++;
    }
    return at > size ? sum : sum + child(at).weightOf(rest);
  }

  @Override
  long weightBetween(byte[] from, byte @Nullable [] to) {
    int first = childOf(from);
    int last = to == null ? size : childOf(to);
    long sum = child(last).weightBetween(from, to);
    for (int i = first; i < last; i++) {
      sum += i == first ? child(i).weightBetween(from, null) : child(i).weight();
    }
    return sum;
  }

  @Override
  InnerNode split(int at) {
    // The key at the split moves up to the parent: it stays on neither side.
    InnerNode right = new InnerNode(owner, child(at + 1));
    for (int i = at + 2; i <= size; i++) {
      right.children[i - at - 1] = children[i];
      right.count += child(i).count();
      right.weight += child(i).weight();
    }
    right.appendCells(this, at + 1, size - at - 1);
    Arrays.fill(children, at + 1, size + 1, null);
    count -= right.count;
    weight -= right.weight;
    truncateCells(at);
    right.recount(0, right.size);
    return right;
  }

  /** Splits a full child in two, before {@code key} is put. */
  void splitChild(int at, TreeNode child, byte[] key) {
    int middle = child.splitPoint(key);
    byte[] separator = child.separator(middle);
    TreeNode right = child.split(middle);
    moveChildren(at + 1, at + 2);
    children[at + 1] = right;
    insertCell(at, separator);
    recount(at, at + 1);
  }

  /** Drops a child that is empty, and merges a sparse one with a neighbour if both fit in one. */
  private void shrank(int at) {
    if (size == 0 || !child(at).isSparse()) {
      return;
    }
    if (child(at).count() == 0) {
      dropChildren(at, at + 1);
      return;
    }
    for (int left = Math.max(at - 1, 0); left <= at && left < size; left++) {
      if (child(left).fits(child(left + 1))) {
        ownChild(left).append(cells[left], child(left + 1));
        recount(left, left);
        dropChildren(left + 1, left + 2);
        return;
      }
    }
  }

  @Override
  boolean fits(TreeNode right) {
    return size + right.size < CAPACITY;
  }

  @Override
  void append(byte[] separator, TreeNode right) {
    InnerNode other = (InnerNode) right;
    System.arraycopy(other.children, 0, children, size + 1, other.size + 1);
    insertCell(size, separator);
    appendCells(other, 0, other.size);
    count += other.count;
    weight += other.weight;
    recount(size - other.size, size);
  }

  private int childOf(long path, byte[] key) {
    return Cursor.child(path) >= 0 ? Cursor.child(path) : childOf(key);
  }

  /** The child that a key belongs to. */
  int childOf(byte[] key) {
    int at = locate(key);
    return at < 0 ? -1 - at : at + 1;
  }

  private TreeNode ownChild(int at) {
    TreeNode child = child(at);
    if (!child.isOwnedBy(owner)) { // a needless store would cost a write barrier of the collector
      child = child.copyFor(owner);
      children[at] = child;
    }
    return child;
  }
}
