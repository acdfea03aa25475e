package dev.memdi.command;

import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.rdb.Piece;
import java.util.ArrayList;
import java.util.List;

/** Turns the stored elements of one collection into the pieces of the RDB format. */
public interface PieceConverter {
  /** Takes the next elements of a shard's copy, and returns the pieces that are complete. */
  List<Piece> add(int part, List<Element> elements);

  /** The pieces that had to wait for the last element. */
  default List<Piece> end() {
    return List.of();
  }

  /** All pieces, for {@code DUMP}. Its reads count as work, so replay needs them in this order. */
  default List<Piece> read(Keys keys, Key key, CollectionView collection) {
    List<Element> all = new ArrayList<>();
    collection.part(0).scan(null, null, false, all::add);
    return add(0, all);
  }
}
