package dev.memdi.table;

import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link BPlusTree}, with keys in order. A {@code path} has the children that lead to
 * the key, as far as a {@link Cursor} knows them.
 */
abstract sealed class TreeNode permits CellNode, PackedLeaf {
  /** The tree that may change this node; for all others it is immutable. */
  final Object owner;

  /** The number of keys in this node. */
  int size;

  TreeNode(Object owner) {
    this.owner = owner;
  }

  abstract @Nullable StoredValue get(byte[] key);

  /** The last entry that is below the key, or else the first one that is not. */
  abstract @Nullable StoredValue nearest(long path, byte[] key, boolean below);

  /** Returns the previous value. Only for the owner, and not for a full node. */
  abstract @Nullable StoredValue put(long path, byte[] key, byte[] cell);

  /**
   * Adds a key above all others. Only for the owner, and not for a full node.
   *
   * @param previous the last cell so far; null if it is not known
   */
  abstract void putLast(byte[] cell, byte @Nullable [] previous);

  /** Returns the previous value. Only for the owner. */
  abstract @Nullable StoredValue remove(long path, byte[] key);

  /** Removes the keys from {@code from} on and before {@code to}. Only for the owner. */
  abstract void removeRange(byte[] from, byte[] to);

  /** Visits keys in order until the visitor stops; returns false if it did. */
  abstract boolean scan(BPlusTree.Visitor visitor);

  /** Like {@link #scan(BPlusTree.Visitor)}, starting at {@code from}. */
  abstract boolean scan(byte[] from, BPlusTree.Visitor visitor);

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

  /** The number of keys from {@code from} on and before {@code to}, if that is given. */
  long countBetween(byte[] from, byte @Nullable [] to) {
    return (to == null ? count() : rank(to)) - rank(from);
  }

  /** The weight of all entries in this subtree. */
  abstract long weight();

  /** How many of the first entries weigh at most {@code limit} together. */
  abstract long countWithin(long limit);

  /** The weight of the first {@code rank} entries. */
  abstract long weightOf(long rank);

  /** The weight of the entries from {@code from} on and before {@code to}, if that is given. */
  long weightBetween(byte[] from, byte @Nullable [] to) {
    return (to == null ? weight() : weightOf(rank(to))) - weightOf(rank(from));
  }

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

  abstract boolean isFull();

  /** Whether the node should be merged with a neighbour. */
  abstract boolean isSparse();

  /** Where to split this full node before {@code key} is put. */
  abstract int splitPoint(byte[] key);

  /** The cell by which the parent tells the two halves of a split apart. */
  abstract byte[] separator(int at);

  /** Whether this node has space for all keys of its right neighbour. */
  abstract boolean fits(TreeNode right);

  /** Adds all keys of the right neighbour. Only for the owner. */
  abstract void append(byte[] separator, TreeNode right);
}
