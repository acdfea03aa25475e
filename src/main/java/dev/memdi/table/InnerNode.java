package dev.memdi.table;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node with one more child than keys. All keys of the child before a key are below it; all keys
 * of the child after it are equal to or above it.
 */
final class InnerNode extends TreeNode {
  private final @Nullable TreeNode[] children;
  private long count;
  private long weight;

  /** Creates the parent of a single child. */
  InnerNode(Object owner, TreeNode child) {
    super(owner);
    this.children = new @Nullable TreeNode[CAPACITY + 1];
    this.children[0] = child;
    this.count = child.count();
    this.weight = child.weight();
  }

  private InnerNode(Object owner, InnerNode original) {
    super(owner, original);
    this.children = original.children.clone();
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
    return child(childOf(key)).get(key);
  }

  @Override
  @Nullable StoredValue put(byte[] key, byte[] cell) {
    int at = childOf(key);
    TreeNode child = ownChild(at);
    if (child.isFull()) {
      splitChild(at, child, key);
      if (Cell.compare(cells[at], key) <= 0) {
        at++;
      }
      child = child(at);
    }
    StoredValue before = child.put(key, cell);
    weight += BPlusTree.weight(cell);
    if (before == null) {
      count++;
    } else {
      weight -= BPlusTree.weight(before.cell());
    }
    return before;
  }

  @Override
  void putLast(byte[] cell) {
    TreeNode child = ownChild(size);
    if (child.isFull()) {
      splitChild(size, child, Cell.key(cell));
      child = child(size);
    }
    child.putLast(cell);
    weight += BPlusTree.weight(cell);
    count++;
  }

  @Override
  StoredValue remove(byte[] key) {
    int at = childOf(key);
    TreeNode child = ownChild(at);
    StoredValue before = child.remove(key);
    count--;
    weight -= BPlusTree.weight(before.cell());
    if (child.size < SPARSE && size > 0) {
      mergeChildren(at == size ? at - 1 : at);
    }
    return before;
  }

  @Override
  void removeRange(byte[] from, byte[] to) {
    int first = childOf(from);
    int last = childOf(to);
    ownChild(first).removeRange(from, to);
    if (last > first) {
      ownChild(last).removeRange(from, to);
      dropChildren(first + 1, last);
      last = first + 1;
    }
    for (int at = last; at >= first; at--) {
      if (size > 0 && child(at).count() == 0) {
        dropChildren(at, at + 1);
      }
    }
    for (int at = Math.min(last, size); at >= first; at--) {
      if (size > 0 && child(at).size < SPARSE) {
        mergeChildren(at == size ? at - 1 : at);
      }
    }
    count = 0;
    weight = 0;
    for (int i = 0; i <= size; i++) {
      count += child(i).count();
      weight += child(i).weight();
    }
  }

  /** Drops children, each with the key before it; the first one with the key behind it. */
  private void dropChildren(int from, int to) {
    int kept = size + 1 - to;
    System.arraycopy(children, to, children, from, kept);
    Arrays.fill(children, from + kept, size + 1, null);
    int key = Math.max(from - 1, 0);
    removeCells(key, key + to - from);
  }

  @Override
  boolean scan(BPlusTree.Visitor visitor) {
    return scanFrom(0, visitor);
  }

  @Override
  boolean scan(byte[] from, boolean inclusive, BPlusTree.Visitor visitor) {
    int at = childOf(from);
    return child(at).scan(from, inclusive, visitor) && scanFrom(at + 1, visitor);
  }

  @Override
  boolean scan(long rank, BPlusTree.Visitor visitor) {
    long rest = rank;
    int at = 0;
    while (at <= size && child(at).count() <= rest) {
      rest -= child(at).count();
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
    for (int i = 0; i < at; i++) {
      rank += child(i).count();
    }
    return rank;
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
    return right;
  }

  /**
   * Splits a full child in two. Where keys are inserted in ascending order, the left half stays
   * nearly full.
   */
  void splitChild(int at, TreeNode child, byte[] key) {
    boolean ascending = Cell.compare(child.cells[child.size - 1], key) < 0;
    int middle = ascending ? child.size - 2 : child.size / 2;
    byte[] separator = Cell.keyOnly(child.cells[middle]);
    TreeNode right = child.split(middle);
    System.arraycopy(children, at + 1, children, at + 2, size - at);
    children[at + 1] = right;
    insertCell(at, separator);
  }

  /** Merges a child with its right neighbour if both fit in one node. */
  private void mergeChildren(int at) {
    switch (child(at)) {
      case LeafNode left when left.size + child(at + 1).size <= CAPACITY -> {
        LeafNode merged = (LeafNode) ownChild(at);
        merged.append((LeafNode) child(at + 1));
        dropChild(at + 1);
      }
      case InnerNode left when left.size + child(at + 1).size < CAPACITY -> {
        InnerNode merged = (InnerNode) ownChild(at);
        merged.append(cells[at], (InnerNode) child(at + 1));
        dropChild(at + 1);
      }
      case LeafNode _, InnerNode _ -> {}
    }
  }

  private void append(byte[] separator, InnerNode other) {
    System.arraycopy(other.children, 0, children, size + 1, other.size + 1);
    insertCell(size, separator);
    appendCells(other, 0, other.size);
    count += other.count;
    weight += other.weight;
  }

  private void dropChild(int at) {
    System.arraycopy(children, at + 1, children, at, size - at);
    children[size] = null;
    removeCell(at - 1);
  }

  /** The child that a key belongs to. */
  private int childOf(byte[] key) {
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
