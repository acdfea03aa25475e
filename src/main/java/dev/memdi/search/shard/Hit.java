package dev.memdi.search.shard;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A document that matches a query.
 *
 * @param distance from the vector of a KNN query; otherwise 0
 * @param sortKey the value of the sort field, compared as unsigned bytes; null if there is none
 * @param fields names and values in turn. The index fills in the yielded distances, and the loading
 *     of the document replaces them by the requested content.
 */
public record Hit(
    Key key, double score, double distance, @Nullable Bytes sortKey, List<Bytes> fields) {

  public Hit with(List<Bytes> content) {
    return new Hit(key, score, distance, sortKey, content);
  }

  /** Encodes a number so that the order of bytes is the order of numbers. */
  public static Bytes sortKeyOf(double number) {
    long bits = Double.doubleToLongBits(number + 0.0); // the sum turns -0 into 0
    return Bytes.wrap(
        ByteBuffer.allocate(Long.BYTES).putLong(bits ^ ((bits >> 63) | Long.MIN_VALUE)).array());
  }

  /** An estimate of its memory, which is at least its encoded size. */
  public long bytes() {
    long bytes = 128L + key.bytes().length() + (sortKey == null ? 0 : sortKey.length());
    for (Bytes field : fields) {
      bytes += 40L + field.length();
    }
    return bytes;
  }
}
