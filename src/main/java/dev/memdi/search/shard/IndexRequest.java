package dev.memdi.search.shard;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.query.ParsedQuery;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A linearizable read of one shard's part of a search index.
 *
 * @param index the name of the index, or an alias
 * @param timeout how long the shard may wait for a build and search, from the request's arrival
 * @param maxBytes bounds the memory of the query, and the size of the answer
 */
public record IndexRequest(Bytes index, Duration timeout, long maxBytes, Body body) {

  /** What the shard is asked for. */
  public sealed interface Body {}

  /** Asks for {@link IndexAnswer.Info}. A build or a failure is reported, and not waited for. */
  public record Info() implements Body {}

  /** Asks for the {@link IndexAnswer.Tags} of a field. */
  public record TagValues(Bytes field) implements Body {}

  /**
   * Asks for {@link IndexAnswer.Hits}.
   *
   * @param limit how many of the first hits are wanted; it may far exceed the size of the index
   * @param counts those of all shards, for scores. Empty if the shard's own suffice. If they are
   *     {@link WordCounts#WANTED} and scores depend on them, the shard only returns its own.
   */
  public record Search(
      QueryText query, Order order, int limit, Content content, Optional<WordCounts> counts)
      implements Body {

    public Search with(WordCounts ofAllShards) {
      return new Search(query, order, limit, content, Optional.of(ofAllShards));
    }

    public Search with(Content other) {
      return new Search(query, order, limit, other, counts);
    }

    public boolean needsScores() {
      return content.scores() || (order instanceof Order.ByRank && limit > 0);
    }
  }

  /** A query as the client sent it. Each shard parses it against its own definition. */
  public record QueryText(
      Bytes text, Map<Bytes, Bytes> parameters, int dialect, boolean verbatim, Scoring scoring) {

    /** Throws {@link dev.memdi.search.SearchException}. */
    public ParsedQuery parse(IndexDefinition definition) {
      return ParsedQuery.parse(definition, text, parameters, dialect);
    }
  }

  /** The values of {@code SCORER}. Their order is part of the wire format. */
  public enum Scoring {
    BM25STD,
    BM25,
    TFIDF,
    DISMAX,
    DOCSCORE
  }

  /** The order of hits. Ties are always in ascending order of keys. */
  public sealed interface Order {

    /** The highest score first. In a KNN query, the nearest first. */
    record ByRank() implements Order {}

    /** By a field or a yielded distance. Documents without a value are last in both directions. */
    record ByField(Bytes field, boolean descending) implements Order {}

    /**
     * For reading all matches in pages. Only keys above {@code after} match. At its memory bound, a
     * shard returns fewer hits, but at least one. After the first page, the total only tells
     * whether more hits follow. None of this applies to a KNN query.
     */
    record ByKey(Optional<Key> after) implements Order {}
  }

  /**
   * What a shard returns of its hits. Only those at positions {@code from} to {@code to - 1} get
   * fields.
   *
   * @param whole whether the yielded distances and the whole document precede the named fields
   */
  public record Content(boolean scores, boolean whole, List<Returned> fields, int from, int to) {

    public Content(boolean scores, boolean whole, List<Returned> fields) {
      this(scores, whole, fields, 0, whole || !fields.isEmpty() ? Integer.MAX_VALUE : 0);
    }

    public Content between(int first, int end) {
      return new Content(scores, whole, fields, first, end);
    }

    public boolean hasFields() {
      return whole || !fields.isEmpty();
    }

    public boolean includes(int position) {
      return from <= position && position < to;
    }
  }

  /** An attribute, yielded distance, hash field or JSON path, and its name in the reply. */
  public record Returned(Bytes source, Bytes name) {}
}
