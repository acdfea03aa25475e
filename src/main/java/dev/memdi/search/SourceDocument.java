package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The content of a key: the fields of a hash, or else a compact JSON text. */
public record SourceDocument(Function<Bytes, @Nullable Bytes> fields, Bytes text) {
  public static SourceDocument hash(Function<Bytes, @Nullable Bytes> fields) {
    return new SourceDocument(fields, Bytes.EMPTY);
  }

  public static SourceDocument json(Bytes compact) {
    return new SourceDocument(_ -> null, compact);
  }
}
