package dev.memdi.table.layered;

import dev.memdi.table.BPlusTree;
import dev.memdi.table.OrderedCells;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys of elements from {@code from} on and before {@code to}. */
@SuppressWarnings("ArrayRecordComponent") // never compared, and a copy would cost time
record KeyRange(byte[] from, byte[] to) {
  /** Above all elements, since no part has this number. */
  private static final byte[] END = {-1, -1, -1, -1, -1, -1, -1, -1, -1};

  static KeyRange of(byte[] from, byte @Nullable [] to) {
    return new KeyRange(from, to == null ? END : to);
  }

  static boolean isBelow(byte[] key, byte[] other) {
    return Arrays.compareUnsigned(key, other) < 0;
  }

  boolean isEmpty() {
    return !isBelow(from, to);
  }

  boolean overlaps(KeyRange other) {
    return isBelow(from, other.to) && isBelow(other.from, to);
  }

  /** The smallest range that includes both. */
  KeyRange span(KeyRange other) {
    return new KeyRange(
        isBelow(from, other.from) ? from : other.from, isBelow(to, other.to) ? other.to : to);
  }

  /** Returns whether the visitor would continue. */
  @SuppressWarnings("ReferenceEquality") // an equal key of a client is an ordinary bound
  boolean scan(OrderedCells cells, boolean backward, BPlusTree.Visitor visitor) {
    boolean[] continues = {true};
    BPlusTree.Visitor noting = stored -> continues[0] = visitor.visit(stored);
    byte[] end = to == END ? null : to; // a key may be above END
    if (backward) {
      cells.scanBackward(from, end, noting);
    } else {
      cells.scan(from, end, noting);
    }
    return continues[0];
  }

  /**
   * Visits the pieces of this range between its holes. Returns whether the visitor would continue.
   *
   * @param holes finds the first hole in a range, in the direction of the visit
   */
  boolean around(
      boolean backward, Function<KeyRange, @Nullable KeyRange> holes, Predicate<KeyRange> visitor) {
    for (KeyRange rest = this; !rest.isEmpty(); ) {
      KeyRange hole = holes.apply(rest);
      if (hole == null || !hole.overlaps(rest)) {
        return visitor.test(rest);
      }
      KeyRange below = new KeyRange(rest.from, hole.from);
      KeyRange above = new KeyRange(hole.to, rest.to);
      KeyRange piece = backward ? above : below;
      if (!piece.isEmpty() && !visitor.test(piece)) {
        return false;
      }
      rest = backward ? below : above;
    }
    return true;
  }
}
