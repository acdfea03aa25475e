package dev.memdi.search.aggregate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.SearchException;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.IndexRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AggregationTest {
  private static final IndexDefinition INDEX =
      IndexDefinition.parse(words("i SCHEMA kind TAG price NUMERIC brand TEXT SORTABLE"));
  private static final List<Map<String, String>> SHOP =
      List.of(
          Map.of("kind", "a", "price", "10", "brand", "Acme"),
          Map.of("kind", "b", "price", "9", "brand", "ACME"),
          Map.of("kind", "a", "price", "10.0"),
          Map.of("kind", "a"),
          Map.of("price", "2.5", "note", "x"));
  private static final List<Map<String, String>> MANY =
      IntStream.range(0, 1000).mapToObj(i -> Map.of("kind", "k" + i % 2, "price", "" + i)).toList();

  private static final IndexRequest.QueryText ALL =
      new IndexRequest.QueryText(Bytes.utf8("*"), Map.of(), 2, false, IndexRequest.Scoring.BM25STD);

  private boolean isLate;
  private boolean nodeIsFull;
  private IndexDefinition index = INDEX;

  private static List<Bytes> words(String text) {
    return Stream.of(text.split(" ")).map(Bytes::utf8).toList();
  }

  static String show(ReplyValue value) {
    return switch (value) {
      case ReplyValue.Bulk bulk -> bulk.bytes().utf8();
      case ReplyValue.Aggregate list ->
          list.items().stream()
              .map(AggregationTest::show)
              .collect(Collectors.joining(" ", "[", "]"));
      default -> "nil";
    };
  }

  private String run(List<Map<String, String>> documents, String steps) {
    AggregatePlan plan = AggregatePlan.parse(new SearchArguments(words(steps)), _ -> false);
    Aggregation run =
        new Aggregation(
            plan,
            index,
            ALL.parse(index),
            ALL,
            new AggregateBudget(20_000, _ -> !nodeIsFull, () -> isLate),
            new SplittableRandom(1));
    int at = 0;
    while (at < documents.size() && run.add(List.of(hit(at, documents.get(at), run.content())))) {
      at++;
    }
    Aggregation.Rows result = run.finish(documents.size());
    return result.total()
        + result.rows().stream()
            .map(row -> " " + show(ReplyValue.array(row)))
            .collect(Collectors.joining());
  }

  private static Hit hit(int number, Map<String, String> document, IndexRequest.Content content) {
    List<Bytes> fields = new ArrayList<>();
    if (content.whole()) {
      new TreeMap<>(document).forEach((name, value) -> fields.addAll(words(name + " " + value)));
    }
    for (IndexRequest.Returned field : content.fields()) {
      if (document.get(field.source().utf8()) instanceof String value) {
        fields.addAll(List.of(field.name(), Bytes.utf8(value)));
      }
    }
    return new Hit(Key.utf8("d" + number), content.scores() ? number : 0, 0, null, fields);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          GROUPBY 1 @kind REDUCE COUNT 0 AS n; 3 [kind a n 3] [kind b n 1] [kind nil n 1]
          GROUPBY 0 REDUCE sum 1 @price; 1 [__generated_aliassumprice 31.5]
          GROUPBY 0 REDUCE AVG 1 price AS a REDUCE COUNT_DISTINCT 1 price AS d; 1 [a 7.875 d 3]
          GROUPBY 0 REDUCE MIN 1 @price AS a REDUCE MAX 1 @price AS b; 1 [a 2.5 b 10]
          GROUPBY 0 REDUCE STDDEV 1 @price AS s REDUCE COUNT_DISTINCTISH 1 @kind AS d; 1 [s 3.6142080737 d 2]
          GROUPBY 0 REDUCE QUANTILE 2 @price 0.5 REDUCE QUANTILE 2 @price 0 AS q; 1 [__generated_aliasquantileprice,0.5 9 q 2.5]
          GROUPBY 0 REDUCE FIRST_VALUE 4 @price BY @kind DESC AS a REDUCE FIRST_VALUE 1 @price AS b; 1 [a 9 b 10]
          GROUPBY 0 REDUCE FIRST_VALUE 3 @kind BY @price AS cheapest; 1 [cheapest nil]
          GROUPBY 0 REDUCE RANDOM_SAMPLE 2 @price 9 AS all; 1 [all [10 9 10 2.5]]
          LOAD 1 @price FILTER exists(@price) APPLY split(@price,'.') AS part GROUPBY 1 @part; 4 [part 10] [part 2] [part 5] [part 9]
          GROUPBY 0 REDUCE TOLIST 1 @price AS all; 1 [all [2.5 9 10]]
          GROUPBY 0 REDUCE TOLIST 1 @kind AS k GROUPBY 1 @k; 2 [k a] [k b]
          GROUPBY 1 @kind REDUCE COUNT 0 AS n FILTER @n>1 APPLY @n*2 AS n; 1 [kind a n 6]
          GROUPBY 1 @brand; 2 [brand acme] [brand nil]
          LOAD 1 @brand GROUPBY 1 @brand; 3 [brand ACME] [brand Acme] [brand nil]
          SORTBY 2 @price DESC; 5 [price 10] [price 10] [price 9] [price 2.5] []
          SORTBY 2 @price DESC MAX 2 LOAD 3 @__key AS k; 5 [price 10 k d0] [price 10 k d2]
          SORTBY 3 @kind DESC @price LIMIT 1 1; 5 [kind a price 10]
          SORTBY 1 @price FILTER @price>5 LIMIT 0 1; 4 [price 9]
          LOAD * FILTER exists(@note) APPLY @price*2 AS price; 1 [note x price 5]
          LOAD * LIMIT 4 9; 5 [note x price 2.5]
          SORTBY 2 @__score DESC MAX 1 ADDSCORES; 5 [__score 4]
          LIMIT 1 2 GROUPBY 0 REDUCE COUNT 0 AS n; 1 [n 2]
          LIMIT 0 0; 5
          LOAD 1 price FILTER exists(@price) LIMIT 0 0; 4
          """)
  void stepsRunInTheirOrder(String steps, String expected) {
    assertThat(run(SHOP, steps)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          WITHSCHEMA; WITHSCHEMA is not supported
          GROUPBY 0 REDUCE hll 1 @price; REDUCE HLL is not supported
          GROUPBY 0 REDUCE QUANTILE 2 @price 1.5; from 0 to 1
          GROUPBY 0 REDUCE FIRST_VALUE 2 @price DESC; BY PROPERTY
          GROUPBY 0 REDUCE SUM 0; Bad arguments for SUM
          GROUPBY 1 @kind REDUCE COUNT 0 AS kind; more than once
          GROUPBY 1 @kind SORTBY 1 @price; `price` not loaded
          GROUPBY 1 @kind LOAD *; after GROUPBY
          APPLY @price AS p; `price` not loaded
          SORTBY 1 @note; `note` not loaded
          SORTBY 0; SORTBY
          LIMIT -1 1; LIMIT
          """)
  void invalidStepsAreRefusedEvenWithoutDocuments(String steps, String expected) {
    assertThatThrownBy(() -> run(List.of(), steps))
        .isInstanceOf(SearchException.class)
        .hasMessageContaining(expected);
  }

  @Test
  void jsonValuesOutsideTheSchemaSortAsNumbersAndKeepTheirText() {
    index = IndexDefinition.parse(words("i ON JSON SCHEMA $.kind TAG"));
    var documents = Stream.of("10", "9", "1.10", "1.1").map(it -> Map.of("$.v", it)).toList();
    assertThat(run(documents, "LOAD 3 $.v AS v GROUPBY 1 @v SORTBY 1 @v"))
        .isEqualTo("4 [v 1.1] [v 1.10] [v 9] [v 10]");
  }

  @Test
  void onlyRetainedRowsCountAsMemory() {
    assertThat(run(MANY, "GROUPBY 1 @kind REDUCE COUNT 0 AS n")).endsWith("[kind k1 n 500]");
    assertThat(run(MANY, "SORTBY 2 @price DESC")).endsWith("[price 990]");
    assertThat(run(MANY, "SORTBY 1 @price APPLY 1 AS x LIMIT 20 1")).endsWith("[price 20 x 1]");
    for (String steps :
        List.of(
            "LOAD *",
            "GROUPBY 1 @price LIMIT 0 1",
            "SORTBY 1 @price LIMIT 900 1",
            "GROUPBY 0 REDUCE COUNT_DISTINCT 1 @price")) {
      assertThatThrownBy(() -> run(MANY, steps)).hasMessageContaining("command-memory");
    }
  }

  @Test
  void productOfListsEndsAtTheMemoryBound() {
    String steps = "GROUPBY 0 REDUCE TOLIST 1 @kind AS k GROUPBY 40" + " @k".repeat(40);
    assertThatThrownBy(() -> run(SHOP, steps)).hasMessageContaining("command-memory");
  }

  @Test
  void onlyALargeRunYieldsToOthers() {
    String large = "LOAD 1 price LIMIT 0 100";
    assertThat(run(MANY, large)).startsWith("1000 ").endsWith("[price 99]");
    nodeIsFull = true;
    assertThatThrownBy(() -> run(MANY, large)).hasMessageStartingWith("BUSY");
  }

  @Test
  void runEndsAtItsDeadline() {
    isLate = true;
    assertThatThrownBy(() -> run(MANY, "FILTER 0")).hasMessageContaining("Timeout");
  }

  @Test
  void sizeOfThePlanIsBounded() {
    assertThatThrownBy(() -> run(SHOP, "FILTER 1 ".repeat(129))).hasMessageContaining("128 steps");
    assertThatThrownBy(() -> run(SHOP, "LOAD 1025" + " a".repeat(1025)))
        .hasMessageContaining("1024 properties");
  }
}
