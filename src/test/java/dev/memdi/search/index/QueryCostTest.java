package dev.memdi.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Key;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.IndexRequest.Scoring;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the work and the memory of queries with many words. */
class QueryCostTest {
  private static final int PAGE = 25;
  private static final IndexFixture SMALL = filled(500, i -> "tea user" + i);
  private static final IndexFixture LARGE = filled(5000, i -> "tea user" + i);

  @AfterAll
  static void close() {
    SMALL.close();
    LARGE.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"tea", "user*", "%tee%", "*ser*", "w'u?er*'", "@g:{group*}", "tea -user7*"})
  void cursorTakesLinearWork(String query) {
    for (IndexFixture index : List.of(SMALL, LARGE)) {
      index.scoring = Scoring.BM25STD;
      List<Hit> all = index.search(query, new Order.ByKey(Optional.empty()), 5000).hits();
      index.steps = 0;
      assertThat(pages(index, query)).isNotEmpty().isEqualTo(all);
    }
    assertThat(LARGE.steps).isLessThan(12 * SMALL.steps);
  }

  @ParameterizedTest
  @CsvSource({"(tea user*)=>{$slop: 1}, BM25STD", "tea user*, TFIDF", "tea *ser*, BM25"})
  void positionsOfExpansionsTakeLinearWork(String query, Scoring scoring) {
    for (IndexFixture index : List.of(SMALL, LARGE)) {
      index.scoring = scoring;
      index.steps = 0;
      assertThat(index.search(query, IndexFixture.BY_RANK, 10).total())
          .isEqualTo(index.index.documents());
    }
    assertThat(LARGE.steps).isLessThan(12 * SMALL.steps);
  }

  @ParameterizedTest
  @CsvSource({
    "(tea user*)=>{$slop: 1}, BM25STD",
    "(%tee% *ser*)=>{$slop: 0; $inorder: true}, BM25STD",
    "tea user*, TFIDF",
    "tea *ser*, BM25",
    "@g:{all|a|b|c|d|e|f|g|h|i|j|k|l|m|n|o}, BM25STD",
    "@g:{group*|a|b|c|d|e|f|g|h|i|j|k|l|m|n|o}, BM25STD"
  })
  void laterPageCostsNoMoreAtTenTimesTheDocuments(String query, Scoring scoring) {
    long[] steps = new long[2];
    for (int i = 0; i < 2; i++) {
      try (var index =
          new IndexFixture(new IndexFactory(Runnable::run, 500, null), "t TEXT g TAG")) {
        for (int n = 0; n < (i == 0 ? 1000 : 10_000); n++) {
          index.put(10_000 + n, "tea " + "x ".repeat(n % 3) + "user" + n % 10, "all,group" + n);
        }
        index.scoring = scoring;
        List<Hit> all = index.search(query, new Order.ByKey(Optional.empty()), 10_000).hits();
        var later = new Order.ByKey(Optional.of(all.get(9).key()));
        index.search(query, later, 200);
        index.steps = 0;
        assertThat(index.search(query, later, 200).hits()).isEqualTo(all.subList(10, 210));
        steps[i] = index.steps;
      }
    }
    assertThat(steps[1]).isLessThan(steps[0] * 12 / 10);
  }

  @Test
  void laterPagesFindThePositionsInLongDocuments() {
    String query = "(tea user*)=>{$slop: 0}";
    try (var index =
        filled(200, i -> "x ".repeat(i) + (i % 3 == 0 ? "tea x user" : "tea user") + i)) {
      assertThat(IndexFixture.keys(pages(index, query)))
          .hasSize(133)
          .allMatch(key -> Integer.parseInt(key) % 3 > 0);
    }
  }

  @Test
  void commonAndRareExpansionsHaveTheirPositions() {
    IntFunction<String> text =
        i -> List.of("cup tea x tea#", "tea x cup tea#", "tea x cup x tea#").get(i % 3);
    try (var index =
        filled(
            new IndexFactory(Runnable::run, 450, null),
            900,
            i -> text.apply(i).replace("#", "" + i))) {
      assertThat(index.keys("(cup tea*)=>{$slop: 0}"))
          .hasSize(600)
          .allMatch(key -> Integer.parseInt(key) % 3 < 2);
    }
  }

  @Test
  void laterPagesHaveTheFrequenciesAndTheWritesSinceTheFirst() {
    try (var index = filled(700, i -> i % 9 == 0 ? "tea" : ("user" + i + " ").repeat(1 + i % 7))) {
      pages(index, "user*");
      index.put("new", "user1 user2", null);
      index.put(698, "tea", null);
      index.put(693, "users", null);
      index.remove(8);
      index.scoring = Scoring.DISMAX; // the score is the frequency

      List<Hit> read = pages(index, "user*");

      assertThat(IndexFixture.keys(read))
          .hasSize(622)
          .contains("693", "new")
          .doesNotContain("698", "8");
      assertThat(read)
          .filteredOn(hit -> !hit.key().bytes().utf8().matches("new|693"))
          .allMatch(hit -> hit.score() == 1 + Integer.parseInt(hit.key().bytes().utf8()) % 7);
    }
  }

  @Test
  void segmentKeepsNoMoreExpansionsThanItsDocumentsPayFor() {
    try (var index = filled(200, i -> "tea user" + i)) {
      var later = new Order.ByKey(Optional.of(Key.utf8("0")));
      IntStream.range(1, 200).forEach(i -> index.search("user" + i + "*", later, 1));
      index.steps = 0;
      index.search("user199*", later, 1);
      long ofKept = index.steps;
      index.search("user198*", later, 1);
      index.steps = 0;
      index.search("user1*", later, 1);

      assertThat(index.steps).isGreaterThan(ofKept + 200);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void unionOfTheMostWordsFitsIntoASmallHeap(int documents) {
    List<String> words = IntStream.range(0, 16_000).mapToObj(i -> "w" + i).toList();
    String query = String.join("|", words);
    try (var index = filled(documents, i -> i == 0 ? String.join(" ", words) : "w" + i)) {
      index.maxBytes = 16 << 20;
      assertThat(index.keys(query)).hasSize(documents);
    }
  }

  @Test
  void errorNamesTheCauseAndTheSettings() {
    String query = "user*|".repeat(100) + "tea";
    try (var index = filled(1000, i -> "tea user" + i)) {
      index.maxBytes = 80_000;
      assertThatThrownBy(() -> index.search(query, IndexFixture.BY_RANK, 1))
          .hasMessageContainingAll("fewer or more specific words", "memdi.limits.message")
          .hasMessageNotContaining("LIMIT");
      assertThatThrownBy(() -> index.hits("tea")).hasMessageContaining("lower its LIMIT");
    }
  }

  private static IndexFixture filled(int documents, IntFunction<String> text) {
    return filled(new IndexFactory(Runnable::run, 512, null), documents, text);
  }

  private static IndexFixture filled(
      IndexFactory factory, int documents, IntFunction<String> text) {
    var index = new IndexFixture(factory, "t TEXT g TAG");
    IntStream.range(0, documents).forEach(i -> index.put(i, text.apply(i), "group" + i));
    return index;
  }

  private static List<Hit> pages(IndexFixture index, String query) {
    List<Hit> read = new ArrayList<>();
    for (boolean hasMore = true; hasMore; ) {
      Optional<Key> after = read.reversed().stream().findFirst().map(Hit::key);
      var page = index.search(query, new Order.ByKey(after), PAGE);
      read.addAll(page.hits());
      hasMore = page.total() > page.hits().size();
    }
    return read;
  }
}
