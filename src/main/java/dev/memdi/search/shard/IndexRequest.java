package dev.memdi.search.shard;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.query.QueryModifiers;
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

    public Search with(QueryText other) {
      return new Search(other, order, limit, content, counts);
    }

    /** Whether it needs the optional end of its encoding. */
    public boolean hasNewOptions() {
      return query.hasNewOptions() || content.highlight().isPresent();
    }

    public boolean needsScores() {
      return content.scores() || (order instanceof Order.ByRank && limit > 0);
    }
  }

  /**
   * A query as the client sent it. Each shard parses it against its own definition.
   *
   * @param scoreDivisor for {@code BM25STD.TANH}, or the best score for {@code BM25STD.NORM}; else
   *     1
   */
  public record QueryText(
      Bytes text,
      Map<Bytes, Bytes> parameters,
      int dialect,
      boolean verbatim,
      Scoring scoring,
      double scoreDivisor,
      QueryModifiers modifiers) {
    public QueryText(
        Bytes text, Map<Bytes, Bytes> parameters, int dialect, boolean verbatim, Scoring scoring) {
      this(text, parameters, dialect, verbatim, scoring, 1, QueryModifiers.NONE);
    }

    public QueryText scoredBy(Scoring other, double divisor) {
      return new QueryText(text, parameters, dialect, verbatim, other, divisor, modifiers);
    }

    /** Throws {@link dev.memdi.search.SearchException}. */
    public ParsedQuery parse(IndexDefinition definition) {
      return ParsedQuery.parse(definition, text, parameters, dialect, modifiers);
    }

    /** See {@link Search#hasNewOptions}. */
    public boolean hasNewOptions() {
      return returnsArrays()
          || scoring.compareTo(Scoring.DOCSCORE) > 0
          || modifiers.changeEnglishQuery();
    }

    /** Whether a JSON path returns an array of all its matches. */
    public boolean returnsArrays() {
      return dialect >= 3;
    }
  }

  /** The values of {@code SCORER}. */
  public enum Scoring {
    BM25STD,
    TFIDF,
    DISMAX,
    DOCSCORE,
    BM25,
    TFIDF_DOCNORM,
    BM25STD_NORM,
    BM25STD_TANH,
    HAMMING;

    /** Whether scores depend on the {@link WordCounts} of all shards. */
    public boolean needsCounts() {
      return this != DISMAX && this != DOCSCORE && this != HAMMING;
    }

    /**
     * Whether a score is divided by the distance between the words, and counts their stems apart.
     */
    public boolean favorsNearWords() {
      return this == TFIDF || this == TFIDF_DOCNORM || this == BM25;
    }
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
  public record Content(
      boolean scores,
      boolean whole,
      List<Returned> fields,
      Optional<Highlight> highlight,
      int from,
      int to) {

    public Content(boolean scores, boolean whole, List<Returned> fields) {
      this(
          scores,
          whole,
          fields,
          Optional.empty(),
          0,
          whole || !fields.isEmpty() ? Integer.MAX_VALUE : 0);
    }

    public Content with(Optional<Highlight> other) {
      return new Content(scores, whole, fields, other, from, to);
    }

    public Content between(int first, int end) {
      return new Content(scores, whole, fields, highlight, first, end);
    }

    public boolean hasFields() {
      return whole || !fields.isEmpty();
    }

    /** The length of all JSON paths among the fields. */
    public long pathBytes() {
      return fields.stream()
          .map(Returned::source)
          .filter(source -> !source.isEmpty() && source.at(0) == '$')
          .mapToLong(Bytes::length)
          .sum();
    }

    public boolean includes(int position) {
      return from <= position && position < to;
    }
  }

  /**
   * An attribute, yielded distance, hash field or JSON path, and its name in the reply.
   *
   * @param asArray whether a path gives a JSON array of all its matches, in place of the first
   */
  public record Returned(Bytes source, Bytes name, boolean asArray) {
    public Returned(Bytes source, Bytes name) {
      this(source, name, false);
    }
  }

  /**
   * The tags around the words that have matched. Without {@code fields}, all text fields get them.
   */
  public record Highlight(List<Bytes> fields, Bytes open, Bytes close) {}
}
