package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A field of an index's schema.
 *
 * @param position the place in the schema, from 0
 * @param identifier the field of a hash, or a JSON path
 * @param name the name in queries
 * @param separator the byte between tags; empty if a string is one tag
 */
public record IndexField(
    int position,
    Bytes identifier,
    Bytes name,
    Type type,
    Set<Flag> flags,
    double weight,
    Bytes separator,
    @Nullable VectorOptions vectorOptions) {

  public enum Type {
    TAG,
    TEXT,
    NUMERIC,
    GEO,
    VECTOR
  }

  /** The options without a value, in the order of {@code FT.INFO}. */
  public enum Flag {
    CASESENSITIVE,
    SORTABLE,
    UNF,
    NOSTEM,
    NOINDEX,
    WITHSUFFIXTRIE,
    INDEXEMPTY,
    INDEXMISSING
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  /** The options of a field of the type {@code VECTOR}. */
  public VectorOptions vector() {
    return Objects.requireNonNull(vectorOptions);
  }

  /** A tag as it is indexed and searched. */
  public Bytes tag(Bytes text) {
    return has(Flag.CASESENSITIVE) ? text : TextTokenizer.lowerCase(text);
  }
}
