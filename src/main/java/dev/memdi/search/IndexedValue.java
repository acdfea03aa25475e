package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

  /** At least one blob, as {@link VectorOptions#checked} returns it. */
  record Vectors(List<Bytes> blobs) implements IndexedValue {}

  /** Follows the values of the fields, if {@link DocumentDefaults#hasFields}. */
  record Traits(Language language, double score) implements IndexedValue {}

  record Point(double longitude, double latitude) {
    public static final double EARTH_RADIUS_METERS = 6372797.560856;

    /** Reads {@code longitude,latitude}; null if that is no valid point. */
    public static @Nullable Point parse(Bytes text) {
      for (int i = 0; i < text.length(); i++) {
        if (text.at(i) == ',' || text.at(i) == ' ') {
          double latitude = SearchNumbers.parse(TextTokenizer.trim(text, i + 1, text.length()));
          var point = new Point(SearchNumbers.parse(TextTokenizer.trim(text, 0, i)), latitude);
          return point.isValid() ? point : null;
        }
      }
      return null;
    }

    /** By the haversine formula. */
    public double metersTo(Point other) {
      double east = StrictMath.sin(Math.toRadians(other.longitude - longitude) / 2);
      double north = StrictMath.sin(Math.toRadians(other.latitude - latitude) / 2);
      double scale =
          StrictMath.cos(Math.toRadians(latitude)) * StrictMath.cos(Math.toRadians(other.latitude));
      double sine = Math.min(1, Math.sqrt(north * north + scale * east * east));
      return 2 * StrictMath.asin(sine) * EARTH_RADIUS_METERS;
    }

    /** Whether Redis' geohash can represent the point. */
    public boolean isValid() {
      return Math.abs(longitude) <= 180 && Math.abs(latitude) <= 85.05112878;
    }
  }
}
