package dev.memdi.table;

import java.util.Arrays;

/**
 * A node that has each key in a {@link Cell}. For each key, it caches the four bytes after the
 * common prefix of its keys as a number. So a search seldom has to read a key itself.
 */
abstract sealed class CellNode extends TreeNode permits LeafNode, InnerNode {
  static final int CAPACITY = 64; // headsBelow divides it by four, three times

  /** A node with fewer keys is merged with a neighbour if both fit in one. */
  private static final int SPARSE = CAPACITY / 4;

  /** Fills unused places, so that removed cells can be freed. */
  private static final byte[] NO_CELL = {};

  byte[][] cells; // only this class may change them
  private int[] heads;

  // A copy shares these arrays with its original until it changes them. Most writes change no key.
  private boolean sharesCells;
  private boolean sharesHeads;
  private int common; // length of the common prefix of all keys

  // The first 16 bytes of that prefix. Reading them from a key would cost two cache misses.
  private long prefixHigh;
  private long prefixLow;

  CellNode(Object owner) {
    super(owner);
    this.cells = new byte[CAPACITY][];
    this.heads = new int[CAPACITY];
  }

  /** Creates a copy for another owner. The original must not change any more. */
  CellNode(Object owner, CellNode original) {
    super(owner);
    this.cells = original.cells;
    this.heads = original.heads;
    this.sharesCells = true;
    this.sharesHeads = true;
    this.size = original.size;
    this.common = original.common;
    this.prefixHigh = original.prefixHigh;
    this.prefixLow = original.prefixLow;
  }

  @Override
  final boolean isFull() {
    return size == CAPACITY;
  }

  @Override
  final boolean isSparse() {
    return size < SPARSE;
  }

  /** Where keys are inserted in ascending order, the left half stays nearly full. */
  @Override
  final int splitPoint(byte[] key) {
    return Cell.compare(cells[size - 1], key) < 0 ? size - 2 : size / 2;
  }

  @Override
  final byte[] separator(int at) {
    return Cell.keyOnly(cells[at]);
  }

  /** The position of a key, or a negative number. */
  final int find(byte[] key) {
    // A key with another prefix is not found, whatever position its four bytes lead to.
    return search(key);
  }

  /** The position of a key; if it is not there, -1 minus the number of keys below it. */
  final int locate(byte[] key) {
    if (size > 0 && common > 0) {
      int order = compareWithPrefix(key, Math.min(common, key.length));
      if (order != 0 || key.length < common) {
        return order > 0 ? -1 - size : -1;
      }
    }
    return search(key);
  }

  private int compareWithPrefix(byte[] key, int length) {
    if (common > 2 * Long.BYTES) {
      return Cell.compareStart(key, cells[0], length);
    }
    long high = KeyOrder.word(key, 0, length);
    return high != prefixHigh
        ? Long.compareUnsigned(high, prefixHigh)
        : Long.compareUnsigned(KeyOrder.word(key, Long.BYTES, length), prefixLow);
  }

  /** The number of keys of this node that are below {@code key}. */
  final int below(byte[] key) {
    int at = locate(key);
    return at < 0 ? -1 - at : at;
  }

  /** Replaces a cell by one with the same key. */
  final void replaceCell(int at, byte[] cell) {
    ownCells();
    cells[at] = cell;
  }

  private void ownCells() {
    if (sharesCells) {
      cells = cells.clone();
      sharesCells = false;
    }
  }

  private void ownCellsAndHeads() {
    ownCells();
    if (sharesHeads) {
      heads = heads.clone();
      sharesHeads = false;
    }
  }

  final void insertCell(int at, byte[] cell) {
    ownCellsAndHeads();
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

  /** Drops the cells from {@code from} on and before {@code to}. */
  final void removeCells(int from, int to) {
    ownCellsAndHeads();
    System.arraycopy(cells, to, cells, from, size - to);
    System.arraycopy(heads, to, heads, from, size - to);
    Arrays.fill(cells, size - (to - from), size, NO_CELL);
    size -= to - from;
  }

  /** Appends {@code count} cells of another node. */
  final void appendCells(CellNode other, int from, int count) {
    ownCellsAndHeads();
    System.arraycopy(other.cells, from, cells, size, count);
    size += count;
    refreshHeads();
  }

  /** Drops the cells from {@code at} on. */
  final void truncateCells(int at) {
    removeCells(at, size);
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
   * The number of cached heads below that one. Each step chooses a quarter. Its loads are
   * independent, so their cache misses overlap, and it has no branch to mispredict.
   */
  private int headsBelow(int head) {
    if (size == 0) {
      return 0;
    }
    int base = quarter(0, CAPACITY / 4, head);
    base = quarter(base, CAPACITY / 16, head);
    base = quarter(base, 1, head);
    return Math.min(base + oneIfBelow(base, head), size);
  }

  /** The start of the quarter that a head belongs to, among four of that length. */
  private int quarter(int from, int length, int head) {
    int last = from + length - 1;
    return from
        + length
            * (oneIfBelow(last, head)
                + oneIfBelow(last + length, head)
                + oneIfBelow(last + 2 * length, head));
  }

  /** An unused position counts as the last used one. */
  private int oneIfBelow(int at, int head) {
    return (int) (((long) heads[Math.min(at, size - 1)] - head) >>> 63);
  }

  private void refreshHeads() {
    if (size == 0) {
      common = 0;
      return;
    }
    common = Cell.common(cells[0], cells[size - 1]);
    int at = Cell.keyAt(cells[0]);
    prefixHigh = KeyOrder.word(cells[0], at, at + common);
    prefixLow = KeyOrder.word(cells[0], at + Long.BYTES, at + common);
    for (int i = 0; i < size; i++) {
      heads[i] = Cell.head(cells[i], common);
    }
  }
}
