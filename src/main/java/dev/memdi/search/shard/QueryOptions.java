package dev.memdi.search.shard;

import dev.memdi.api.Bytes;
import dev.memdi.search.Language;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.SearchException;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.query.Proximity;
import dev.memdi.search.query.QueryModifiers;
import dev.memdi.search.shard.IndexRequest.QueryText;
import dev.memdi.search.shard.IndexRequest.Scoring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the query and the options that {@code FT.SEARCH} and {@code FT.AGGREGATE} share. */
public final class QueryOptions {

  /** Long enough for an election, and for an index to catch up with a bulk load. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

  /** A query delays the other searches of its shards, so even {@code TIMEOUT 0} has an end. */
  private static final long MAX_TIMEOUT_MILLIS = 600_000;

  private static final int MAX_PARAMETERS = 16_384;

  private static final Pattern RANGE_VALUE = Pattern.compile("\\(?[\\w.+-]++");

  private final SearchArguments in;
  private final Bytes text;
  private final Map<Bytes, Bytes> parameters = new TreeMap<>();
  private final List<Bytes> filters = new ArrayList<>();
  private Optional<Language> language = Optional.empty();
  private List<Bytes> fields = List.of();
  private List<Bytes> keys = List.of();
  private int slop = Proximity.ANY.slop();
  private boolean inOrder;
  private int tanhFactor = 4;
  private int dialect;
  private boolean verbatim;
  private Scoring scoring = Scoring.BM25STD;
  private Duration timeout = DEFAULT_TIMEOUT;

  /** Takes the query, which is the next argument. */
  public QueryOptions(SearchArguments in, int defaultDialect) {
    this.dialect = defaultDialect;
    this.in = in;
    this.text = in.next("the query");
  }

  /** Takes the arguments of an option. Returns false if it is none of the shared ones. */
  public boolean accept(String option) {
    switch (option) {
      case "PARAMS" -> addParameters(in.counted(option));
      case "VERBATIM" -> verbatim = true;
      case "SCORER" -> scoring = scoring(in.keyword(option));
      case "BM25STD_TANH_FACTOR" -> tanhFactor = in.integer(option, 1, 10_000);
      case "DIALECT" -> dialect = in.integer(option, 1, 4);
      case "LANGUAGE" -> language = Optional.of(Language.named(in.next(option)));
      case "INFIELDS" -> fields = in.counted(option);
      case "INKEYS" -> {
        keys = in.counted(option);
        if (keys.isEmpty()) {
          throw SearchArguments.bad(option, "expected at least one key");
        }
      }
      case "SLOP" -> {
        int words = in.integer(option, -1, Integer.MAX_VALUE);
        slop = words < 0 ? Proximity.ANY.slop() : words;
      }
      case "INORDER" -> inOrder = true;
      case "WITHCOUNT", "WITHOUTCOUNT" -> {} // the total is always exact
      case "FORMAT" -> {
        String format = in.keyword(option);
        if (!format.equals("STRING")) {
          throw SearchException.unsupported("FORMAT " + format);
        }
      }
      case "TIMEOUT" -> {
        long millis = Math.min(in.integer(option, 0, Integer.MAX_VALUE), MAX_TIMEOUT_MILLIS);
        timeout = Duration.ofMillis(millis == 0 ? MAX_TIMEOUT_MILLIS : millis);
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  private void addParameters(List<Bytes> pairs) {
    if (pairs.size() % 2 != 0) {
      throw new SearchException("Parameters must be specified in PARAM VALUE pairs");
    }
    if (parameters.size() + pairs.size() / 2 > MAX_PARAMETERS) {
      throw new SearchException("PARAMS takes at most " + MAX_PARAMETERS + " parameters");
    }
    for (int i = 0; i < pairs.size(); i += 2) {
      if (parameters.put(pairs.get(i), pairs.get(i + 1)) != null) {
        throw new SearchException(
            "Duplicate parameter `" + SearchException.show(pairs.get(i)) + "`");
      }
    }
  }

  private static Scoring scoring(String name) {
    return Stream.of(Scoring.values())
        .filter(known -> known.name().replace('_', '.').equals(name))
        .findFirst()
        .orElseThrow(() -> SearchException.unsupported("SCORER " + name));
  }

  public QueryText query() {
    var modifiers =
        new QueryModifiers(
            language, fields, keys, new Proximity(slop, inOrder), List.copyOf(filters));
    double divisor = scoring == Scoring.BM25STD_TANH ? tanhFactor : 1;
    return new QueryText(text, parameters, dialect, verbatim, scoring, divisor, modifiers);
  }

  /**
   * Takes the field and the values of {@code FILTER} or {@code GEOFILTER}, as {@code @field:[…]}.
   */
  void addRange(String option, int values) {
    Bytes filter =
        Bytes.utf8("@").concat(ParsedQuery.escape(in.next(option))).concat(Bytes.utf8(":["));
    for (int i = 0; i < values; i++) {
      Bytes value = in.next(option);
      if (!RANGE_VALUE.matcher(value.utf8()).matches()) {
        throw SearchArguments.bad(
            option, "`" + SearchException.show(value) + "` is no number or unit");
      }
      filter = filter.concat(Bytes.utf8(" ")).concat(value);
    }
    filters.add(filter.concat(Bytes.utf8("]")));
  }

  public Duration timeout() {
    return timeout;
  }
}
