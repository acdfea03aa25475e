package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.rdb.Piece;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Turns the stored elements of one collection into the pieces of the RDB format. */
public interface PieceConverter {
  /** How many elements {@link #read} converts at once. */
  int ELEMENTS_AT_ONCE = 512;

  /** Takes the next elements of a shard's copy, and returns the pieces that are complete. */
  List<Piece> add(int part, List<Element> elements);

  /** The pieces that had to wait for the last element. */
  default List<Piece> end() {
    return List.of();
  }

  /** Visits all pieces, for {@code DUMP}. Its reads count as work, so they must not change. */
  default void read(Keys keys, Key key, CollectionView collection, Consumer<Piece> visitor) {
    List<Element> some = new ArrayList<>();
    Predicate<Element> collect =
        element -> {
          if (some.size() == ELEMENTS_AT_ONCE) {
            add(0, some).forEach(visitor);
            some.clear();
          }
          return some.add(element);
        };
    collection.part(0).scan(null, null, false, collect);
    add(0, some).forEach(visitor);
  }

  /** Fills an empty collection from a {@link Piece.ModuleValue}. Throws if that is invalid. */
  default void restore(Keys keys, Key key, CollectionView collection, Bytes bytes) {
    throw new UnsupportedOperationException("this type is not of a module");
  }
}
