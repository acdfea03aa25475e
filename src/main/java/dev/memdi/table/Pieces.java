package dev.memdi.table;

import java.util.function.Consumer;

/** Entries that never change, divided into pieces of about the same weight. Thread-safe. */
public interface Pieces {
  /** 0 if there are no entries. */
  int count();

  /** Visits the entries of a piece, in order. A piece has the same entries each time. */
  void visit(int piece, Consumer<StoredValue> visitor);

  /** Frees what only the pieces before that one need. They must not be visited any more. */
  void dropBefore(int piece);

  /** An upper bound for the weight of each piece. */
  default long maxWeight() {
    return Long.MAX_VALUE;
  }

  /** Pieces that weigh at most {@code limit}, or consist of a single heavier entry. */
  static Pieces of(BPlusTree.View view, long limit) {
    return new TreePieces(view, limit);
  }
}
