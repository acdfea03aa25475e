package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.util.Optional;

/**
 * The language and the score of an index's documents. A document may have its own in a field of a
 * hash, or at a JSON path.
 *
 * @param score the factor of a document's score
 */
public record DocumentDefaults(
    Language language, Optional<Bytes> languageField, double score, Optional<Bytes> scoreField) {
  /** Whether documents may differ from the defaults. */
  public boolean hasFields() {
    return languageField.isPresent() || scoreField.isPresent();
  }
}
