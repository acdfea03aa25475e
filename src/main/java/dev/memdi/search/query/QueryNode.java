package dev.memdi.search.query;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexField;
import dev.memdi.search.IndexedValue;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A condition on documents. Parameters are replaced, stop words are removed, and words and tags
 * have the case of the index. Each field is indexed and has the type that its node needs.
 */
public sealed interface QueryNode {
  /** How a word or tag is compared with the text. */
  enum Match {
    WHOLE,
    PREFIX,
    SUFFIX,
    INFIX,
    /** The text has the wildcards {@code *} and {@code ?}, which a backslash escapes. */
    PATTERN,
    ONE_EDIT,
    TWO_EDITS,
    THREE_EDITS
  }

  record All() implements QueryNode {}

  record None() implements QueryNode {}

  record And(List<QueryNode> children) implements QueryNode {}

  /** An intersection whose words must be near each other. */
  record Near(And all, Proximity proximity) implements QueryNode {}

  record Keys(Set<Bytes> keys) implements QueryNode {}

  record Or(List<QueryNode> children) implements QueryNode {}

  record Not(QueryNode child) implements QueryNode {}

  /** Matches all documents, and adds the child's score to those that match the child. */
  record Maybe(QueryNode child) implements QueryNode {}

  /** Multiplies the child's score. */
  record Weighted(QueryNode child, double weight) implements QueryNode {}

  /** A word in any of the text fields. The empty word matches an empty text. */
  record Word(List<IndexField> fields, Bytes text, Match match) implements QueryNode {}

  /** One or more adjacent words, which are not stemmed. */
  record Phrase(List<IndexField> fields, List<Bytes> words) implements QueryNode {
    /** Its words, in any order and at any distance. */
    public And anywhere() {
      return new And(
          words.stream().<QueryNode>map(it -> new Word(fields, it, Match.WHOLE)).toList());
    }
  }

  record Tag(IndexField field, Bytes text, Match match) implements QueryNode {}

  /** Includes both bounds, and {@code min <= max}. No bound is -0. */
  record Range(IndexField field, double min, double max) implements QueryNode {}

  record Circle(IndexField field, IndexedValue.Point center, double meters) implements QueryNode {}

  record Missing(IndexField field) implements QueryNode {}

  /** The vectors at a distance of at most {@code radius}. */
  record VectorRange(IndexField field, Bytes blob, double radius, @Nullable Bytes distanceName)
      implements QueryNode {}
}
