package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.SearchException;
import dev.memdi.search.TextTokenizer;
import dev.memdi.search.shard.IndexRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The steps of an {@code FT.AGGREGATE}, before their properties are looked up in an index. */
public final class AggregatePlan {
  /** Each step adds a level of recursion. */
  private static final int MAX_STEPS = 128;

  private static final int MAX_PROPERTIES = 1024;
  private static final int MAX_TEXT_BYTES = 1 << 17;
  private static final int DEFAULT_SORTED_ROWS = 10;
  private static final int MAX_SAMPLE = 1000;
  private static final int DEFAULT_PAGE = 1000;
  private static final int MAX_IDLE_MILLIS = 300_000;

  sealed interface Clause {}

  record Load(List<IndexRequest.Returned> fields) implements Clause {}

  record Apply(Bytes expression, Bytes name) implements Clause {}

  record Filter(Bytes expression) implements Clause {}

  record GroupBy(List<Bytes> properties, List<Reduce> reducers) implements Clause {}

  /** Without {@code MAX}, {@code max} is 0. */
  record SortBy(List<SortKey> keys, long max) implements Clause {}

  record Limit(long offset, long count) implements Clause {}

  /** {@code number} is the quantile or the size of the sample, and {@code by} is of FIRST_VALUE. */
  record Reduce(
      Reducer.Kind kind,
      Optional<Bytes> property,
      double number,
      Optional<SortKey> by,
      Bytes name) {}

  record SortKey(Bytes property, boolean descending) {}

  /**
   * The options of {@code WITHCURSOR}: the rows of a page, and how long the cursor may be unused.
   */
  public record Paging(int count, Duration maxIdle) {}

  private final SearchArguments in;
  private final List<Bytes> fusedScores = new ArrayList<>();
  private Optional<Paging> paging = Optional.empty();
  private boolean isHybrid;
  private final List<Clause> steps = new ArrayList<>();
  private boolean loadsAll;
  private boolean addsScores;
  private int properties;
  private long textBytes;

  private AggregatePlan(SearchArguments in) {
    this.in = in;
  }

  /**
   * Parses the arguments after the query.
   *
   * @param queryOption reads the values of any other keyword, or returns false if it is unknown
   */
  public static AggregatePlan parse(SearchArguments in, Predicate<String> queryOption) {
    AggregatePlan plan = new AggregatePlan(in);
    while (in.hasNext()) {
      String keyword = in.keyword("an option");
      switch (keyword) {
        case "ADDSCORES" -> plan.addsScores = true;
        case "LOAD" -> plan.load();
        case "APPLY" -> plan.apply();
        case "FILTER" -> plan.steps.add(new Filter(plan.bounded(in.next(keyword))));
        case "GROUPBY" -> plan.groupBy();
        case "SORTBY" -> plan.sortBy();
        case "LIMIT" -> plan.steps.add(new Limit(in.count(keyword), in.count(keyword)));
        case "REDUCE" -> throw new SearchException("REDUCE must follow a GROUPBY");
        case "WITHCURSOR" -> plan.withCursor();
        case "EXPLAINSCORE", "WITHSCHEMA" -> throw SearchException.unsupported(keyword);
        default -> {
          if (!queryOption.test(keyword)) {
            throw new SearchException("Unknown argument `" + keyword + "`");
          }
        }
      }
      checkLimit(plan.steps.size(), MAX_STEPS, "steps");
    }
    return plan;
  }

  /**
   * Adds what {@code FT.HYBRID} does by default: it loads the key and the score, and returns ten
   * rows.
   *
   * @param scores the names of the scores that its hits have as their first fields
   * @param alias of the fused score
   */
  void addHybridDefaults(List<Bytes> scores, Optional<Bytes> alias) {
    if (paging.isPresent()) {
      throw SearchException.unsupported("WITHCURSOR in FT.HYBRID");
    }
    isHybrid = true;
    fusedScores.addAll(scores);
    List<IndexRequest.Returned> loaded = new ArrayList<>();
    boolean loads = loadsAll || steps.stream().anyMatch(Load.class::isInstance);
    if (!loads) {
      loaded.add(new IndexRequest.Returned(DocumentRows.KEY, DocumentRows.KEY));
    }
    if (!loads || alias.isPresent()) {
      loaded.add(new IndexRequest.Returned(DocumentRows.SCORE, alias.orElse(DocumentRows.SCORE)));
    }
    steps.addFirst(new Load(loaded));
    if (steps.stream().noneMatch(Limit.class::isInstance)) {
      steps.add(new Limit(0, DEFAULT_SORTED_ROWS));
    }
  }

  boolean isHybrid() {
    return isHybrid;
  }

  List<Bytes> fusedScores() {
    return fusedScores;
  }

  public Optional<Paging> paging() {
    return paging;
  }

  /** Whether each row is complete before the next match is read. */
  boolean streams() {
    return steps.stream().noneMatch(step -> step instanceof GroupBy || step instanceof SortBy);
  }

  List<Clause> steps() {
    return steps;
  }

  boolean loadsAll() {
    return loadsAll;
  }

  boolean addsScores() {
    return addsScores;
  }

  /** How many of the first matches the steps need at most. */
  public int neededMatches() {
    for (Clause step : steps) {
      if (step instanceof Limit(long offset, long count)) {
        return Math.clamp(offset + count, 1, Integer.MAX_VALUE);
      }
      if (!(step instanceof Apply || step instanceof Load)) {
        break;
      }
    }
    return Integer.MAX_VALUE;
  }

  /** How many rows the sort at this position must keep. */
  long sortedRows(int position, long max) {
    boolean keepsPositions = true;
    for (Clause step : steps.subList(position + 1, steps.size())) {
      if (step instanceof Limit(long offset, long count)) {
        return Math.min(
            max > 0 ? max : Long.MAX_VALUE, keepsPositions ? offset + count : Long.MAX_VALUE);
      }
      if (step instanceof GroupBy) {
        return max > 0 ? max : Long.MAX_VALUE;
      }
      keepsPositions &= step instanceof Apply || step instanceof Load;
    }
    return max > 0 ? max : DEFAULT_SORTED_ROWS;
  }

  private void withCursor() {
    int count = DEFAULT_PAGE;
    int millis = MAX_IDLE_MILLIS;
    while (in.peek(0).equals("COUNT") || in.peek(0).equals("MAXIDLE")) {
      String option = in.keyword("WITHCURSOR");
      int value = in.count(option);
      if (option.equals("COUNT")) {
        count = value == 0 ? DEFAULT_PAGE : value;
      } else {
        millis = value == 0 ? MAX_IDLE_MILLIS : Math.min(value, MAX_IDLE_MILLIS);
      }
    }
    paging = Optional.of(new Paging(count, Duration.ofMillis(millis)));
  }

  private void load() {
    if (steps.stream().anyMatch(GroupBy.class::isInstance)) {
      throw new SearchException("LOAD cannot be applied after GROUPBY");
    }
    if (in.accept("*")) {
      loadsAll = true;
      return;
    }
    List<IndexRequest.Returned> fields = new ArrayList<>();
    SearchArguments list = new SearchArguments(in.counted("LOAD"));
    while (list.hasNext()) {
      Bytes source = property(list.next("LOAD"));
      fields.add(new IndexRequest.Returned(source, alias(list, source)));
    }
    steps.add(new Load(fields));
  }

  private void apply() {
    Bytes expression = bounded(in.next("APPLY"));
    steps.add(new Apply(expression, alias(in, expression)));
  }

  private void groupBy() {
    List<Bytes> keys = in.counted("GROUPBY").stream().map(this::property).toList();
    Set<Bytes> names = new TreeSet<>(keys);
    List<Reduce> reducers = new ArrayList<>();
    while (in.accept("REDUCE")) {
      Reduce reduce = reduce();
      if (!names.add(reduce.name)) {
        throw new SearchException(
            "Property `" + SearchException.show(reduce.name) + "` specified more than once");
      }
      reducers.add(reduce);
    }
    steps.add(new GroupBy(keys, reducers));
  }

  private Reduce reduce() {
    String name = in.keyword("REDUCE");
    Reducer.Kind kind =
        Stream.of(Reducer.Kind.values())
            .filter(it -> it.name().equals(name))
            .findFirst()
            .orElseThrow(() -> SearchException.unsupported("REDUCE " + name));
    List<Bytes> arguments = in.counted(name);
    SearchArguments list = new SearchArguments(arguments);
    checkLimit(++properties, MAX_PROPERTIES, "properties");
    int expected =
        kind == Reducer.Kind.COUNT
            ? 0
            : kind == Reducer.Kind.QUANTILE || kind == Reducer.Kind.RANDOM_SAMPLE ? 2 : 1;
    if (arguments.size() != expected && kind != Reducer.Kind.FIRST_VALUE) {
      throw new SearchException("Bad arguments for " + name + ": their number must be " + expected);
    }
    Optional<Bytes> property =
        expected == 0 ? Optional.empty() : Optional.of(property(list.next(name)));
    double number =
        switch (kind) {
          case QUANTILE -> list.number(name);
          case RANDOM_SAMPLE -> list.integer(name, 0, MAX_SAMPLE);
          default -> 0;
        };
    Optional<SortKey> by = list.accept("BY") ? Optional.of(sortKey(list, "BY")) : Optional.empty();
    if (list.hasNext()) {
      throw SearchArguments.bad(name, "expected PROPERTY [BY PROPERTY [ASC|DESC]]");
    } else if (kind == Reducer.Kind.QUANTILE && number > 1) {
      throw SearchArguments.bad(name, "expected a number from 0 to 1");
    }
    Bytes generated = Bytes.utf8("__generated_alias" + name);
    for (int i = 0; i < arguments.size(); i++) {
      generated =
          generated.concat(Bytes.utf8(i == 0 ? "" : ",")).concat(withoutAtSign(arguments.get(i)));
    }
    return new Reduce(kind, property, number, by, alias(in, TextTokenizer.lowerCase(generated)));
  }

  private SortKey sortKey(SearchArguments list, String what) {
    return new SortKey(property(list.next(what)), !list.accept("ASC") && list.accept("DESC"));
  }

  private void sortBy() {
    List<SortKey> keys = new ArrayList<>();
    SearchArguments list = new SearchArguments(in.counted("SORTBY"));
    do {
      keys.add(sortKey(list, "SORTBY"));
    } while (list.hasNext());
    steps.add(new SortBy(keys, in.accept("MAX") ? in.count("MAX") : 0));
  }

  private Bytes alias(SearchArguments arguments, Bytes otherwise) {
    return arguments.accept("AS") ? bounded(arguments.next("AS")) : otherwise;
  }

  private Bytes property(Bytes word) {
    checkLimit(++properties, MAX_PROPERTIES, "properties");
    return withoutAtSign(bounded(word));
  }

  static Bytes withoutAtSign(Bytes word) {
    return word.isEmpty() || word.at(0) != '@' ? word : word.from(1);
  }

  private Bytes bounded(Bytes text) {
    textBytes += text.length();
    checkLimit(textBytes, MAX_TEXT_BYTES, "bytes of names and expressions");
    return text;
  }

  private static void checkLimit(long count, int max, String what) {
    if (count > max) {
      throw new SearchException("An aggregation may have at most " + max + " " + what);
    }
  }
}
