package dev.memdi.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.DocumentReader;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SourceDocument;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.query.QueryModifiers;
import dev.memdi.search.query.QueryNode;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.IndexRequest.Scoring;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShardIndexTest {
  private final IndexFixture docs = new IndexFixture("t TEXT INDEXEMPTY g TAG");

  @AfterEach
  void close() {
    docs.close();
  }

  @Test
  void scoresFollowTheirFormulas() {
    docs.put("a", "tea tea cup");
    docs.put("b", "cup");
    assertThat(score(Scoring.BM25STD, "tea"))
        .isCloseTo(Math.log(2) * 2 * 2.2 / (2 + 1.2 * (0.25 + 0.75 * 3 / 2)), within(1e-12));
    assertThat(score(Scoring.TFIDF, "tea cup")).isEqualTo(1.5);
    assertThat(score(Scoring.DISMAX, "tea|cup")).isEqualTo(2);
    assertThat(score(Scoring.DOCSCORE, "tea")).isEqualTo(1);
  }

  @Test
  void tfidfIsDividedByTheDistanceBetweenClauses() {
    docs.put("a", "tea one two cups three four five pot");
    assertThat(score(Scoring.TFIDF, "tea cup")).isEqualTo(2.0 / 3);
    assertThat(score(Scoring.TFIDF, "tea cu* pot")).isEqualTo(3.0 / 5);
    assertThat(score(Scoring.TFIDF, "pot (tea cup)")).isEqualTo(3.0 / 5);
    assertThat(score(Scoring.TFIDF, "tea (pot | cup)")).isEqualTo(3.0 / 3);
    assertThat(score(Scoring.TFIDF, "tea | (one absent) | pot")).isEqualTo(2.0 / 7);
  }

  @Test
  void tfidfCountsAWordAndItsStem() {
    docs.put("a", "walking");
    assertThat(score(Scoring.TFIDF, "walking")).isEqualTo(2);
    assertThat(score(Scoring.TFIDF, "walks")).isEqualTo(1);
  }

  @Test
  void tfidfScoresAPrefixByItsFirstExpansion() {
    docs.put("a", "teapot teapot teacup");
    docs.put("b", "teapot");
    docs.put("c", "teapot");
    docs.put("d", "teacup");
    docs.scoring = Scoring.TFIDF;
    assertThat(docs.keys("tea*")).containsExactly("b", "c", "d", "a");
    docs.put("e", "teas");
    assertThat(docs.keys("tea*")).startsWith("e");
  }

  @Test
  void tfidfMeasuresDistancesFromTheRarestClauseAndWithoutUnknownWords() {
    docs.put("a", "tea cup one two pot");
    assertThat(score(Scoring.TFIDF, "absent | (tea pot)")).isEqualTo(2.0 / 4);
    docs.put("b", "cup");
    assertThat(score(Scoring.TFIDF, "tea cup pot")).isEqualTo(3.0 / 5);
  }

  @Test
  void longValuesAreSortedByAllTheirBytes() {
    for (int i = 10; i < 50; i++) {
      String value = (i % 2 == 0 ? "x" : "y").repeat(300) + (99 - i);
      docs.put(i, value, value);
    }
    for (Bytes field : List.of(Bytes.utf8("t"), Bytes.utf8("g"))) {
      assertThat(IndexFixture.keys(docs.search("*", new Order.ByField(field, false), 2).hits()))
          .containsExactly("48", "46");
      assertThat(IndexFixture.keys(docs.search("*", new Order.ByField(field, true), 2).hits()))
          .containsExactly("11", "13");
    }
  }

  @Test
  void oneLongWordDoesNotKeepALargeDocumentOnTheHeap() {
    docs.put("a", "tea ".repeat(100_000) + "x".repeat(33_000));
    assertThat(docs.index.bytesAt(1)).isLessThan(1000);
    assertThat(docs.index.lastError()).contains("32 KiB");
  }

  @Test
  void longTagsIgnoreCase() {
    docs.put("a", "tea", "x" + "Ж".repeat(40_000));
    assertThat(docs.keys("@g:{x" + "ж".repeat(40_000) + "}")).containsExactly("a");
  }

  @Test
  void verbatimQueryIgnoresStems() {
    docs.put("a", "walking");
    docs.put("b", "walks");
    assertThat(docs.keys("walks")).containsExactly("a", "b");
    docs.verbatim = true;
    assertThat(docs.keys("walks")).containsExactly("b");
  }

  @Test
  void emptyWordMatchesOnlyAnEmptyText() {
    docs.put("a", "");
    docs.put("b", "the");
    assertThat(docs.keys("@t:\"\"")).containsExactly("a");
  }

  @Test
  void unchangedValuesOnlyUpdateTheRevision() {
    docs.put("a", "tea");
    var indexed = docs.index.byKey().get(Key.utf8("a"));
    docs.put("a", "tea");
    assertThat(docs.index.byKey().get(Key.utf8("a"))).isSameAs(indexed);
    assertThat(docs.index.revision(Key.utf8("a"))).isEqualTo(2);
  }

  @Test
  void documentWithTooManyWordsFailsAloneUntilItIsReplaced() {
    docs.put("a", "tea");
    docs.put("b", "tea");
    docs.put("a", "cups ".repeat(600_000));
    assertThat(docs.keys("*")).isEqualTo(docs.keys("tea")).containsExactly("b");
    assertThat(docs.index.failures()).isOne();
    assertThat(docs.index.lastError()).contains("too many words");
    docs.put("a", "tea");
    assertThat(docs.keys("tea")).containsExactly("a", "b");
    assertThat(docs.index.failures()).isZero();
  }

  @Test
  void termsBeyondLucenesLimitAreSearchable() {
    String start = "x".repeat(33_000);
    for (int i = 10; i < 30; i++) {
      docs.put(i % 2, "tea", start + i);
    }
    assertThat(docs.keys("@g:{*28}")).containsExactly("0");
    assertThat(docs.keys("tea")).containsExactly("0", "1");
    docs.remove(0);
    docs.remove(1);
    assertThat(docs.index.bytesAt(1)).isZero();
  }

  @Test
  void tagValuesOmitRemovedDocuments() {
    fill(40);
    IntStream.range(1, 39).forEach(docs::remove);
    assertThat(docs.index.tagValues(Bytes.utf8("g"), 1000, () -> false).values())
        .map(Bytes::utf8)
        .containsExactly("g0", "g39");
  }

  @Test
  void pagesAtTheMemoryBoundReturnEachKeyOnce() {
    fill(100);
    List<String> all = docs.keys("*");
    docs.maxBytes = 8000;
    for (String query : List.of("*", "tea")) {
      List<Hit> read = new ArrayList<>();
      while (read.size() < all.size()) {
        var after = read.reversed().stream().findFirst().map(Hit::key);
        List<Hit> page = docs.search(query, new Order.ByKey(after), 1000).hits();
        assertThat(page).hasSizeBetween(1, 50);
        read.addAll(page);
      }
      assertThat(IndexFixture.keys(read)).isEqualTo(all);
    }
    assertThatThrownBy(() -> docs.hits("tea")).hasMessageContaining("8000 bytes");
  }

  @Test
  void laterPageDoesNotVisitAllMatches() {
    fill(1100);
    docs.isLate = () -> true; // asked only after much work
    for (String query : List.of("*", "-absent")) {
      var page = docs.search(query, new Order.ByKey(Optional.of(Key.utf8("5"))), 2);
      assertThat(IndexFixture.keys(page.hits())).containsExactly("50", "500");
      assertThat(page.total()).isGreaterThan(2);
    }
  }

  @Test
  void expansionEndsAtTheMemoryBoundAndAtTheDeadline() {
    docs.put(
        "a", IntStream.range(0, 5000).mapToObj(i -> "lot" + i).collect(Collectors.joining(" ")));
    docs.maxBytes = 8000;
    assertThatThrownBy(() -> docs.hits("lot*")).hasMessageContaining("8000 bytes");
    docs.isLate = () -> true;
    assertThatThrownBy(() -> docs.hits("*none")).hasMessageContaining("Timeout");
    assertThat(docs.keys("lot7")).containsExactly("a");
  }

  @Test
  @Tag("long")
  void rareTagSparesTheScanOfACommonWord() {
    fill(5000);
    docs.hits("tea");
    docs.remove(3);
    docs.isLate = () -> true; // asked only after much work

    assertThat(docs.keys("tea @g:{g700}")).containsExactly("700");
    assertThatThrownBy(() -> docs.search("tea", IndexFixture.BY_RANK, 1))
        .hasMessageContaining("Timeout");
  }

  @Test
  void positionsOfNearWordsCountTowardsTheMemory() {
    try (var one = new IndexFixture("t TEXT")) {
      one.put("k", "x ".repeat(50_000));
      one.maxBytes = 1 << 20;
      String words = "(" + "x ".repeat(20) + ")";

      assertThat(one.keys(words)).containsExactly("k");
      assertThatThrownBy(() -> one.keys(words + "=>{$slop: 0}")).hasMessageContaining("memory");
    }
  }

  @Test
  void eachKindOfClauseHasARowThatMeasuresItsHeap() {
    assertThat(QueryNode.class.getPermittedSubclasses())
        .extracting(Class::getSimpleName)
        .filteredOn(
            kind -> !kind.equals("Keys")) // only an option makes it, which is measured apart
        .containsExactlyInAnyOrderElementsOf(QueryFootprintTest.ROWS.keySet());
    Map<Bytes, Bytes> parameters = Map.of(Bytes.utf8("q"), IndexFixture.floats(0, 0));
    try (var measured = new IndexFixture(QueryFootprintTest.SCHEMA)) {
      QueryFootprintTest.ROWS.forEach((kind, query) ->
          assertThat(
                  ParsedQuery.parse(
                          measured.definition,
                          Bytes.utf8(query),
                          parameters,
                          2,
                          QueryModifiers.NONE)
                      .filter())
              .asString()
              .startsWith(kind + "["));
    }
  }

  /** Otherwise the copy of a full node's indexes would not fit into an empty node. */
  @ParameterizedTest
  @ValueSource(ints = {8, 24, 80, 400})
  void eightShardsCountHardlyMoreThanOne(int documents) {
    assertThat(bytesOfShard(8, documents / 8) * 8).isLessThan(bytesOfShard(1, documents) * 21 / 20);
  }

  private static long bytesOfShard(int shards, int documents) {
    var definition =
        IndexDefinition.parse(Stream.of("i", "SCHEMA", "t", "TEXT").map(Bytes::utf8).toList());
    String words = IntStream.range(0, 100).mapToObj(i -> "w" + i).collect(Collectors.joining(" "));
    var values = new DocumentReader(definition).values(SourceDocument.hash(_ -> Bytes.utf8(words)));
    try (ShardIndex index = IndexFactory.inMemory().open(definition, shards)) {
      IntStream.range(0, documents).forEach(i -> index.put(Key.utf8("key" + i), 1, values));
      return index.bytesAt(1);
    }
  }

  @Test
  void factoryWorksWithoutLuceneAndNamesItsJars() throws Exception {
    URL[] classes = {IndexFactory.class.getProtectionDomain().getCodeSource().getLocation()};
    try (var loader = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
      Class<?> type = loader.loadClass(IndexFactory.class.getName());
      Object factory = type.getMethod("inMemory").invoke(null);
      var open =
          type.getMethod("open", loader.loadClass(IndexDefinition.class.getName()), int.class);
      assertThatThrownBy(() -> open.invoke(factory, null, 1))
          .cause()
          .hasMessageContaining("lucene-core and lucene-analysis-common");
    }
  }

  private void fill(int count) {
    IntStream.range(0, count).forEach(i -> docs.put(i, "tea", "g" + i));
  }

  private double score(Scoring scoring, String query) {
    docs.scoring = scoring;
    return docs.hits(query).getFirst().score();
  }
}
