package dev.memdi.search.query;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import dev.memdi.search.IndexField.Flag;
import dev.memdi.search.IndexedValue;
import dev.memdi.search.Language;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.SearchException;
import dev.memdi.search.TextTokenizer;
import dev.memdi.search.query.QueryNode.Match;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses a query by recursive descent.
 *
 * <p>In dialect 2, {@code a b|c d} is a union of intersections. In dialect 1, a run of plain words
 * binds first, then the union, and then any other intersection.
 *
 * <p>A null node stands for a clause of only stop words, which its parent leaves out. A {@code
 * scope} has the text fields in which words are searched.
 */
final class QueryParser {
  static final int MAX_DEPTH = 128;
  static final int MAX_CLAUSES = 16_384;

  /** Other punctuation only separates words. */
  private static final String OPERATORS = "()[]{}|-~*@$%:;\"";

  private static final QueryNode NONE = new QueryNode.None();
  private static final List<Match> EDITS =
      List.of(Match.ONE_EDIT, Match.TWO_EDITS, Match.THREE_EDITS);

  private final IndexDefinition definition;
  private final QueryScanner in;
  private final boolean isDialect1;
  private final QueryModifiers modifiers;
  private final Language language;
  private final Set<Bytes> onlyFields;
  private final List<QueryNode.VectorRange> namedRanges = new ArrayList<>();
  private int depth;
  private int clauses;

  private record FieldName(Bytes text, int offset) {
    SearchException error(String reason) {
      return new SearchException(
          reason + " at offset " + offset + " near " + SearchException.show(text));
    }
  }

  QueryParser(IndexDefinition definition, QueryScanner in, int dialect, QueryModifiers modifiers) {
    this.definition = definition;
    this.in = in;
    this.isDialect1 = dialect == 1;
    this.modifiers = modifiers;
    this.language = modifiers.language().orElse(definition.defaults().language());
    this.onlyFields = new TreeSet<>(modifiers.fields());
  }

  ParsedQuery parse() {
    List<IndexField> scope =
        definition.fields().stream()
            .filter(field -> field.type() == IndexField.Type.TEXT && !field.has(Flag.NOINDEX))
            .filter(this::isInFields)
            .toList();
    List<QueryNode> all = new ArrayList<>(List.of(filter(scope)));
    ParsedQuery.Knn knn = in.take("=>") ? knn() : null;
    expectEnd();
    for (Bytes text : modifiers.filters()) {
      in.restart(text);
      all.add(new QueryNode.Weighted(filter(scope), 0));
      expectEnd();
    }
    if (!modifiers.keys().isEmpty()) {
      all.add(new QueryNode.Keys(new TreeSet<>(modifiers.keys())));
    }
    QueryNode filter = Objects.requireNonNull(join(all, QueryNode.And::new));
    return new ParsedQuery(filter, knn, List.copyOf(namedRanges), language);
  }

  private QueryNode filter(List<IndexField> scope) {
    return Objects.requireNonNullElse(peek() == QueryScanner.END ? null : expression(scope), NONE);
  }

  private void expectEnd() {
    if (in.peekToken() != QueryScanner.END) {
      throw in.error("expected the end of the query");
    }
  }

  private boolean isInFields(IndexField field) {
    return onlyFields.isEmpty() || onlyFields.contains(field.name());
  }

  /** Skips separators, and returns the first byte of the next word or operator. */
  private int peek() {
    while (in.peekToken() != QueryScanner.END
        && !in.isWord(0)
        && OPERATORS.indexOf(in.peek(0)) < 0
        && !in.isAt("=>")
        && (isDialect1 || !in.isQuoted())) {
      in.skip();
    }
    return in.peek(0);
  }

  private @Nullable QueryNode expression(List<IndexField> scope) {
    return isDialect1
        ? intersection(() -> union(() -> clause(scope)))
        : union(() -> intersection(() -> clause(scope)));
  }

  private @Nullable QueryNode union(Supplier<@Nullable QueryNode> operand) {
    List<QueryNode> children = new ArrayList<>();
    do {
      add(children, operand.get());
    } while (peek() == '|' && in.take("|"));
    return join(children, QueryNode.Or::new);
  }

  private @Nullable QueryNode intersection(Supplier<@Nullable QueryNode> operand) {
    List<QueryNode> children = new ArrayList<>();
    do {
      add(children, operand.get());
    } while (peek() != QueryScanner.END && "|)=".indexOf(peek()) < 0);
    return join(children, this::near);
  }

  private QueryNode near(List<QueryNode> children) {
    var all = new QueryNode.And(children);
    return modifiers.proximity().equals(Proximity.ANY)
        ? all
        : new QueryNode.Near(all, modifiers.proximity());
  }

  private static void add(List<QueryNode> children, @Nullable QueryNode child) {
    if (child != null) {
      children.add(child);
    }
  }

  private static @Nullable QueryNode join(
      List<QueryNode> children, Function<List<QueryNode>, QueryNode> parent) {
    if (children.size() > 1) {
      return parent.apply(List.copyOf(children));
    }
    return children.isEmpty() ? null : children.getFirst();
  }

  /** All recursion passes through this method. */
  private @Nullable QueryNode clause(List<IndexField> scope) {
    int first = peek();
    if (++depth > MAX_DEPTH) {
      throw in.error("a query is limited to " + MAX_DEPTH + " levels of nesting");
    }
    QueryNode node;
    if (first == '~' || (first == '-' && !in.isNegativeNumber())) {
      count(1);
      in.skip();
      node = clause(scope);
      if (node != null) {
        node = first == '~' ? new QueryNode.Maybe(node) : new QueryNode.Not(node);
      }
    } else {
      node = withAttributes(operand(scope));
    }
    depth--;
    return node;
  }

  private @Nullable QueryNode operand(List<IndexField> scope) {
    int first = peek();
    if (in.take("(")) {
      count(1);
      QueryNode node = expression(scope);
      in.expect(")");
      return node;
    } else if (first == '@') {
      return fieldClause();
    } else if (first == '"' || first == '\'') {
      return phrase(scope);
    } else if (first == '%') {
      return fuzzy(scope);
    } else if (first == '*' && !in.isWord(1) && !in.isParameter(1)) {
      count(1);
      in.skip();
      return new QueryNode.All();
    } else if (in.takeAll("ismissing", "(")) {
      return missing();
    }
    boolean isRun = isDialect1 && isPlainWord();
    List<QueryNode> words = new ArrayList<>();
    do {
      add(words, word(scope));
    } while (isRun && isPlainWord());
    return join(words, this::near);
  }

  private boolean isPlainWord() {
    peek();
    return in.isWord(0) && !in.isPrefix() && !in.isAt("ismissing(") && !isPattern();
  }

  private @Nullable QueryNode word(List<IndexField> scope) {
    count(scope.size());
    if (isPattern()) {
      return word(scope, TextTokenizer.lowerCase(pattern()), Match.PATTERN);
    }
    boolean isSuffix = in.takeAdjacent('*');
    Bytes word = TextTokenizer.lowerCase(in.isParameter(0) ? in.parameter() : in.word());
    Match match = match(word, isSuffix);
    if (word.isEmpty()) {
      return new QueryNode.Word(indexingEmpty(scope), word, match);
    } else if (match == Match.WHOLE && definition.stopWords().contains(word)) {
      return null;
    } else if (language == Language.CHINESE && !scope.isEmpty()) {
      var runs = new IdeographRuns(word, definition.stopWords(), () -> count(scope.size()));
      if (runs.hasIdeographs()) {
        return join(runs.clauses(scope), QueryNode.And::new);
      }
    }
    return word(scope, word, match);
  }

  private static QueryNode word(List<IndexField> scope, Bytes text, Match match) {
    return scope.isEmpty() ? NONE : new QueryNode.Word(scope, text, match);
  }

  private QueryNode fuzzy(List<IndexField> scope) {
    count(scope.size());
    int edits = 0;
    while (edits < EDITS.size() && in.takeAdjacent('%')) {
      edits++;
    }
    Bytes word = TextTokenizer.lowerCase(in.isParameter(0) ? in.parameter() : in.word());
    in.expect("%".repeat(edits));
    return word(scope, word, EDITS.get(edits - 1));
  }

  private boolean isPattern() {
    return in.isAt("w'") && !isDialect1;
  }

  private Bytes pattern() {
    in.expect("w");
    if (!in.isParameter(1)) {
      return in.quoted();
    }
    in.skip();
    Bytes pattern = in.parameter();
    in.expect("'");
    return pattern;
  }

  private Match match(Bytes text, boolean isSuffix) {
    boolean isPrefix = in.takeAdjacent('*');
    if (text.isEmpty() && (isPrefix || isSuffix)) {
      throw in.error("a prefix or suffix can't be empty");
    } else if (isPrefix) {
      return isSuffix ? Match.INFIX : Match.PREFIX;
    }
    return isSuffix ? Match.SUFFIX : Match.WHOLE;
  }

  private QueryNode phrase(List<IndexField> scope) {
    if (in.peek(0) == '\'' && in.isWord(-1)) {
      throw in.error("put a backslash before an apostrophe");
    }
    count(1);
    Bytes text = in.quoted();
    if (in.peek(0) == '*') {
      throw in.unsupported("a phrase as a prefix");
    } else if (text.isEmpty()) {
      count(scope.size());
      return new QueryNode.Word(indexingEmpty(scope), text, Match.WHOLE);
    }
    TextTokenizer tokenizer = new TextTokenizer(text, definition.stopWords(), language);
    List<Bytes> words = new ArrayList<>();
    for (Bytes word = tokenizer.next(); word != null; word = tokenizer.next()) {
      count(scope.size());
      words.add(word);
    }
    // Leaving out a phrase of stop words would widen a filter that demands an exact text.
    return scope.isEmpty() || words.isEmpty() ? NONE : new QueryNode.Phrase(scope, words);
  }

  private List<IndexField> indexingEmpty(List<IndexField> fields) {
    List<IndexField> found = fields.stream().filter(field -> field.has(Flag.INDEXEMPTY)).toList();
    if (found.isEmpty()) {
      throw in.error("Use `INDEXEMPTY` in field creation to search for the empty string");
    }
    return found;
  }

  private FieldName fieldName() {
    count(1);
    return new FieldName(in.fieldName(), in.tokenStart());
  }

  private IndexField field(FieldName name, IndexField.@Nullable Type type) {
    IndexField field = definition.field(name.text);
    if (field == null) {
      throw name.error("Unknown field");
    } else if (type != null && field.type() != type) {
      throw name.error("Expected a " + type + " field");
    }
    return field;
  }

  /** Null if nothing can match. As in Redis, a wrong field is no error in dialect 1. */
  private @Nullable IndexField searchable(FieldName name, IndexField.Type type) {
    IndexField field = isDialect1 ? definition.field(name.text) : field(name, type);
    return field == null || field.type() != type || field.has(Flag.NOINDEX) ? null : field;
  }

  private QueryNode missing() {
    in.expect("@");
    IndexField field = field(fieldName(), null);
    if (!field.has(Flag.INDEXMISSING) || field.has(Flag.NOINDEX)) {
      throw in.error("ismissing needs an indexed field with INDEXMISSING");
    }
    in.expect(")");
    return new QueryNode.Missing(field);
  }

  private @Nullable QueryNode fieldClause() {
    in.expect("@");
    FieldName name = fieldName();
    boolean isGroup = in.takeAll(":", "(", "{"); // LangChain sends @field:({a}|{b})
    if (isGroup || in.takeAll(":", "{")) {
      IndexField field = searchable(name, IndexField.Type.TAG);
      List<QueryNode> tags = new ArrayList<>();
      do {
        tags.add(tag(field));
      } while (in.take("|") || (isGroup && in.takeAll("}", "|", "{")));
      in.expect("}");
      if (isGroup) {
        in.expect(")");
      }
      return join(tags, QueryNode.Or::new);
    } else if (in.takeAll(":", "[")) {
      QueryNode range = range(name);
      in.expect("]");
      return range;
    } else if ("<>=!".indexOf(in.peekToken()) >= 0) {
      return comparison(name);
    }
    List<IndexField> scope = new ArrayList<>();
    while (name != null) {
      IndexField field = searchable(name, IndexField.Type.TEXT);
      if (field != null && isInFields(field)) {
        scope.add(field);
      }
      name = in.take("|") ? fieldName() : null;
    }
    in.expect(":");
    return clause(scope.stream().distinct().toList());
  }

  private QueryNode tag(@Nullable IndexField field) {
    count(1);
    if (isPattern()) {
      Bytes pattern = pattern();
      return field == null ? NONE : new QueryNode.Tag(field, field.tag(pattern), Match.PATTERN);
    }
    boolean isSuffix = in.takeAdjacent('*');
    Bytes text = in.isQuoted() ? in.quotedTag() : in.value("{}|*", "a tag");
    Match match = match(text, isSuffix);
    if (field != null && text.isEmpty()) {
      indexingEmpty(List.of(field));
    }

    return field == null ? NONE : new QueryNode.Tag(field, field.tag(text), match);
  }

  private QueryNode range(FieldName name) {
    if (in.take("vector_range")) {
      IndexField field = field(name, IndexField.Type.VECTOR);
      double radius = in.nonNegative();
      return new QueryNode.VectorRange(field, blob(field), radius, null);
    } else if (List.of("within", "contains", "intersects", "disjoint").stream()
        .anyMatch(in::isAt)) {
      throw in.unsupported("the GEOSHAPE operator " + in.keyword("an operator"));
    }
    boolean excludesMin = in.take("(");
    double min = in.number();
    boolean excludesMax = in.take("(");
    boolean isPlain = !excludesMin && !excludesMax;
    double max = isPlain && in.isAt("]") ? min : in.number();
    if (isPlain && !in.isAt("]") && in.peekToken() != QueryScanner.END) {
      return circle(name, new IndexedValue.Point(min, max));
    }
    return numbers(name, min, excludesMin, max, excludesMax);
  }

  private QueryNode comparison(FieldName name) {
    if (in.isAt("==") || in.isAt("!=")) {
      boolean isEqual = in.take("==") || !in.take("!=");
      double number = in.bareNumber();
      QueryNode equal = numbers(name, number, false, number, false);
      return isEqual ? equal : new QueryNode.Not(equal);
    }
    boolean isAbove = in.take(">");
    if (!isAbove && !in.take("<")) {
      throw in.error("expected ==, !=, <, <=, > or >=");
    }
    boolean excludes = !in.takeAdjacent('=');
    return isAbove
        ? numbers(name, in.bareNumber(), excludes, Double.POSITIVE_INFINITY, false)
        : numbers(name, Double.NEGATIVE_INFINITY, false, in.bareNumber(), excludes);
  }

  private QueryNode numbers(
      FieldName name, double min, boolean excludesMin, double max, boolean excludesMax) {
    IndexField field = searchable(name, IndexField.Type.NUMERIC);
    double from = excludesMin ? Math.nextUp(min) + 0.0 : min;
    double to = excludesMax ? Math.nextDown(max) : max;
    boolean isEmpty = from > to || (min == max && (excludesMin || excludesMax));
    return field == null || isEmpty ? NONE : new QueryNode.Range(field, from, to);
  }

  private QueryNode circle(FieldName name, IndexedValue.Point center) {
    double radius = in.nonNegative();
    double unit =
        switch (in.keyword("a unit")) {
          case "M" -> 1;
          case "KM" -> 1000;
          case "MI" -> 1609.34;
          case "FT" -> 0.3048;
          default -> throw in.error("expected m, km, mi or ft");
        };
    if (!center.isValid() || Double.isInfinite(radius * unit)) {
      throw name.error("Invalid longitude, latitude or radius");
    }
    IndexField field = searchable(name, IndexField.Type.GEO);
    return field == null ? NONE : new QueryNode.Circle(field, center, radius * unit);
  }

  private Bytes blob(IndexField field) {
    Bytes blob = in.parameter();
    try {
      return field.vector().checked(blob);
    } catch (SearchException e) {
      throw new SearchException("Error parsing vector similarity query: query " + e.getMessage());
    }
  }

  private ParsedQuery.Knn knn() {
    in.expect("[");
    in.expect("knn");
    int count = in.count(0);
    in.expect("@");
    IndexField field = field(fieldName(), IndexField.Type.VECTOR);
    Bytes blob = blob(field);
    var found = new ClauseAttributes(in, this::distanceName);
    while (!in.take("]")) {
      count(1);
      found.ofKnn(in.keyword("']'"));
    }
    attributes(found::ofKnn);
    Bytes name = found.distanceName;
    if (name == null) {
      name = Bytes.utf8("__").concat(field.name()).concat(Bytes.utf8("_score"));
    }
    return new ParsedQuery.Knn(field, blob, count, found.efRuntime, name);
  }

  private @Nullable QueryNode withAttributes(@Nullable QueryNode clause) {
    var found = new ClauseAttributes(in, this::distanceName);
    boolean isRange = clause instanceof QueryNode.VectorRange r && r.distanceName() == null;
    attributes(name -> found.ofClause(name, isRange));
    QueryNode node = clause == null ? null : found.near(clause);
    if (found.distanceName != null && clause instanceof QueryNode.VectorRange range) {
      namedRanges.add(
          new QueryNode.VectorRange(
              range.field(), range.blob(), range.radius(), found.distanceName));
      node = namedRanges.getLast();
    }
    return node == null || found.weight == 1 ? node : new QueryNode.Weighted(node, found.weight);
  }

  /** Passes the name of each attribute in braces to a function, which reads its value. */
  private void attributes(Consumer<String> attribute) {
    if (in.takeAll("=>", "{")) {
      while (!in.take("}")) {
        count(1);
        in.expect("$");
        String name = SearchArguments.keywordOf(in.word());
        in.expect(":");
        attribute.accept(name);
        if (!in.isAt("}")) {
          in.expect(";");
        }
      }
    }
  }

  private Bytes distanceName() {
    Bytes name = in.argument("a name");
    if (definition.field(name) != null
        || namedRanges.stream().anyMatch(range -> Objects.equals(name, range.distanceName()))) {
      throw in.error("a field or another distance already has this name");
    }
    return name;
  }

  /** A word costs a clause in each of its fields. */
  private void count(int more) {
    clauses += Math.max(1, more);
    if (clauses > MAX_CLAUSES) {
      throw in.error("a query is limited to " + MAX_CLAUSES + " clauses");
    }
  }
}
