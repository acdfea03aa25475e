package dev.memdi.search.shard;

import dev.memdi.api.Bytes;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.SearchException;
import dev.memdi.search.shard.IndexRequest.Content;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.IndexRequest.Returned;
import dev.memdi.search.shard.IndexRequest.Search;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The arguments of {@code FT.SEARCH}. The limit of the search includes the offset.
 *
 * @param payloads whether each hit has a payload in the reply, which is always null
 */
public record SearchOptions(Search search, int offset, Duration timeout, boolean payloads) {

  private static final int DEFAULT_COUNT = 10;
  private static final int MAX_RETURNED = 4096;

  /** Parses the arguments from the query on. Throws {@link SearchException}. */
  public static SearchOptions parse(List<Bytes> arguments, int defaultDialect) {
    SearchArguments in = new SearchArguments(arguments);
    QueryOptions shared = new QueryOptions(in, defaultDialect);
    Map<Bytes, Returned> returned = new LinkedHashMap<>();
    Order order = new Order.ByRank();
    boolean whole = true;
    boolean keysOnly = false;
    boolean scores = false;
    boolean payloads = false;
    Optional<IndexRequest.Highlight> highlight = Optional.empty();
    int offset = 0;
    int limit = DEFAULT_COUNT;
    while (in.hasNext()) {
      String option = in.keyword("an option");
      switch (option) {
        case "NOCONTENT" -> keysOnly = true;
        case "WITHSCORES" -> scores = true;
        case "WITHPAYLOADS" -> payloads = true;
        case "HIGHLIGHT" -> highlight = Optional.of(highlight(in));
        case "FILTER" -> shared.addRange(option, 2);
        case "GEOFILTER" -> shared.addRange(option, 4);
        case "RETURN" -> {
          whole = false;
          addReturned(new SearchArguments(in.counted(option)), returned);
        }
        case "SORTBY" -> {
          if (order instanceof Order.ByField) {
            throw new SearchException("Multiple SORTBY steps are not allowed");
          }
          order = new Order.ByField(in.next(option), !in.accept("ASC") && in.accept("DESC"));
        }
        case "LIMIT" -> {
          offset = in.count("LIMIT");
          long count = in.count("LIMIT");
          limit = count == 0 ? 0 : (int) Math.min(offset + count, Integer.MAX_VALUE);
        }
        case "EXPANDER", "EXPLAINSCORE", "NOSTOPWORDS", "PAYLOAD", "SUMMARIZE", "WITHSORTKEYS" ->
            throw SearchException.unsupported(option);
        default -> {
          if (!shared.accept(option)) {
            throw new SearchException("Unknown argument `" + option + "`");
          }
        }
      }
    }
    IndexRequest.QueryText query = shared.query();
    List<Returned> fields =
        returned.values().stream()
            .map(it -> new Returned(it.source(), it.name(), query.returnsArrays()))
            .toList();
    Content content = new Content(scores, whole && !keysOnly, keysOnly ? List.of() : fields);
    return new SearchOptions(
        new Search(query, order, limit, content.with(highlight), Optional.empty()),
        Math.min(offset, limit),
        shared.timeout(),
        payloads);
  }

  private static IndexRequest.Highlight highlight(SearchArguments in) {
    List<Bytes> fields = in.accept("FIELDS") ? in.counted("FIELDS") : List.of();
    return in.accept("TAGS")
        ? new IndexRequest.Highlight(fields, in.next("TAGS"), in.next("TAGS"))
        : new IndexRequest.Highlight(fields, Bytes.utf8("<b>"), Bytes.utf8("</b>"));
  }

  private static void addReturned(SearchArguments in, Map<Bytes, Returned> byName) {
    while (in.hasNext()) {
      Bytes source = in.next("RETURN");
      Bytes name = in.accept("AS") ? in.next("AS") : source;
      byName.putIfAbsent(name, new Returned(source, name));
      if (byName.size() > MAX_RETURNED) {
        throw new SearchException("RETURN takes at most " + MAX_RETURNED + " fields");
      }
    }
  }
}
