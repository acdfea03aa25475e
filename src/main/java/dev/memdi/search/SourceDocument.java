package dev.memdi.search;

import dev.memdi.api.Bytes;
import dev.memdi.document.DocumentBudget;
import dev.memdi.document.JsonSource;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The content of a key: the fields of a hash, or else a JSON document. Both are read on demand. */
public record SourceDocument(
    Function<Bytes, @Nullable Bytes> fields, Function<DocumentBudget, JsonSource> json) {

  public static SourceDocument hash(Function<Bytes, @Nullable Bytes> fields) {
    return new SourceDocument(fields, budget -> JsonSource.of(Bytes.EMPTY, budget));
  }

  public static SourceDocument json(Bytes compact) {
    return inPieces(budget -> JsonSource.of(compact, budget));
  }

  public static SourceDocument inPieces(Function<DocumentBudget, JsonSource> json) {
    return new SourceDocument(_ -> null, json);
  }

  /** The whole compact text. */
  public Bytes text() {
    return json.apply(DocumentBudget.UNLIMITED).root().text();
  }
}
