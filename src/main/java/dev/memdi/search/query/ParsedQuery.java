package dev.memdi.search.query;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import dev.memdi.search.Language;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A whole query.
 *
 * @param namedRanges the vector ranges within the filter that yield their distance
 */
public record ParsedQuery(
    QueryNode filter,
    @Nullable Knn knn,
    List<QueryNode.VectorRange> namedRanges,
    Language language) {

  /**
   * The {@code count} nearest of the documents that match the filter. The count may be 0, and
   * {@code efRuntime} is 0 unless the query sets it.
   */
  public record Knn(IndexField field, Bytes blob, int count, int efRuntime, Bytes distanceName) {}

  /** Throws {@link dev.memdi.search.SearchException} if the query is invalid or too large. */
  public static ParsedQuery parse(
      IndexDefinition definition,
      Bytes text,
      Map<Bytes, Bytes> parameters,
      int dialect,
      QueryModifiers modifiers) {
    return new QueryParser(definition, new QueryScanner(text, parameters), dialect, modifiers)
        .parse();
  }

  /** A name as a query must have it: with a backslash before each byte that could end it. */
  public static Bytes escape(Bytes name) {
    ByteWriter out = new ByteWriter();
    for (byte letter : name.array()) {
      if (letter >= 0 && !Character.isLetterOrDigit(letter)) {
        out.putByte('\\');
      }
      out.putByte(letter);
    }
    return out.toBytes();
  }
}
