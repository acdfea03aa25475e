package dev.memdi.routing.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.aggregate.AggregateBudget;
import dev.memdi.search.aggregate.AggregatePlan;
import dev.memdi.search.aggregate.Aggregation;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.testing.LiveHeap;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares what aggregations and their cursors count with their live heap, for each reducer. */
@Tag("long")
class AggregationFootprintTest {
  private static final int DOCUMENTS = 3000;
  private static final IndexDefinition INDEX =
      IndexDefinition.parse(words("i SCHEMA g TAG n NUMERIC"));
  private static final IndexRequest.QueryText ALL =
      new IndexRequest.QueryText(Bytes.utf8("*"), Map.of(), 2, false, IndexRequest.Scoring.BM25STD);
  private static final List<String> REDUCERS =
      List.of(
          "COUNT 0",
          "STDDEV 1 @n",
          "COUNT_DISTINCT 1 @n",
          "TOLIST 1 @n",
          "QUANTILE 2 @n 0.5",
          "FIRST_VALUE 3 @n BY @g",
          "RANDOM_SAMPLE 2 @n 1000");

  @Test
  void liveHeapIsNearTheEstimateForSmallAndLargeGroups() throws Exception {
    LiveHeap.check(AggregationFootprintTest.class);
  }

  public static void main(String[] unused) {
    LiveHeap heap = new LiveHeap();
    for (LiveHeap round : List.of(new LiveHeap(), heap)) { // the first loads the classes
      for (String reducer : REDUCERS) {
        for (int groups : new int[] {2, DOCUMENTS}) {
          measure(round, "GROUPBY 1 @g REDUCE " + reducer + " AS r", groups);
        }
      }
      measure(round, "LOAD 2 @g @n SORTBY 1 @n MAX " + DOCUMENTS, DOCUMENTS);
    }
    heap.report();
  }

  private static void measure(LiveHeap heap, String steps, int groups) {
    long before = LiveHeap.bytes();
    var cursor =
        new AggregateCursor(
            "owner",
            1,
            new AggregatePlan.Paging(1, Duration.ZERO),
            0,
            new AggregateCursor.Stored(run(heap, before, steps, groups), true));
    heap.compare("cursor of %s, %d groups".formatted(steps, groups), before, cursor.bytes());
    Reference.reachabilityFence(cursor);
  }

  private static List<List<ReplyValue>> run(LiveHeap heap, long before, String steps, int groups) {
    AtomicLong counted = new AtomicLong();
    var aggregation =
        new Aggregation(
            AggregatePlan.parse(new SearchArguments(words(steps)), _ -> false),
            INDEX,
            ALL.parse(INDEX),
            ALL,
            new AggregateBudget(Long.MAX_VALUE, more -> counted.addAndGet(more) >= 0, () -> false),
            new SplittableRandom(1));
    for (int n = 0; n < DOCUMENTS; n++) {
      List<Bytes> fields = new ArrayList<>();
      for (IndexRequest.Returned field : aggregation.content().fields()) {
        fields.add(field.name());
        fields.add(Bytes.utf8(field.source().utf8().equals("g") ? "g" + n % groups : "" + n));
      }
      assertThat(aggregation.add(List.of(new Hit(Key.utf8("d" + n), 0, 0, null, fields)))).isTrue();
    }
    heap.compare("%s, %d groups".formatted(steps, groups), before, counted.get());
    return aggregation.finish(DOCUMENTS).rows();
  }

  private static List<Bytes> words(String text) {
    return Stream.of(text.split(" ")).map(Bytes::utf8).toList();
  }
}
