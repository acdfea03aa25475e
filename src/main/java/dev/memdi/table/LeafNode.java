package dev.memdi.table;

import org.jspecify.annotations.Nullable;

/** A leaf, whose cells are the values of the table. */
final class LeafNode extends CellNode {
  private long weight;

  LeafNode(Object owner) {
    super(owner);
  }

  private LeafNode(Object owner, LeafNode original) {
    super(owner, original);
    this.weight = original.weight;
  }

  @Override
  LeafNode copyFor(Object newOwner) {
    return new LeafNode(newOwner, this);
  }

  @Override
  long count() {
    return size;
  }

  @Override
  long weight() {
    return weight;
  }

  @Override
  @Nullable StoredValue get(byte[] key) {
    int at = find(key);
    return at < 0 ? null : StoredValue.at(cells[at]);
  }

  @Override
  @Nullable StoredValue nearest(long path, byte[] key, boolean below) {
    int at = below(key) - (below ? 1 : 0);
    return at >= 0 && at < size ? StoredValue.at(cells[at]) : null;
  }

  @Override
  @Nullable StoredValue put(long path, byte[] key, byte[] cell) {
    int at = find(key);
    weight += BPlusTree.weight(cell);
    if (at >= 0) {
      byte[] before = cells[at];
      replaceCell(at, cell);
      weight -= BPlusTree.weight(before);
      return StoredValue.at(before);
    }
    insertCell(below(key), cell);
    return null;
  }

  @Override
  void putLast(byte[] cell, byte @Nullable [] previous) {
    weight += BPlusTree.weight(cell);
    insertCell(size, cell);
  }

  @Override
  @Nullable StoredValue remove(long path, byte[] key) {
    int at = find(key);
    if (at < 0) {
      return null;
    }
    byte[] before = cells[at];
    weight -= BPlusTree.weight(before);
    removeCells(at, at + 1);
    return StoredValue.at(before);
  }

  @Override
  void removeRange(byte[] from, byte[] to) {
    int first = below(from);
    int end = below(to);
    for (int i = first; i < end; i++) {
      weight -= BPlusTree.weight(cells[i]);
    }
    removeCells(first, end);
  }

  @Override
  boolean scan(BPlusTree.Visitor visitor) {
    return scanFrom(0, visitor);
  }

  @Override
  boolean scan(byte[] from, BPlusTree.Visitor visitor) {
    return scanFrom(below(from), visitor);
  }

  @Override
  boolean scan(long rank, BPlusTree.Visitor visitor) {
    return scanFrom((int) Math.min(rank, size), visitor);
  }

  @Override
  boolean scanBackward(byte @Nullable [] to, BPlusTree.Visitor visitor) {
    for (int i = (to == null ? size : below(to)) - 1; i >= 0; i--) {
      if (!visitor.visit(StoredValue.at(cells[i]))) {
        return false;
      }
    }
    return true;
  }

  private boolean scanFrom(int from, BPlusTree.Visitor visitor) {
    for (int i = from; i < size; i++) {
      if (!visitor.visit(StoredValue.at(cells[i]))) {
        return false;
      }
    }
    return true;
  }

  @Override
  long rank(byte[] key) {
    return below(key);
  }

  @Override
  long countWithin(long limit) {
    long rest = limit;
    int at = 0;
    while (at < size) {
      rest -= BPlusTree.weight(cells[at]);
      if (rest < 0) {
        break;
      }
      at++;
    }
    return at;
  }

  @Override
  long weightOf(long rank) {
    long sum = 0;
    for (int i = 0; i < Math.min(rank, size); i++) {
      sum += BPlusTree.weight(cells[i]);
    }
    return sum;
  }

  @Override
  LeafNode split(int at) {
    LeafNode right = new LeafNode(owner);
    right.append(this, at, size - at);
    weight -= right.weight;
    truncateCells(at);
    return right;
  }

  @Override
  boolean fits(TreeNode right) {
    return size + right.size <= CAPACITY;
  }

  @Override
  void append(byte[] separator, TreeNode right) {
    append((LeafNode) right, 0, right.size);
  }

  private void append(LeafNode other, int from, int count) {
    for (int i = from; i < from + count; i++) {
      weight += BPlusTree.weight(other.cells[i]);
    }
    appendCells(other, from, count);
  }
}
