package dev.memdi.document;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A value within a compact text. It reads only what it is asked for, and is not thread-safe. */
public final class JsonValue {

  private final JsonSource source;
  private final int entryStart;
  private final int start;
  private final int depth;
  private int end; // 0 until it is known
  private int size = -1;
  private @Nullable JsonKind kind;
  private @Nullable Map<PathFilter.Operand, List<JsonValue>> operands;

  JsonValue(JsonSource source, int entryStart, int start, int depth) {
    if (depth > JsonText.MAX_DEPTH) { // a restore stores unchecked text, and callers recurse
      throw new IllegalStateException("the JSON document is nested too deeply");
    }
    this.source = source;
    this.entryStart = entryStart;
    this.start = start;
    this.depth = depth;
    this.end = depth == 0 ? source.length() : 0;
  }

  /** The root of a text, which must be {@linkplain ParsedJson compact}. */
  public static JsonValue of(Bytes compact, DocumentBudget budget) {
    return JsonSource.of(compact, budget).root();
  }

  public JsonKind kind() {
    if (kind == null) {
      kind =
          switch (source.at(start)) {
            case '{' -> JsonKind.OBJECT;
            case '[' -> JsonKind.ARRAY;
            case '"' -> JsonKind.STRING;
            case 't', 'f' -> JsonKind.BOOLEAN;
            case 'n' -> JsonKind.NULL;
            default -> JsonNumbers.isLong(read()) ? JsonKind.INTEGER : JsonKind.NUMBER;
          };
    }
    return kind;
  }

  public boolean isObject() {
    return source.at(start) == '{';
  }

  public boolean isArray() {
    return source.at(start) == '[';
  }

  public boolean isContainer() {
    return CommaSearch.opens(source.at(start));
  }

  public boolean isTrue() {
    return source.at(start) == 't';
  }

  public boolean hasChildren() {
    return isContainer() && !CommaSearch.closes(source.at(start + 1));
  }

  /** The number of containers around this value. */
  public int depth() {
    return depth;
  }

  /** The offset in the text, which identifies the value. */
  public int start() {
    return start;
  }

  /** The offset of a member's name, and else that of the value. */
  int entryStart() {
    return entryStart;
  }

  int end() {
    if (end == 0) {
      end = search(start, depth, 1, null).position() - 1;
    }
    return end;
  }

  int length() {
    return end() - start;
  }

  boolean isMember() {
    return entryStart != start;
  }

  boolean isFirst() {
    return source.at(entryStart - 1) != ',';
  }

  boolean isLast() {
    return source.at(end()) != ',';
  }

  DocumentBudget budget() {
    return source.budget;
  }

  /** The results of the filter operands that start at this value as {@code $}. */
  Map<PathFilter.Operand, List<JsonValue>> operands() {
    if (operands == null) {
      operands = new LinkedHashMap<>();
    }
    return operands;
  }

  /** The compact text. */
  public Bytes text() {
    budget().hold(length());
    return read();
  }

  private Bytes read() {
    return source.read(start, end());
  }

  void copyTo(byte[] out, int offset) {
    source.copy(start, end(), out, offset);
  }

  /** The content of a string, in UTF-8. */
  public Bytes string() {
    source.holdBriefly(2L * length());
    return StringLiterals.decode(read());
  }

  /** The length of {@link #string}, without reading all of a long one. */
  public int stringLength() {
    return length() - 2 - source.escapeBytes(start, end() - 1);
  }

  public double number() {
    return JsonNumbers.parse(read(), budget());
  }

  /** The value of a {@link JsonKind#INTEGER}. */
  public long integer() {
    return Long.parseLong(read().utf8());
  }

  /** The decoded name of a member. */
  public Bytes name() {
    return StringLiterals.decode(quotedName());
  }

  Bytes quotedName() {
    return source.read(entryStart, start - 1);
  }

  /** The number of members or elements. */
  public int size() {
    if (size < 0 && hasChildren()) {
      CommaSearch all = search(start + 1, depth + 1, Integer.MAX_VALUE, null);
      end = all.position();
      size = Integer.MAX_VALUE - all.commasLeft() + 1;
    }
    return Math.max(size, 0);
  }

  /** The first member or element; null if there is none. */
  public @Nullable JsonValue first() {
    return hasChildren() ? entry(start + 1, depth + 1, isObject()) : null;
  }

  /** The next child of the same container; null after the last one. */
  public @Nullable JsonValue next() {
    return isLast() ? null : entry(end() + 1, depth, isMember());
  }

  /** The child that is so many places behind this one; null if there is none. */
  @Nullable JsonValue sibling(long distance) {
    if (distance <= 1) {
      return distance == 0 ? this : next();
    }
    CommaSearch search = search(start, depth, (int) Math.min(distance, Integer.MAX_VALUE), null);
    return search.commasLeft() > 0 ? null : entry(search.position(), depth, isMember());
  }

  /** An element of an array, from the end if the index is negative; null if there is none. */
  public @Nullable JsonValue element(long index) {
    JsonValue first = isArray() ? first() : null;
    if (first == null) {
      return null;
    }
    long distance = index < 0 ? index + size() : index;
    return distance < 0 ? null : first.sibling(distance);
  }

  /** The member with that compact literal as its name; null if there is none. */
  @Nullable JsonValue member(Bytes quoted) {
    if (!isObject()) {
      return null;
    }
    int at = start + 1;
    while (!source.hasLiteral(at, quoted)) {
      CommaSearch search = search(at, depth + 1, 1, quoted);
      at = search.position();
      if (search.commasLeft() > 0) {
        end = at;
        return null;
      }
    }
    return new JsonValue(source, at, at + quoted.length() + 1, depth + 1);
  }

  /** The members or elements in their order. */
  public List<JsonValue> children() {
    List<JsonValue> children = new ArrayList<>();
    for (JsonValue child = first(); child != null; child = child.next()) {
      budget().hold(DocumentBudget.ITEM_BYTES);
      children.add(child);
    }
    return children;
  }

  /** The members of an object by their quoted names. */
  Map<Bytes, JsonValue> members() {
    Map<Bytes, JsonValue> members = new LinkedHashMap<>();
    for (JsonValue child = first(); child != null; child = child.next()) {
      budget().hold(2L * DocumentBudget.ITEM_BYTES + child.start - child.entryStart);
      members.put(child.quotedName(), child);
    }
    return members;
  }

  /**
   * Compares by content, regardless of the order of members.
   *
   * @param byKind whether 3 differs from 3.0
   */
  public boolean isEqualTo(JsonValue other, boolean byKind) {
    if (kind().isNumeric() && other.kind().isNumeric()) {
      return (!byKind || kind() == other.kind()) && JsonNumbers.compare(this, other) == 0;
    } else if (kind() != other.kind() || size() != other.size()) {
      return false;
    } else if (!isContainer()) {
      return length() == other.length() && read().equals(other.read());
    }
    JsonValue opposite = other.first();
    for (JsonValue child = first(); child != null && opposite != null; child = child.next()) {
      boolean hasMoved = child.isMember() && !child.quotedName().equals(opposite.quotedName());
      JsonValue match = hasMoved ? other.member(child.quotedName()) : opposite;
      if (match == null || !child.isEqualTo(match, byKind)) {
        return false;
      }
      opposite = opposite.next();
    }
    return true;
  }

  private JsonValue entry(int at, int level, boolean hasName) {
    return new JsonValue(source, at, hasName ? source.endOfString(at) + 1 : at, level);
  }

  private CommaSearch search(int from, int level, int commas, @Nullable Bytes name) {
    CommaSearch search = new CommaSearch(from, level, commas, name);
    source.run(search);
    return search;
  }
}
