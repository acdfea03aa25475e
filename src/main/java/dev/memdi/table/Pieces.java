package dev.memdi.table;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Entries that never change, divided into pieces of about the same weight. Thread-safe. */
public interface Pieces {
  /** 0 if there are no entries. */
  int count();

  /** Visits the entries of a piece, in order. A piece has the same entries each time. */
  void visit(int piece, Consumer<StoredValue> visitor);

  /** An upper bound for the weight of each piece. */
  default long maxWeight() {
    return Long.MAX_VALUE;
  }

  /** Pieces that weigh at most {@code limit}, or consist of a single heavier entry. */
  static Pieces of(BPlusTree.View view, long limit) {
    List<Long> starts = new ArrayList<>();
    for (long at = 0; at < view.count(); at = view.endOfPiece(at, limit)) {
      starts.add(at);
    }
    return new Pieces() {
      @Override
      public int count() {
        return starts.size();
      }

      @Override
      public long maxWeight() {
        long max = limit;
        long end = view.count();
        for (long start : starts.reversed()) {
          if (end - start == 1) {
            max = Math.max(max, view.weightOf(end) - view.weightOf(start));
          }
          end = start;
        }
        return max;
      }

      @Override
      public void visit(int piece, Consumer<StoredValue> visitor) {
        long end = piece + 1 < starts.size() ? starts.get(piece + 1) : view.count();
        long[] left = {end - starts.get(piece)};
        view.scan(
            starts.get(piece),
            stored -> {
              visitor.accept(stored);
              return --left[0] > 0;
            });
      }
    };
  }
}
