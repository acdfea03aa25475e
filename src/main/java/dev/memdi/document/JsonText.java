package dev.memdi.document;

import dev.memdi.api.Bytes;

/** Checks and indents whole JSON texts in UTF-8, without a budget. */
public final class JsonText {
  /** The maximum number of objects and arrays that are open at once. */
  public static final int MAX_DEPTH = 128;

  private static final JsonFormat INDENTED =
      new JsonFormat(Bytes.utf8("  "), Bytes.utf8("\n"), Bytes.utf8(" "));

  private JsonText() {}

  /** The {@linkplain ParsedJson compact form} of any text. Throws {@link DocumentException}. */
  public static Bytes compact(Bytes text) {
    return ParsedJson.of(text, DocumentBudget.UNLIMITED).textAt(0);
  }

  /** Indents a compact text by two spaces for each level. */
  public static Bytes indent(Bytes compact) {
    return INDENTED.apply(compact, DocumentBudget.UNLIMITED);
  }
}
