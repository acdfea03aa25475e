package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.util.List;

/** The checked value of one field in one document. JSON can give any number of elements. */
public sealed interface IndexedValue {
  /** The document lacks the field. */
  record Absent() implements IndexedValue {}

  /**
   * The tags as they are searched. The empty tag is among them only with {@code INDEXEMPTY}.
   *
   * @param sortKey the first string as a whole, in lower case where sorting ignores case
   */
  record Tags(List<Bytes> tags, Bytes sortKey) implements IndexedValue {}

  /** The original strings, for {@link TextTokenizer}, and a sort key as for tags. */
  record Texts(List<Bytes> texts, Bytes sortKey) implements IndexedValue {}

  /** Numbers, which may be infinite, but neither NaN nor -0. The first is the sort key. */
  record Numbers(List<Double> numbers) implements IndexedValue {}

  record Points(List<Point> points) implements IndexedValue {}

  /** A blob that has passed {@link VectorOptions#checked}. */
  record Vector(Bytes blob) implements IndexedValue {}

  record Point(double longitude, double latitude) {
    /** Whether Redis' geohash can represent the point. */
    public boolean isValid() {
      return Math.abs(longitude) <= 180 && Math.abs(latitude) <= 85.05112878;
    }
  }
}
