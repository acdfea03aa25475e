package dev.memdi.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** Parses a path by recursive descent. */
final class JsonPathParser {
  // A path in a filter can start again at the root, so each level may need a document's depth of
  // stack. A stack overflow would not happen on all replicas alike.
  private static final int MAX_FILTERS = 4;
  private static final int MAX_PARENTHESES = 32;

  /** Larger numbers mean the same, since no array is that long. */
  private static final long MAX_INDEX = Integer.MAX_VALUE;

  private final byte[] in;
  private final JsonPath.Filters allowed;
  private final boolean comparesAny;
  private final DocumentBudget budget;
  private int at;
  private int filters;
  private int parentheses;

  JsonPathParser(Bytes text, JsonPath.Filters allowed, DocumentBudget budget) {
    this.allowed = allowed;
    this.comparesAny = allowed != JsonPath.Filters.OF_SINGLE_VALUES;
    this.budget = budget;
    this.in = text.array();
  }

  List<JsonPath.Segment> parse() {
    if (in.length == 1 && (in[0] == '.' || in[0] == '$')) {
      return List.of();
    }
    List<JsonPath.Segment> segments = new ArrayList<>();
    if (!take('$') && peek() != '.' && peek() != '[') {
      segments.add(new JsonPath.Segment(false, List.of(shorthand())));
    }
    addSegments(segments);
    if (at < in.length) {
      throw error("expected '.' or '['");
    }
    return segments;
  }

  private void addSegments(List<JsonPath.Segment> segments) {
    while (take('.') || peek() == '[') {
      boolean descends = take('.');
      segments.add(new JsonPath.Segment(descends, take('[') ? union() : List.of(shorthand())));
    }
  }

  private PathSelector shorthand() {
    if (take('*')) {
      return PathSelector.WILDCARD;
    }
    int start = at;
    String ends = filters == 0 ? ".[]()*,'\"" : ".[]()*,'\"=!<>&|";
    boolean isAscii = true;
    while (peek() > ' ' && ends.indexOf(peek()) < 0) {
      isAscii &= in[at++] > 0;
    }
    if (at == start) {
      throw error("expected a name");
    }
    Bytes quoted = StringLiterals.quote(Bytes.copyOf(in, start, at));
    return new PathSelector.Name(isAscii ? quoted : compact(quoted, start));
  }

  private List<PathSelector> union() {
    List<PathSelector> selectors = new ArrayList<>(1);
    do {
      selectors.add(selector());
    } while (takeToken(","));
    expect("]");
    return selectors;
  }

  private PathSelector selector() {
    if (takeToken("*")) {
      return PathSelector.WILDCARD;
    } else if (peek() == '"' || peek() == '\'') {
      return new PathSelector.Name(string());
    } else if (take('?')) {
      if (++filters > MAX_FILTERS) {
        throw unsupported("filters are nested deeper than " + MAX_FILTERS + " levels");
      }
      PathFilter filter = disjunction();
      filters--;
      return new PathSelector.Matching(filter);
    }
    int start = at;
    long from = integer(0);
    if (!takeToken(":")) {
      if (at == start) {
        throw error("expected an index, a slice, a name in quotes, '*' or a filter");
      }
      return new PathSelector.Index(from);
    }
    long to = integer(MAX_INDEX);
    long step = takeToken(":") ? integer(1) : 1;
    if (step <= 0) {
      throw error("the step of a slice must be positive");
    }
    return new PathSelector.Slice(from, to, step);
  }

  private long integer(long otherwise) {
    boolean isNegative = takeToken("-");
    int start = at;
    long number = 0;
    while (peek() >= '0' && peek() <= '9') {
      number = Math.min(10 * number + in[at++] - '0', MAX_INDEX);
    }
    if (at == start && isNegative) {
      throw error("expected a digit");
    }
    return at == start ? otherwise : isNegative ? -number : number;
  }

  /** Turns a string in single or double quotes into a compact literal. */
  private Bytes string() {
    int start = at;
    char quote = (char) in[at++];
    ByteWriter literal = new ByteWriter();
    literal.putByte('"');
    while (!take(quote)) {
      boolean isEscape = take('\\');
      if (at == in.length) {
        throw error("expected a closing quote");
      } else if (isEscape && peek() != '\'') {
        literal.putByte('\\');
        literal.putByte(in[at++]);
      } else {
        StringLiterals.escape(in[at++], literal);
      }
    }
    literal.putByte('"');
    return compact(literal.toBytes(), start);
  }

  private PathFilter disjunction() {
    List<PathFilter> any = new ArrayList<>(1);
    do {
      List<PathFilter> all = new ArrayList<>(1);
      do {
        boolean negates = takeToken("!");
        PathFilter condition = takeToken("(") ? group() : comparison();
        all.add(negates ? (current, root) -> !condition.accepts(current, root) : condition);
      } while (takeToken("&&"));
      any.add(PathFilter.joining(all, true));
    } while (takeToken("||"));
    return any.size() == 1 ? any.getFirst() : PathFilter.joining(any, false);
  }

  private PathFilter group() {
    if (++parentheses > MAX_PARENTHESES) {
      throw unsupported("parentheses are nested deeper than " + MAX_PARENTHESES + " levels");
    }
    PathFilter inner = disjunction();
    expect(")");
    parentheses--;
    return inner;
  }

  private PathFilter comparison() {
    boolean isPath = peek() == '@' || peek() == '$';
    PathFilter.Operand left = operand(false);
    for (PathFilter.Operator operator : PathFilter.Operator.values()) {
      if (takeToken(operator.symbol)) {
        return comparesAny
            ? PathFilter.comparingAny(left, operator, operand(true))
            : PathFilter.comparing(left, operator, operand(true));
      }
    }
    if (takeToken("=~")) {
      return matching(left);
    } else if (!isPath) {
      throw error("expected a comparison");
    }
    return (current, root) -> !left.find(current, root).isEmpty();
  }

  private PathFilter matching(PathFilter.Operand left) {
    if (!comparesAny || allowed == JsonPath.Filters.WITHOUT_PATTERNS) {
      at -= 2;
      throw unsupported(
          comparesAny
              ? "regular expressions (=~) are not supported in indexes and searches"
              : "regular expressions (=~) need the upgrade of all nodes");
    }
    int start = at;
    if (isAt("\"") || isAt("'")) {
      PathPattern pattern =
          PathPattern.compile(JsonValue.of(string(), budget).string(), start, allowed, budget);
      return (current, root) -> left.find(current, root).stream().anyMatch(pattern::isIn);
    }
    PathFilter.Operand patterns = operand(true);
    Map<Bytes, PathPattern> compiled = new ConcurrentSkipListMap<>(); // within the budget
    return (current, root) -> {
      for (JsonValue text : patterns.find(current, root)) {
        if (text.kind() == JsonKind.STRING) {
          PathPattern pattern =
              compiled.computeIfAbsent(
                  text.string(), it -> PathPattern.compile(it, start, allowed, root.budget()));
          if (left.find(current, root).stream().anyMatch(pattern::isIn)) {
            return true;
          }
        }
      }
      return false;
    };
  }

  private boolean isAt(String token) {
    boolean follows = takeToken(token);
    at -= follows ? token.length() : 0;
    return follows;
  }

  /** A test of existence needs no more than the first values. */
  private PathFilter.Operand operand(boolean isCompared) {
    boolean isRelative = takeToken("@");
    if (isRelative || take('$')) {
      List<JsonPath.Segment> segments = new ArrayList<>(1);
      addSegments(segments);
      PathFilter.Operand path =
          comparesAny && (isCompared || Stream.of("=", "!=", "<", ">").anyMatch(this::isAt))
              ? (current, root) -> JsonPath.findAll(segments, current, root)
              : (current, root) -> JsonPath.findSome(segments, current, root, 2);
      return isRelative ? path : PathFilter.atRoot(path);
    }
    Bytes literal = peek() == '"' || peek() == '\'' ? string() : scalar();
    return (current, root) -> List.of(JsonValue.of(literal, root.budget()));
  }

  private Bytes scalar() {
    int start = at;
    while (peek() > ' ' && "[]{}(),=!<>&|".indexOf(peek()) < 0) {
      at++;
    }
    return compact(Bytes.copyOf(in, start, at), start);
  }

  private Bytes compact(Bytes literal, int start) {
    try {
      return JsonText.compact(literal);
    } catch (DocumentException invalid) {
      at = start;
      throw error(invalid.reason());
    }
  }

  private void expect(String token) {
    if (!takeToken(token)) {
      throw error("expected '" + token + "'");
    }
  }

  /** Skips white space, also if the token does not follow. */
  private boolean takeToken(String token) {
    while (JsonCompactor.isSpace(peek())) {
      at++;
    }
    for (int i = 0; i < token.length(); i++) {
      if (at + i == in.length || in[at + i] != token.charAt(i)) {
        return false;
      }
    }
    at += token.length();
    return true;
  }

  private boolean take(char expected) {
    if (peek() != expected) {
      return false;
    }
    at++;
    return true;
  }

  private int peek() {
    return at < in.length ? in[at] & 0xFF : -1;
  }

  private DocumentException unsupported(String reason) {
    return new DocumentException("path", at, reason, true);
  }

  private DocumentException error(String reason) {
    return new DocumentException("path", at, reason);
  }
}
