package dev.memdi.document;

import dev.memdi.api.Bytes;

/**
 * A valid JSON text in compact form. That form has no white space, and only the escapes that JSON
 * requires, so equal strings have equal bytes. Numbers keep their text, and members their order. A
 * repeated member has its first place and its last value.
 */
public final class ParsedJson {
  private final Bytes source;
  private final DocumentBudget budget;
  private final Bytes compact;
  private final int levels;

  private ParsedJson(Bytes source, DocumentBudget budget) {
    JsonCompactor compactor = new JsonCompactor(source, budget);
    this.source = source;
    this.budget = budget;
    this.compact = compactor.compact(0);
    this.levels = compactor.deepest();
  }

  /** Throws {@link DocumentException} if the text is invalid. */
  public static ParsedJson of(Bytes text, DocumentBudget budget) {
    return new ParsedJson(text, budget);
  }

  /** The text for a place inside {@code depth} containers. Throws if it would nest too deeply. */
  public Bytes textAt(int depth) {
    return depth + levels <= JsonText.MAX_DEPTH
        ? compact
        : new JsonCompactor(source, budget).compact(depth); // fails with the position
  }

  public JsonValue value() {
    return JsonValue.of(compact, budget);
  }
}
