package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.query.Proximity;
import dev.memdi.search.query.QueryModifiers;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.search.shard.IndexRequest.QueryText;
import dev.memdi.search.shard.QueryOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** The arguments of {@code FT.HYBRID}: two searches, their fusion, and the steps after it. */
public final class HybridPlan {
  /** The vector search yields its distance under this name, which no reply has. */
  static final Bytes DISTANCE = Bytes.utf8("__hybrid_distance");

  private static final int MAX_WINDOW = 100_000;

  private final SearchArguments in;
  private final QueryOptions options;
  private final Bytes field;
  private final Bytes vector;
  private final AggregatePlan steps;
  private final List<Bytes> vectorFilters = new ArrayList<>();
  private Optional<Bytes> textName = Optional.empty();
  private Optional<Bytes> vectorName = Optional.empty();
  private Optional<Bytes> fusedName = Optional.empty();
  private int nearest = 10;
  private int efRuntime;
  private double radius = -1;
  private boolean isLinear;
  private int window = 20;
  private double constant = 60;
  private double textWeight = 0.3;
  private double vectorWeight = 0.7;

  /** Parses the arguments after the index. Throws {@link SearchException}. */
  public HybridPlan(SearchArguments in) {
    this.in = in;
    expect("SEARCH");
    options = new QueryOptions(in, 2);
    while (in.peek(0).equals("SCORER") || in.peek(0).equals("YIELD_SCORE_AS")) {
      String option = in.keyword("SEARCH");
      textName = options.accept(option) ? textName : Optional.of(in.next(option));
    }
    expect("VSIM");
    field =
        Bytes.utf8("@").concat(ParsedQuery.escape(AggregatePlan.withoutAtSign(in.next("VSIM"))));
    Bytes parameter = in.next("VSIM");
    if (parameter.length() < 2 || parameter.at(0) != '$') {
      throw SearchArguments.bad("VSIM", "expected a $parameter with the vector");
    }
    vector = Bytes.utf8("$").concat(ParsedQuery.escape(parameter.from(1)));
    vectorSearch();
    if (in.accept("COMBINE")) {
      combine();
    }
    steps = AggregatePlan.parse(in, option -> option.equals("NOSORT") || options.accept(option));
    steps.addHybridDefaults(
        Stream.concat(textName.stream(), vectorName.stream()).toList(), fusedName);
  }

  private void expect(String keyword) {
    if (!in.accept(keyword)) {
      throw SearchArguments.bad("FT.HYBRID", "expected SEARCH QUERY, and then VSIM @FIELD $VECTOR");
    }
  }

  private void vectorSearch() {
    if (in.accept("KNN")) {
      attributes("KNN", this::ofVectorSearch);
    } else if (in.accept("RANGE")) {
      attributes("RANGE", this::ofVectorSearch);
      nearest = Integer.MAX_VALUE;
      vectorFilters.add(text(field, ":[VECTOR_RANGE " + radius + " ", vector, "]"));
    }
    if (vectorFilters.isEmpty() != (radius < 0)) {
      throw SearchArguments.bad("VSIM", "RANGE needs a RADIUS, and KNN takes none");
    }
    vectorName = alias(vectorName);
    if (in.accept("FILTER")) {
      SearchArguments filter =
          in.peek(0).matches("\\d+") ? new SearchArguments(in.counted("FILTER")) : in;
      vectorFilters.add(filter.next("FILTER"));
      while (filter.accept("POLICY") || filter.accept("BATCH_SIZE")) {
        filter.next("FILTER"); // these only choose Redis' strategy
      }
    }
    vectorName = alias(vectorName);
  }

  private boolean ofVectorSearch(String name, SearchArguments values) {
    switch (name) {
      case "K" -> nearest = values.integer(name, 1, Integer.MAX_VALUE);
      case "EF_RUNTIME" -> efRuntime = values.integer(name, 1, Integer.MAX_VALUE);
      case "RADIUS" -> radius = values.number(name);
      case "EPSILON", "SHARD_K_RATIO" -> values.number(name); // the results are exact
      case "YIELD_SCORE_AS" -> vectorName = Optional.of(values.next(name));
      default -> {
        return false;
      }
    }
    return true;
  }

  private void combine() {
    String method = in.keyword("COMBINE");
    isLinear = method.equals("LINEAR");
    if (!isLinear && !method.equals("RRF")) {
      throw SearchArguments.bad("COMBINE", "expected RRF or LINEAR");
    }
    attributes(method, this::ofFusion);
    fusedName = alias(fusedName);
  }

  private boolean ofFusion(String name, SearchArguments values) {
    switch (name) {
      case "WINDOW" -> window = values.integer(name, 1, MAX_WINDOW);
      case "YIELD_SCORE_AS" -> fusedName = Optional.of(values.next(name));
      case "CONSTANT" -> constant = values.number(name);
      case "ALPHA" -> textWeight = values.number(name);
      case "BETA" -> vectorWeight = values.number(name);
      default -> {
        return false;
      }
    }
    return isLinear ? !name.equals("CONSTANT") : !name.equals("ALPHA") && !name.equals("BETA");
  }

  private void attributes(String what, BiPredicate<String, SearchArguments> accept) {
    SearchArguments values = new SearchArguments(in.counted(what));
    while (values.hasNext()) {
      String name = values.keyword(what);
      if (!accept.test(name, values)) {
        throw SearchArguments.bad(what, "unknown argument `" + name + "`");
      }
    }
  }

  private Optional<Bytes> alias(Optional<Bytes> otherwise) {
    return in.accept("YIELD_SCORE_AS") ? Optional.of(in.next("YIELD_SCORE_AS")) : otherwise;
  }

  private static Bytes text(Object... parts) {
    return Stream.of(parts)
        .map(it -> it instanceof Bytes bytes ? bytes : Bytes.utf8(it.toString()))
        .reduce(Bytes.EMPTY, Bytes::concat);
  }

  public QueryText textQuery() {
    return options.query();
  }

  /** A range is the filter of a search for the nearest. */
  public QueryText vectorQuery() {
    String ef = efRuntime > 0 ? " EF_RUNTIME " + efRuntime : "";
    int count = Math.min(nearest, window);
    Bytes knn = text("*=>[KNN ", count, " ", field, " ", vector, ef, " AS ", DISTANCE, "]");
    var modifiers =
        new QueryModifiers(
            textQuery().modifiers().language(), List.of(), List.of(), Proximity.ANY, vectorFilters);
    return new QueryText(
        knn,
        textQuery().parameters(),
        Math.max(2, textQuery().dialect()),
        false,
        IndexRequest.Scoring.DOCSCORE,
        1,
        modifiers);
  }

  public RankFusion fusion() {
    return new RankFusion(
        isLinear, window, constant, textWeight, vectorWeight, textName, vectorName);
  }

  public AggregatePlan steps() {
    return steps;
  }

  public Duration timeout() {
    return options.timeout();
  }
}
