package dev.memdi.table;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link BPlusTree}: keys in order, each in a {@link Cell}. For each key, the node
 * caches the four bytes after the common prefix of its keys as a number. So a search seldom has to
 * read a key itself.
 */
abstract sealed class TreeNode permits LeafNode, InnerNode {
  static final int CAPACITY = 64;

  /** A node with fewer keys is merged with a neighbour if both fit in one. */
  static final int SPARSE = CAPACITY / 4;

  /** Fills unused places, so that removed cells can be freed. */
  private static final byte[] NO_CELL = {};

  /** The tree that may change this node; for all others it is immutable. */
  final Object owner;

  final byte[][] cells;
  final int[] heads;
  int size;
  private int common; // length of the common prefix of all keys

  TreeNode(Object owner) {
    this.owner = owner;
    this.cells = new byte[CAPACITY][];
    this.heads = new int[CAPACITY];
  }

  /** Creates a copy for another owner. */
  TreeNode(Object owner, TreeNode original) {
    this.owner = owner;
    this.cells = original.cells.clone();
    this.heads = original.heads.clone();
    this.size = original.size;
    this.common = original.common;
  }

  abstract @Nullable StoredValue get(byte[] key);

  /** Returns the previous value. Only for the owner, and not for a full node. */
  abstract @Nullable StoredValue put(byte[] key, byte[] cell);

  /** Adds a key above all others. Only for the owner, and not for a full node. */
  abstract void putLast(byte[] cell);

  /** Removes a key that exists. Only for the owner. */
  abstract StoredValue remove(byte[] key);

  /** Removes the keys from {@code from} on and before {@code to}. Only for the owner. */
  abstract void removeRange(byte[] from, byte[] to);

  /** Visits keys in order until the visitor stops; returns false if it did. */
  abstract boolean scan(BPlusTree.Visitor visitor);

  /** Like {@link #scan(BPlusTree.Visitor)}, starting at {@code from}. */
  abstract boolean scan(byte[] from, boolean inclusive, BPlusTree.Visitor visitor);

  /** Like {@link #scan(BPlusTree.Visitor)}, starting at the key with that rank. */
  abstract boolean scan(long rank, BPlusTree.Visitor visitor);

  /**
   * Visits the keys below {@code to}, or all, in descending order; returns false if it was stopped.
   */
  abstract boolean scanBackward(byte @Nullable [] to, BPlusTree.Visitor visitor);

  /** The number of keys in this subtree that are below {@code key}. */
  abstract long rank(byte[] key);

  /** The number of keys in this subtree. */
  abstract long count();

  /** The weight of all entries in this subtree. */
  abstract long weight();

  /** How many of the first entries weigh at most {@code limit} together. */
  abstract long countWithin(long limit);

  /** The weight of the first {@code rank} entries. */
  abstract long weightOf(long rank);

  abstract TreeNode copyFor(Object newOwner);

  @SuppressWarnings("ReferenceEquality") // owners are compared by identity
  final boolean isOwnedBy(Object who) {
    return owner == who;
  }

  /** This node if {@code who} owns it, else a copy for that owner. */
  final TreeNode ownedBy(Object who) {
    return isOwnedBy(who) ? this : copyFor(who);
  }

  /** Moves the keys from {@code at} on to a new node and returns that. */
  abstract TreeNode split(int at);

  final boolean isFull() {
    return size == CAPACITY;
  }

  /** The position of a key, or a negative number. */
  final int find(byte[] key) {
    // A key with another prefix is not found, whatever position its four bytes lead to.
    return search(key);
  }

  /** The position of a key; if it is not there, -1 minus the number of keys below it. */
  final int locate(byte[] key) {
    if (size > 0 && common > 0) {
      int order = Cell.compareStart(key, cells[0], Math.min(common, key.length));
      if (order != 0 || key.length < common) {
        return order > 0 ? -1 - size : -1;
      }
    }
    return search(key);
  }

  /** The number of keys of this node that are below {@code key}. */
  final int below(byte[] key) {
    int at = locate(key);
    return at < 0 ? -1 - at : at;
  }

  final void insertCell(int at, byte[] cell) {
    System.arraycopy(cells, at, cells, at + 1, size - at);
    System.arraycopy(heads, at, heads, at + 1, size - at);
    cells[at] = cell;
    size++;
    if (size > 1 && Cell.common(cell, cells[at == 0 ? 1 : 0]) >= common) {
      heads[at] = Cell.head(cell, common);
    } else {
      refreshHeads();
    }
  }

  final void removeCell(int at) {
    System.arraycopy(cells, at + 1, cells, at, size - at - 1);
    System.arraycopy(heads, at + 1, heads, at, size - at - 1);
    size--;
    cells[size] = NO_CELL;
  }

  /** Drops the cells from {@code from} on and before {@code to}. */
  final void removeCells(int from, int to) {
    System.arraycopy(cells, to, cells, from, size - to);
    System.arraycopy(heads, to, heads, from, size - to);
    Arrays.fill(cells, size - (to - from), size, NO_CELL);
    size -= to - from;
  }

  /** Appends {@code count} cells of another node. */
  final void appendCells(TreeNode other, int from, int count) {
    System.arraycopy(other.cells, from, cells, size, count);
    size += count;
    refreshHeads();
  }

  /** Drops the cells from {@code at} on. */
  final void truncateCells(int at) {
    Arrays.fill(cells, at, size, NO_CELL);
    size = at;
    refreshHeads();
  }

  /** As {@link #locate}, for a key with the common prefix. Reads only keys with the same head. */
  private int search(byte[] key) {
    int head = Cell.headOfKey(key, common);
    int low = headsBelow(head);
    if (low == size || heads[low] != head) {
      return -1 - low;
    }
    int high = low + 1;
    if (high < size && heads[high] == head) {
      high = head == Integer.MAX_VALUE ? size : headsBelow(head + 1);
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = Cell.compare(cells[middle], key);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return -1 - low;
  }

  /**
   * The number of cached heads below that one. Without branches, which the processor would
   * mispredict.
   */
  private int headsBelow(int head) {
    int base = 0;
    int length = size;
    while (length > 1) {
      int half = length >>> 1;
      base = heads[base + half - 1] < head ? base + half : base;
      length -= half;
    }
    return length == 1 && heads[base] < head ? base + 1 : base;
  }

  private void refreshHeads() {
    if (size == 0) {
      common = 0;
      return;
    }
    common = Cell.common(cells[0], cells[size - 1]);
    for (int i = 0; i < size; i++) {
      heads[i] = Cell.head(cells[i], common);
    }
  }
}
