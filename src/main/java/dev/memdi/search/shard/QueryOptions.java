package dev.memdi.search.shard;

import dev.memdi.api.Bytes;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.SearchException;
import dev.memdi.search.shard.IndexRequest.QueryText;
import dev.memdi.search.shard.IndexRequest.Scoring;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Parses the query and the options that {@code FT.SEARCH} and {@code FT.AGGREGATE} share. */
public final class QueryOptions {

  /** Long enough for an election, and for an index to catch up with a bulk load. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

  /** A query delays the other searches of its shards, so even {@code TIMEOUT 0} has an end. */
  private static final long MAX_TIMEOUT_MILLIS = 600_000;

  private static final int MAX_PARAMETERS = 16_384;

  private final SearchArguments in;
  private final Bytes text;
  private final Map<Bytes, Bytes> parameters = new TreeMap<>();
  private int dialect = 1;
  private boolean verbatim;
  private Scoring scoring = Scoring.BM25STD;
  private Duration timeout = DEFAULT_TIMEOUT;

  /** Takes the query, which is the next argument. */
  public QueryOptions(SearchArguments in) {
    this.in = in;
    this.text = in.next("the query");
  }

  /** Takes the arguments of an option. Returns false if it is none of the shared ones. */
  public boolean accept(String option) {
    switch (option) {
      case "PARAMS" -> addParameters(in.counted(option));
      case "VERBATIM" -> verbatim = true;
      case "SCORER" -> scoring = scoring(in.keyword(option));
      case "DIALECT" -> {
        dialect = in.integer(option, 1, 4);
        if (dialect > 2) {
          throw SearchException.unsupported("DIALECT " + dialect);
        }
      }
      case "LANGUAGE" -> {
        String language = in.keyword(option);
        if (!language.equals("ENGLISH")) {
          throw SearchException.unsupported("LANGUAGE " + language);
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
        .filter(known -> known.name().equals(name))
        .findFirst()
        .orElseThrow(() -> SearchException.unsupported("SCORER " + name));
  }

  public QueryText query() {
    return new QueryText(text, parameters, dialect, verbatim, scoring);
  }

  public Duration timeout() {
    return timeout;
  }
}
