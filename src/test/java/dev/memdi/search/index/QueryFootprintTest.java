package dev.memdi.search.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.search.SearchException;
import dev.memdi.search.query.Proximity;
import dev.memdi.search.query.QueryModifiers;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.IndexRequest.Scoring;
import dev.memdi.testing.LiveHeap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the least memory with which a query runs with its live heap, for each kind of clause.
 */
@Tag("long")
class QueryFootprintTest {
  static final String SCHEMA =
      "t TEXT g TAG INDEXMISSING n NUMERIC p GEO v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";
  private static final int DOCUMENTS = 600;
  private static final int CLAUSES = 40;

  static final Map<String, String> ROWS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("All", "*"),
              Map.entry("None", "@n:[2 1]"),
              Map.entry("And", "green tea"),
              Map.entry("Near", "(green tea) => {$slop: 1}"),
              Map.entry("Or", "green | lot1"),
              Map.entry("Not", "-lot1"),
              Map.entry("Maybe", "~green"),
              Map.entry("Weighted", "(green) => {$weight: 2}"),
              Map.entry("Word", "lot10*"),
              Map.entry("Phrase", "\"green tea\""),
              Map.entry("Tag", "@g:{g1*}"),
              Map.entry("Range", "@n:[0 500]"),
              Map.entry("Circle", "@p:[1 1 10 km]"),
              Map.entry("Missing", "ismissing(@g)"),
              Map.entry("VectorRange", "@v:[VECTOR_RANGE 100000 $q]")));

  private final IndexFixture fixture =
      new IndexFixture(new IndexFactory(Runnable::run, 300, null), SCHEMA);
  private final LiveHeap heap = new LiveHeap();

  @Test
  void liveHeapIsNearTheEstimateForManyClausesAndManyHits() throws Exception {
    LiveHeap.check(QueryFootprintTest.class);
  }

  public static void main(String[] unused) {
    new QueryFootprintTest().measureAll();
  }

  private void measureAll() {
    for (int i = 0; i < DOCUMENTS; i++) {
      String tag = i % 2 == 0 ? null : "g" + i;
      fixture.put("key:" + i, "green tea of lot" + i, tag, i, "1,1", IndexFixture.floats(i, 0));
    }
    fixture.vector = IndexFixture.floats(0, 0);
    for (Scoring scoring : new Scoring[] {Scoring.BM25STD, Scoring.TFIDF}) {
      fixture.scoring = scoring;
      ROWS.forEach((kind, clause) -> {
        // All and None hold nothing, and the parser drops them from longer queries.
        if (!kind.matches("All|None")
            && (scoring != Scoring.TFIDF || kind.matches("Word|Phrase|And"))) {
          String many = String.join(" | ", Collections.nCopies(CLAUSES, "(" + clause + ") green"));
          measure(scoring + " " + kind, many, IndexFixture.BY_RANK, 1);
        }
      });
    }
    fixture.scoring = Scoring.BM25STD;
    List<String> rare = IntStream.range(0, DOCUMENTS).mapToObj(i -> "lot" + i).toList();
    measure("rare words", String.join("|", rare), IndexFixture.BY_RANK, 1);
    measure("near expansions", "(tea lot*)=>{$slop: 1} ".repeat(CLAUSES), IndexFixture.BY_RANK, 1);
    fixture.scoring = Scoring.TFIDF;
    measure("all hits", "*", IndexFixture.BY_RANK, DOCUMENTS);
    measure("sorted hits", "*", new Order.ByField(Bytes.utf8("t"), true), DOCUMENTS);
    measure("a page", "green", new Order.ByKey(Optional.empty()), DOCUMENTS);
    measure("nearest", "green=>[KNN 600 @v $q]", IndexFixture.BY_RANK, DOCUMENTS);
    List<Bytes> keys = IntStream.range(0, DOCUMENTS).mapToObj(i -> Bytes.utf8("key:" + i)).toList();
    fixture.modifiers =
        new QueryModifiers(Optional.empty(), List.of(), keys, Proximity.ANY, List.of());
    measure("Keys", "green", IndexFixture.BY_RANK, 1);
    heap.report();
  }

  /** A query asks at short intervals whether it is late. Some of these calls measure the heap. */
  private void measure(String what, String query, Order order, int limit) {
    fixture.isLate = () -> false;
    fixture.maxBytes = Long.MAX_VALUE;
    int hits = fixture.search(query, order, limit).hits().size();
    long counted = 0;
    for (long step = 1 << 26; step > counted / 16; step /= 2) {
      fixture.maxBytes = counted + step;
      counted += finds(hits, query, order, limit) ? 0 : step;
    }
    fixture.maxBytes = Long.MAX_VALUE;
    long needed = counted;
    long before = LiveHeap.bytes();
    int[] calls = {0};
    fixture.isLate =
        () -> {
          if (Integer.bitCount(++calls[0]) == 1) {
            heap.compare(what, before, needed);
          }
          return false;
        };
    fixture.search(query, order, limit);
    assertThat(calls[0]).as(what).isPositive();
  }

  private boolean finds(int hits, String query, Order order, int limit) {
    try {
      return fixture.search(query, order, limit).hits().size() == hits;
    } catch (SearchException tooLittleMemory) {
      return false;
    }
  }
}
