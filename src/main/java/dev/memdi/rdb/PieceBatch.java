package dev.memdi.rdb;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Gathers elements into pieces of a bounded size. */
final class PieceBatch<E> {
  static final int MAX_BYTES = 256 << 10;
  private static final int MAX_ELEMENTS = 512;

  private final RdbListener listener;
  private final Function<List<E>, Piece> piece;
  private List<E> elements = new ArrayList<>();
  private long bytes;

  PieceBatch(RdbListener listener, Function<List<E>, Piece> piece) {
    this.listener = listener;
    this.piece = piece;
  }

  void add(E element, long size) throws IOException {
    if (elements.size() == MAX_ELEMENTS || bytes + size > MAX_BYTES) {
      flush();
    }
    elements.add(element);
    bytes += size;
  }

  void flush() throws IOException {
    if (!elements.isEmpty()) {
      listener.piece(piece.apply(elements));
      elements = new ArrayList<>();
      bytes = 0;
    }
  }
}
