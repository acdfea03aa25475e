package dev.memdi.document;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A parsed path: JSONPath if it starts with {@code $}, else Redis' legacy form. It is immutable.
 */
public final class JsonPath {
  /** The legacy path of the whole document. */
  public static final JsonPath ROOT = new JsonPath(Bytes.utf8("."), List.of());

  private static final int STEPS_PER_SELECTOR = 16;
  private static final int FEW_VALUES = 1024;

  /** What the filters of a path may do. */
  public enum Filters {
    /** As in memdi 0.4: no {@code =~}, and only operands with a single value are compared. */
    OF_SINGLE_VALUES,
    WITHOUT_PATTERNS,
    /** As in memdi 0.5, which refuses more patterns, and counts more work for others. */
    WITH_FEWER_PATTERNS,
    ALL
  }

  /** A union of selectors. After {@code ..} it applies to a value and all its descendants. */
  record Segment(boolean descends, List<PathSelector> selectors) {}

  private final Bytes text;
  private final List<Segment> segments;

  JsonPath(Bytes text, List<Segment> segments) {
    this.text = text;
    this.segments = segments;
  }

  /** Throws {@link DocumentException} if the path is invalid. */
  public static JsonPath parse(Bytes text) {
    return parse(text, Filters.ALL, DocumentBudget.UNLIMITED);
  }

  /** Like {@link #parse(Bytes)}, within a budget for its regular expressions. */
  public static JsonPath parse(Bytes text, Filters filters, DocumentBudget budget) {
    return new JsonPath(text, new JsonPathParser(text, filters, budget).parse());
  }

  /** Whether a path has a filter, if it is valid. Unlike parsing, this allocates nothing. */
  public static boolean hasFilter(Bytes text) {
    byte quote = 0;
    boolean isEscaped = false;
    boolean inBrackets = false;
    for (byte letter : text.array()) {
      if (quote != 0) {
        quote = letter == quote && !isEscaped ? 0 : quote;
        isEscaped = letter == '\\' && !isEscaped;
      } else if (letter == '"' || letter == '\'') {
        quote = letter;
      } else if (letter == '[' || letter == ']') {
        inBrackets = letter == '[';
      } else if (letter == '?' && inBrackets) {
        return true;
      }
    }
    return false;
  }

  public Bytes text() {
    return text;
  }

  /** Whether commands reply with one match in place of all. */
  public boolean isLegacy() {
    return text.at(0) != '$';
  }

  public boolean isRoot() {
    return segments.isEmpty();
  }

  /** Whether it has only single names and indexes, so that it matches at most one value. */
  public boolean isSingular() {
    for (Segment segment : segments) {
      PathSelector first = segment.selectors.getFirst();
      if (segment.descends
          || segment.selectors.size() > 1
          || !(first instanceof PathSelector.Name || first instanceof PathSelector.Index)) {
        return false;
      }
    }
    return true;
  }

  /** The quoted name at the end of a singular path below the root; null for an index. */
  public @Nullable Bytes lastName() {
    return segments.getLast().selectors.getFirst() instanceof PathSelector.Name(Bytes quoted)
        ? quoted
        : null;
  }

  /** The first match without the last segment; null if there is none. */
  public @Nullable JsonValue findParent(JsonValue root) {
    return new JsonPath(text, segments.subList(0, segments.size() - 1)).findFirst(root);
  }

  public @Nullable JsonValue findFirst(JsonValue root) {
    List<JsonValue> found = findSome(segments, root, root, 1);
    return found.isEmpty() ? null : found.getFirst();
  }

  /** All matches, in the order of RFC 9535, within the budget of the root. */
  public List<JsonValue> find(JsonValue root) {
    return find(segments, root, root, 0);
  }

  /** All values of an operand. Most have one, whose memory is free again at once. */
  static List<JsonValue> findAll(List<Segment> segments, JsonValue from, JsonValue root) {
    return find(segments, from, root, FEW_VALUES);
  }

  private static List<JsonValue> find(
      List<Segment> segments, JsonValue from, JsonValue root, int uncounted) {
    List<JsonValue> found = new ArrayList<>(1);
    Predicate<JsonValue> keep =
        match -> {
          root.budget().hold(found.size() < uncounted ? 0 : DocumentBudget.ITEM_BYTES);
          return found.add(match);
        };
    visit(segments, 0, from, root, keep);
    return found;
  }

  static List<JsonValue> findSome(List<Segment> segments, JsonValue from, JsonValue root, int max) {
    List<JsonValue> found = new ArrayList<>(max);
    visit(segments, 0, from, root, match -> found.add(match) && found.size() < max);
    return found;
  }

  /** Each recursion enters a child, so the document's depth bounds the stack. */
  private static boolean visit(
      List<Segment> segments,
      int index,
      JsonValue value,
      JsonValue root,
      Predicate<JsonValue> visitor) {
    if (index == segments.size()) {
      return visitor.test(value);
    } else if (!value.isContainer()) {
      return true;
    }
    Segment segment = segments.get(index);
    Predicate<JsonValue> rest = child -> visit(segments, index + 1, child, root, visitor);
    for (PathSelector selector : segment.selectors) {
      root.budget().work(STEPS_PER_SELECTOR);
      if (!selector.select(value, root, rest)) {
        return false;
      }
    }
    JsonValue child = segment.descends ? value.first() : null;
    while (child != null && visit(segments, index, child, root, visitor)) {
      child = child.next();
    }
    return child == null;
  }
}
