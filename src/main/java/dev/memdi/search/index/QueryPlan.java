package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.DocumentDefaults;
import dev.memdi.search.IndexField;
import dev.memdi.search.IndexField.Flag;
import dev.memdi.search.IndexedValue;
import dev.memdi.search.Language;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.query.QueryNode;
import dev.memdi.search.query.QueryNode.Match;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.IndexRequest.Scoring;
import dev.memdi.search.shard.WordCounts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Translates a query's tree into a matcher for each segment. Only words add to a score. Except for
 * TFIDF and BM25, a word counts as one term, with all its fields, stems and expansions.
 */
final class QueryPlan {
  private static final double BM25_K1 = 1.2;
  private static final double BM25_B = 0.75;
  private static final int MANY_TAGS = 16;
  private static final int MAX_SCORED_EXPANSIONS = 200;

  /** A parsed clause, its condition and its matcher, without any postings. */
  private static final int CLAUSE_BYTES = 300;

  /** A key of {@code INKEYS}, in the parsed query and among the documents. */
  private static final int KEY_BYTES = 64;

  private interface Condition {
    DocumentMatcher in(IndexSegment segment) throws IOException;
  }

  private record CountedWord(QueryNode.Word node, boolean isStemmed, Condition frequency) {}

  private final ShardIndex index;
  private final IndexRequest.QueryText options;
  private final QueryBudget budget;
  private final TermLookup lookup;
  private final DocumentWords documentWords;
  private final List<CountedWord> words = new ArrayList<>();
  private final NavigableSet<Bytes> countedNames = new TreeSet<>();
  private final QueryNode query;
  private final Language language;
  private Condition root;
  private WordCounts counts = new WordCounts(1, 1, Map.of());

  QueryPlan(
      ShardIndex index,
      ParsedQuery query,
      IndexRequest.Search request,
      Function<Key, List<IndexedValue>> values,
      QueryBudget budget) {
    this.index = index;
    this.query = query.filter();
    this.language = query.language();
    this.options = request.query();
    this.budget = budget;
    lookup =
        new TermLookup(
            budget, request.order() instanceof Order.ByKey(var after) && after.isPresent());
    documentWords = new DocumentWords(index.definition(), values, budget);
    root = translate(query.filter());
  }

  boolean needsCounts() {
    return !words.isEmpty() && options.scoring().needsCounts();
  }

  /** Counts each word's documents. Lucene's own statistics would include removed documents. */
  WordCounts count(List<IndexSegment> segments) throws IOException {
    Map<Bytes, Long> frequencies = new TreeMap<>();
    for (int i = 0; i < words.size(); i++) {
      CountedWord word = words.get(i);
      frequencies.put(nameOfWord(i), count(word, segments));
      if (isScoredByExpansion(word.node())) {
        boolean hasExpired = index.expiredDocuments() > 0;
        for (var first :
            lookup
                .expansions(segments, word.node(), MAX_SCORED_EXPANSIONS, hasExpired)
                .entrySet()) {
          Bytes text = first.getKey();
          budget.reserve(100L + text.length());
          frequencies.put(
              nameOfWord(i).concat(text), count(expansion(word.node(), text), first.getValue()));
        }
      }
    }
    return new WordCounts(index.documents(), index.length(), frequencies);
  }

  private long count(CountedWord word, Iterable<IndexSegment> segments) throws IOException {
    var identity = new IndexSegment.WordIdentity(word.node(), word.isStemmed(), language);
    long documents = 0;
    for (IndexSegment segment : segments) {
      documents +=
          segment.count(
              identity,
              word.frequency().in(segment).candidates(),
              index.expiredDocuments() > 0,
              budget);
      budget.endSegment();
    }
    return documents;
  }

  void scoreWith(WordCounts ofAllShards) {
    counts = ofAllShards;
    if (options.scoring().favorsNearWords()) {
      IdentityHashMap<QueryNode.Word, Long> matching = new IdentityHashMap<>();
      for (int i = 0; i < words.size(); i++) {
        matching.put(words.get(i).node(), counts.frequencies().getOrDefault(nameOfWord(i), 0L));
      }
      List<QueryNode> clauses = DistancePenalty.measuredClauses(query, matching);
      countedNames.addAll(counts.frequencies().keySet());
      Condition plain = root;
      root = segment -> DistancePenalty.applyTo(plain.in(segment), clauses, positions(segment));
    }
  }

  private WordPositions positions(IndexSegment segment) {
    return new WordPositions(
        segment,
        options.verbatim() ? Optional.empty() : Optional.of(language),
        lookup,
        documentWords);
  }

  /** Replaces the matcher of the previous segment. */
  DocumentMatcher matcher(IndexSegment segment) throws IOException {
    budget.endSegment();
    DocumentMatcher matcher = root.in(segment);
    if (words.isEmpty()
        || options.scoring() == Scoring.DOCSCORE
        || options.scoring() == Scoring.HAMMING) {
      return matcher.with(doc ->
          Double.isNaN(matcher.test().score(doc))
              ? DocumentMatcher.NO_MATCH
              : scoreWithoutWords(document(segment, doc)));
    } else if (options.scoring() == Scoring.DISMAX) {
      return matcher;
    }
    return matcher.with(doc ->
        normalized(
            Math.min(matcher.test().score(doc) * document(segment, doc).score, Float.MAX_VALUE)));
  }

  /** {@code HAMMING} compares payloads, which no document has. */
  double scoreWithoutWords(IndexedDocument document) {
    return options.scoring() == Scoring.HAMMING ? 0 : normalized(document.score);
  }

  private double normalized(double score) {
    return switch (options.scoring()) {
      case BM25STD_TANH -> StrictMath.tanh(score / options.scoreDivisor());
      case BM25STD_NORM ->
          Math.min(1, score / options.scoreDivisor()); // a write may have raised it
      default -> score;
    };
  }

  private Condition translate(QueryNode node) {
    budget.reserve(CLAUSE_BYTES);
    return switch (node) {
      case QueryNode.All _ -> _ -> DocumentMatcher.ALL;
      case QueryNode.None _ -> _ -> DocumentMatcher.NONE;
      case QueryNode.And(var children) -> allOf(children.stream().map(this::translate).toList());
      case QueryNode.Near near -> {
        Condition all = translate(near.all());
        yield segment -> positions(segment).near(all.in(segment), near);
      }
      case QueryNode.Keys(var keys) -> {
        budget.reserve(KEY_BYTES * (long) keys.size());
        List<IndexedDocument> documents =
            keys.stream().map(Key::new).map(index.byKey()::get).filter(Objects::nonNull).toList();
        yield segment -> lookup.documents(segment, documents).times(0);
      }
      case QueryNode.Or(var children) -> union(children);
      case QueryNode.Not(var child) ->
          everywhere(child, score -> Double.isNaN(score) ? 0 : DocumentMatcher.NO_MATCH);
      case QueryNode.Maybe(var child) ->
          everywhere(child, score -> Double.isNaN(score) ? 0 : score);
      case QueryNode.Weighted(var child, double weight) -> {
        Condition condition = translate(child);
        yield segment -> condition.in(segment).times(weight);
      }
      case QueryNode.Word word -> word(word, word.match() == Match.WHOLE && !options.verbatim());
      case QueryNode.Phrase phrase -> phrase(phrase);
      case QueryNode.Tag tag ->
          segment -> lookup.text(segment, tag.field(), tag.text(), tag.match()).times(0);
      case QueryNode.Missing(var field) ->
          segment -> lookup.term(segment, TermKind.MISSING.term(field, Bytes.EMPTY)).times(0);
      case QueryNode.Range(var field, double min, double max) ->
          range(
              field,
              min,
              max,
              numbers -> {
                double number = numbers.getDouble();
                return min <= number && number <= max;
              });
      case QueryNode.Circle circle -> circle(circle);
      case QueryNode.VectorRange range -> {
        var distance = index.vectors(range.field()).within(range.blob(), range.radius(), budget);
        yield segment ->
            DocumentMatcher.ALL.with(doc ->
                Double.isNaN(distance.applyAsDouble(document(segment, doc)))
                    ? DocumentMatcher.NO_MATCH
                    : 0);
      }
    };
  }

  private Condition union(List<QueryNode> children) {
    if (children.size() >= MANY_TAGS
        && children.stream().allMatch(QueryNode.Tag.class::isInstance)) {
      List<QueryNode.Tag> tags = children.stream().map(QueryNode.Tag.class::cast).toList();
      var union = ExpansionCache.Expansion.ofUnion(tags);
      return segment -> lookup.tags(segment, union, tags).times(0);
    }
    List<Condition> parts = children.stream().map(this::translate).toList();
    DoubleBinaryOperator combine = options.scoring() == Scoring.DISMAX ? Math::max : Double::sum;
    return segment -> DocumentMatcher.anyOf(matchers(parts, segment), combine);
  }

  private Condition everywhere(QueryNode child, DoubleUnaryOperator score) {
    Condition condition = translate(child);
    return segment -> {
      DocumentMatcher.Test test = condition.in(segment).test();
      return DocumentMatcher.ALL.with(doc -> score.applyAsDouble(test.score(doc)));
    };
  }

  private Condition word(QueryNode.Word word, boolean isStemmed) {
    Bytes stem = isStemmed ? Stemmers.stem(word.text(), language) : word.text();
    Condition frequency =
        inAny(
            word.fields(),
            field ->
                segment -> {
                  if (!isStemmed || field.has(Flag.NOSTEM)) {
                    return lookup.text(segment, field, word.text(), word.match());
                  }
                  DocumentMatcher plain = lookup.term(segment, TermKind.PLAIN.term(field, stem));
                  DocumentMatcher derived = lookup.term(segment, TermKind.STEM.term(field, stem));
                  DocumentMatcher any = DocumentMatcher.anyOf(List.of(plain, derived), Double::sum);
                  return mixesLanguages() // the word itself may have another stem in a document
                      ? DocumentMatcher.anyOf(
                          List.of(any, lookup.text(segment, field, word.text(), Match.WHOLE)),
                          Math::max)
                      : any;
                });
    Bytes name = nameOfWord(words.size());
    words.add(new CountedWord(word, isStemmed, frequency));
    Condition anyForm = segment -> scored(frequency.in(segment), segment, name);
    if (isScoredByExpansion(word)) {
      return segment -> byFirstExpansion(word, name, anyForm.in(segment), segment);
    } else if (!options.scoring().favorsNearWords() || stem.equals(word.text())) {
      return anyForm;
    }
    // Redis scores the word and its stem as two terms, so the exact form ranks first.
    List<IndexField> stemmed = word.fields().stream().filter(f -> !f.has(Flag.NOSTEM)).toList();
    Condition exact = word(new QueryNode.Word(stemmed, word.text(), Match.WHOLE), false);
    return segment ->
        DocumentMatcher.anyOf(matchers(List.of(anyForm, exact), segment), Double::sum);
  }

  private boolean mixesLanguages() {
    DocumentDefaults defaults = index.definition().defaults();
    return defaults.languageField().isPresent() || defaults.language() != language;
  }

  private boolean isScoredByExpansion(QueryNode.Word word) {
    return options.scoring().favorsNearWords() && word.match() != Match.WHOLE;
  }

  private CountedWord expansion(QueryNode.Word word, Bytes text) {
    Condition frequency =
        inAny(word.fields(), field -> segment -> lookup.text(segment, field, text, Match.WHOLE));
    return new CountedWord(new QueryNode.Word(word.fields(), text, Match.WHOLE), false, frequency);
  }

  /** Redis scores one expansion in a document. All shards have counted the first expansions. */
  private DocumentMatcher byFirstExpansion(
      QueryNode.Word word, Bytes name, DocumentMatcher others, IndexSegment segment)
      throws IOException {
    List<DocumentMatcher> parts = new ArrayList<>();
    for (Bytes counted : countedNames.tailSet(name, false)) {
      if (!counted.startsWith(name) || parts.size() == MAX_SCORED_EXPANSIONS) {
        break;
      }
      Bytes text = Bytes.copyOf(counted.array(), name.length(), counted.length());
      parts.add(scored(expansion(word, text).frequency().in(segment), segment, counted));
    }
    parts.add(others);
    return others.with(DocumentMatcher.anyOf(parts, (first, _) -> first).test());
  }

  private DocumentMatcher scored(DocumentMatcher word, IndexSegment segment, Bytes name) {
    // The counts may be from before the write of a matching document.
    double matching = (double) Math.max(1, counts.frequencies().getOrDefault(name, 0L));
    double all = Math.max(matching, (double) counts.documents());
    double meanLength = Math.max(1, counts.length()) / all;
    double rarity = Math.getExponent(1 + all / matching); // Redis rounds the logarithm down
    return switch (options.scoring()) {
      case DISMAX, DOCSCORE, HAMMING -> word;
      case TFIDF ->
          word.with(doc -> rarity * word.test().score(doc) / document(segment, doc).maxFrequency);
      case TFIDF_DOCNORM ->
          word.with(doc ->
              rarity
                  * word.test().score(doc)
                  / Math.max(Float.MIN_NORMAL, document(segment, doc).weightedLength));
      case BM25 -> // Redis' older formula, which ignores the length of the document
          word.with(doc -> {
            double frequency = word.test().score(doc);
            return rarity * frequency / (frequency + (float) BM25_K1 * (1 + meanLength) / 2);
          });
      case BM25STD, BM25STD_NORM, BM25STD_TANH -> {
        double idf = StrictMath.log1p((all - matching + 0.5) / (matching + 0.5));
        yield word.with(doc -> {
          double frequency = word.test().score(doc);
          double norm = 1 - BM25_B + BM25_B * document(segment, doc).length / meanLength;
          return idf * frequency * (BM25_K1 + 1) / (frequency + BM25_K1 * norm);
        });
      }
    };
  }

  private Condition phrase(QueryNode.Phrase phrase) {
    List<Condition> parts = new ArrayList<>();
    parts.add(
        inAny(phrase.fields(), field -> segment -> lookup.phrase(segment, field, phrase.words())));
    for (Bytes text : phrase.words()) {
      parts.add(word(new QueryNode.Word(phrase.fields(), text, Match.WHOLE), false));
    }
    return allOf(parts);
  }

  /** The tree narrows the points to a band of latitudes, and the haversine formula decides. */
  private Condition circle(QueryNode.Circle circle) {
    double angle = circle.meters() / IndexedValue.Point.EARTH_RADIUS_METERS;
    double band = Math.toDegrees(angle) + 1e-9;
    double middle = circle.center().latitude();
    return range(
        circle.field(),
        middle - band,
        middle + band,
        point ->
            circle.center().metersTo(new IndexedValue.Point(point.getDouble(), point.getDouble()))
                <= circle.meters());
  }

  private Condition range(
      IndexField field, double min, double max, Predicate<ByteBuffer> nextMatches) {
    return segment -> {
      budget.spend(256);
      budget.reserveForSegment(1024L + segment.size() / Byte.SIZE);
      IndexSegment.Column column = segment.column(field);
      DocumentMatcher range =
          segment.range(
              field,
              min,
              max,
              doc -> {
                ByteBuffer values = column.read(doc);
                while (values != null && values.hasRemaining()) {
                  budget.spend(1);
                  if (nextMatches.test(values)) {
                    return 0;
                  }
                }
                return DocumentMatcher.NO_MATCH;
              });
      return new DocumentMatcher(
          range.cost(),
          doc -> {
            budget.spend(doc == 0 ? segment.size() : 1); // the first call reads the tree
            return range.candidates().from(doc);
          },
          range.test());
    };
  }

  private static Condition inAny(
      List<IndexField> fields, Function<IndexField, Condition> condition) {
    return segment -> {
      List<DocumentMatcher> parts = new ArrayList<>();
      for (IndexField field : fields) {
        parts.add(condition.apply(field).in(segment).times(field.weight()));
      }
      return DocumentMatcher.anyOf(parts, Double::sum);
    };
  }

  private static Condition allOf(List<Condition> parts) {
    return segment -> DocumentMatcher.allOf(matchers(parts, segment));
  }

  private static List<DocumentMatcher> matchers(List<Condition> parts, IndexSegment segment)
      throws IOException {
    List<DocumentMatcher> matchers = new ArrayList<>();
    for (Condition part : parts) {
      matchers.add(part.in(segment));
    }
    return matchers;
  }

  private static IndexedDocument document(IndexSegment segment, int doc) {
    return Objects.requireNonNull(segment.document(doc));
  }

  // All shards parse the same tree, so a word's place in it identifies the word.
  private static Bytes nameOfWord(int place) {
    return Bytes.utf8(place + ":");
  }
}
