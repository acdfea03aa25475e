package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.IndexField;
import dev.memdi.search.IndexedValue;
import dev.memdi.search.SearchException;
import dev.memdi.search.SearchNumbers;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.query.QueryNode;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.HitMerge;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.WordCounts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Runs one search in one shard, and collects its first hits. */
final class QueryExecution {

  private interface SortKeys {
    @Nullable Bytes of(IndexedDocument document) throws IOException;
  }

  private final ShardIndex index;
  private final List<IndexSegment> segments;
  private final ParsedQuery query;
  private final IndexRequest.Search request;
  private final Function<Key, List<IndexedValue>> values;
  private final QueryBudget budget;
  private final QueryPlan plan;
  private final Map<Bytes, ToDoubleFunction<IndexedDocument>> distances = new LinkedHashMap<>();
  private final Comparator<Hit> order;
  private final PriorityQueue<Hit> best;
  private int limit;
  private long total;

  QueryExecution(
      ShardIndex index,
      List<IndexSegment> segments,
      ParsedQuery query,
      IndexRequest.Search request,
      Function<Key, List<IndexedValue>> values,
      QueryBudget budget) {
    this.index = index;
    this.segments = segments;
    this.query = query;
    this.request = request;
    this.values = values;
    this.budget = budget;
    plan = new QueryPlan(index, query, request, values, budget);
    order = HitMerge.order(request.order(), query.knn() != null);
    best = new PriorityQueue<>(order.reversed());
    limit = request.limit();
  }

  IndexAnswer.Body run() throws IOException {
    ParsedQuery.Knn knn = query.knn();
    for (QueryNode.VectorRange range : query.namedRanges()) {
      distances.put(
          Objects.requireNonNull(range.distanceName()),
          index.vectors(range.field()).within(range.blob(), range.radius(), budget));
    }
    if (request.order() instanceof Order.ByField(Bytes name, _)
        && index.definition().field(name) == null
        && !distances.containsKey(name)
        && (knn == null || !knn.distanceName().equals(name))) {
      throw new SearchException(
          "Property `%s` not loaded nor in schema".formatted(SearchException.show(name)));
    }
    // Before the plan has its scores, which would cost a lookup of many expansions in each segment.
    boolean readsNextKeys =
        knn == null
            && request.order() instanceof Order.ByKey(var after)
            && after.isPresent()
            && isDense();
    if (plan.needsCounts() && (knn == null ? request.needsScores() : request.content().scores())) {
      WordCounts counts = request.counts().orElse(null);
      if (WordCounts.WANTED.equals(counts)) {
        return plan.count(segments);
      }
      plan.scoreWith(counts == null ? plan.count(segments) : counts);
    }
    if (knn == null) {
      collectMatches(readsNextKeys);
    } else {
      collectNearest(knn);
    }
    List<Hit> hits = new ArrayList<>();
    while (!best.isEmpty()) {
      budget.spend(16);
      hits.add(withDistances(best.remove()));
    }
    Collections.reverse(hits);
    return new IndexAnswer.Hits(total, knn == null ? IndexAnswer.Hits.NOT_KNN : knn.count(), hits);
  }

  private void collectMatches(boolean readsNextKeys) throws IOException {
    Key after = request.order() instanceof Order.ByKey byKey ? byKey.after().orElse(null) : null;
    if (query.filter() instanceof QueryNode.All
        && after == null
        && (index.definition().defaults().scoreField().isEmpty()
            || request.order() instanceof Order.ByKey)
        && !(request.order() instanceof Order.ByField)) {
      // All scores are equal, so the first keys are the first hits.
      total = index.documents();
      for (var rest = index.byKey().values().iterator();
          best.size() < Math.min(limit, total) && rest.hasNext(); ) {
        IndexedDocument document = rest.next();
        budget.spend(document.isExpired() ? 1 : 16);
        if (!document.isLeftOut() && !document.isExpired()) {
          offer(hit(document, plan.scoreWithoutWords(document), 0, null));
        }
      }
      return;
    }
    if (after != null && readsNextKeys) {
      collectPage(after);
      return;
    }
    for (IndexSegment segment : segments) {
      DocumentMatcher matcher = plan.matcher(segment);
      SortKeys sortKeys = sortKeys(segment);
      DocumentMatcher.Test ifLater =
          doc ->
              after == null
                      || Objects.requireNonNull(segment.document(doc)).key.compareTo(after) > 0
                  ? matcher.test().score(doc)
                  : DocumentMatcher.NO_MATCH;
      matcher
          .with(ifLater)
          .forEach(
              segment,
              budget,
              (document, score) -> {
                total++;
                if (limit > 0) {
                  offer(hit(document, score, 0, sortKeys.of(document)));
                }
              });
    }
  }

  /** Whether a page is found sooner among the next keys than among all candidates. */
  private boolean isDense() throws IOException {
    double candidates = 0;
    for (IndexSegment segment : segments) {
      candidates += (double) Math.min(segment.size(), plan.matcher(segment).cost());
    }
    return candidates * candidates > (limit + 1.0) * index.documents();
  }

  /** Tests ever more of the next keys, until a match shows that the page is not the last. */
  private void collectPage(Key after) throws IOException {
    Iterator<IndexedDocument> rest = index.byKey().tailMap(after, false).values().iterator();
    long most = Math.max(1, budget.maxBytes() / 16 / Long.BYTES);
    for (long size = limit + 1L;
        total <= limit && rest.hasNext();
        size = Math.min(2 * size, most)) {
      Map<IndexSegment, List<IndexedDocument>> next = new LinkedHashMap<>();
      long taken = 0;
      for (; taken < Math.min(size, most) && rest.hasNext(); taken++) {
        IndexedDocument document = rest.next();
        if (!document.isLeftOut() && !document.isExpired()) {
          next.computeIfAbsent(Objects.requireNonNull(document.segment), _ -> new ArrayList<>())
              .add(document);
        }
      }
      budget.reserve(taken * Long.BYTES);
      for (var ofSegment : next.entrySet()) {
        offerMatches(plan.matcher(ofSegment.getKey()), ofSegment.getValue());
      }
      budget.reserve(-taken * Long.BYTES);
    }
  }

  private void offerMatches(DocumentMatcher matcher, List<IndexedDocument> documents)
      throws IOException {
    documents.sort(Comparator.comparingInt(document -> document.number));
    for (IndexedDocument document : documents) {
      budget.spend(16);
      double score = matcher.test().score(document.number);
      if (!Double.isNaN(score)) {
        total++;
        if (limit > 0) {
          offer(hit(document, score, 0, null));
        }
      }
    }
  }

  private void offer(Hit hit) {
    if (best.size() == limit && order.compare(hit, best.element()) > 0) {
      return;
    }
    best.add(hit);
    long growth = bytes(hit);
    boolean isPage = request.order() instanceof Order.ByKey;
    while (best.size() > limit || (isPage && best.size() > 1 && budget.isTight(growth))) {
      growth -= bytes(best.remove());
      limit = best.size(); // a page must not continue behind a key that it has dropped
    }
    budget.reserve(growth);
  }

  private void collectNearest(ParsedQuery.Knn knn) throws IOException {
    // With mostly expired documents, the list of the others tells whether a graph still pays.
    boolean isAll =
        query.filter() instanceof QueryNode.All && index.expiredDocuments() <= index.documents();
    List<IndexedDocument> among = isAll ? null : allMatches();
    Map<IndexedDocument, Double> nearest = index.vectors(knn.field()).nearest(knn, among, budget);
    ToDoubleFunction<IndexedDocument> distance =
        document -> nearest.getOrDefault(document, Double.NaN);
    distances.put(knn.distanceName(), distance);
    total = nearest.size();
    List<IndexedDocument> ascending = new ArrayList<>(nearest.keySet());
    ascending.sort(Comparator.comparingInt(document -> document.number));
    for (IndexSegment segment : segments) {
      DocumentMatcher matcher =
          request.content().scores() ? plan.matcher(segment) : DocumentMatcher.ALL;
      SortKeys sortKeys = sortKeys(segment);
      for (IndexedDocument document : ascending) {
        if (segment.equals(document.segment)) {
          double score = matcher.test().score(document.number);
          Hit hit = hit(document, score, distance.applyAsDouble(document), sortKeys.of(document));
          budget.spend(16);
          budget.reserve(bytes(hit));
          best.add(hit);
        }
      }
    }
  }

  private List<IndexedDocument> allMatches() throws IOException {
    List<IndexedDocument> matches = new ArrayList<>();
    for (IndexSegment segment : segments) {
      plan.matcher(segment)
          .forEach(
              segment,
              budget,
              (document, _) -> {
                budget.reserve(Long.BYTES);
                matches.add(document);
              });
    }
    return matches;
  }

  private SortKeys sortKeys(IndexSegment segment) throws IOException {
    if (!(request.order() instanceof Order.ByField(Bytes name, _))) {
      return _ -> null;
    }
    ToDoubleFunction<IndexedDocument> yielded = distances.get(name);
    if (yielded != null) {
      return document -> {
        double distance = yielded.applyAsDouble(document);
        return Double.isNaN(distance) ? null : Hit.sortKeyOf(distance);
      };
    }
    IndexField field = Objects.requireNonNull(index.definition().field(name));
    IndexSegment.Column column = segment.column(field);
    boolean isText = field.type() == IndexField.Type.TAG || field.type() == IndexField.Type.TEXT;
    return document -> {
      ByteBuffer value = column.read(document.number);
      if (value == null || (!isText && !value.hasRemaining())) {
        return null;
      }
      return isText
          ? sortKey(document, field, Bytes.copyOf(value))
          : Hit.sortKeyOf(value.getDouble());
    };
  }

  /** Completes a sort key, unless its start already excludes the document from the hits. */
  private Bytes sortKey(IndexedDocument document, IndexField field, Bytes start) {
    if (start.length() < AnalyzedDocument.keptSortBytes(field)) {
      return start;
    }
    Bytes last = query.knn() == null && best.size() == limit ? best.element().sortKey() : null;
    if (last != null
        && !last.startsWith(start)
        && order.compare(hit(document, 0, 0, start), best.element()) > 0) {
      return start;
    }
    budget.spend(1024);
    return AnalyzedDocument.sortKey(values.apply(document.key).get(field.position()));
  }

  private Hit hit(
      IndexedDocument document, double score, double distance, @Nullable Bytes sortKey) {
    return new Hit(document.key, request.needsScores() ? score : 0, distance, sortKey, List.of());
  }

  private long bytes(Hit hit) {
    return hit.bytes() + 100L * distances.size();
  }

  private Hit withDistances(Hit hit) {
    if (distances.isEmpty() || request.content().to() == 0) {
      return hit;
    }
    IndexedDocument document = Objects.requireNonNull(index.byKey().get(hit.key()));
    List<Bytes> fields = new ArrayList<>();
    distances.forEach((name, yielded) -> {
      double distance = yielded.applyAsDouble(document);
      if (!Double.isNaN(distance)) {
        Collections.addAll(fields, name, Bytes.utf8(SearchNumbers.format(distance)));
      }
    });
    return hit.with(fields);
  }
}
