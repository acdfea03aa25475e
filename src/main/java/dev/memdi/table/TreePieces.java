package dev.memdi.table;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The pieces of a tree in the heap. */
final class TreePieces implements Pieces {
  /** The entries from a piece on. */
  private record Rest(int piece, BPlusTree.View entries) {}

  private final List<Long> starts = new ArrayList<>(); // ranks, and at last the end
  private final long maxWeight;
  private volatile Rest rest;

  TreePieces(BPlusTree.View view, long limit) {
    long max = limit;
    starts.add(0L);
    for (long at = 0; at < view.count(); at = starts.getLast()) {
      starts.add(view.endOfPiece(at, limit));
      if (starts.getLast() == at + 1) {
        max = Math.max(max, view.weightOf(at + 1) - view.weightOf(at));
      }
    }
    this.maxWeight = max;
    this.rest = new Rest(0, view);
  }

  @Override
  public int count() {
    return starts.size() - 1;
  }

  @Override
  public long maxWeight() {
    return maxWeight;
  }

  @Override
  public void visit(int piece, Consumer<StoredValue> visitor) {
    Rest kept = rest;
    if (piece < kept.piece) {
      throw new IllegalStateException("piece " + piece + " was dropped");
    }
    long[] left = {starts.get(piece + 1) - starts.get(piece)};
    kept.entries.scan(
        starts.get(piece) - starts.get(kept.piece),
        stored -> {
          visitor.accept(stored);
          return --left[0] > 0;
        });
  }

  @Override
  public synchronized void dropBefore(int piece) {
    if (piece > rest.piece) {
      rest = new Rest(piece, rest.entries.from(starts.get(piece) - starts.get(rest.piece)));
    }
  }
}
