package dev.memdi.search.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.HitMerge;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.IndexRequest.Scoring;
import dev.memdi.search.shard.WordCounts;
import dev.memdi.testing.TestProfile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares random queries with a naive filter, and one shard with three, between random changes.
 */
class ShardIndexModelTest {
  private static final String SCHEMA =
      "t TEXT WEIGHT 0.3 u TEXT NOSTEM g TAG n NUMERIC INDEXMISSING p GEO v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";

  /** Words have the same stem if they have the same first three letters. */
  private static final List<String> WORDS =
      List.of("walk", "walks", "walking", "talk", "talking", "red", "king");

  private record Row(
      List<String> t, List<String> u, List<String> g, @Nullable Integer n, int place) {}

  private record Filter(String text, Predicate<Row> test) {}

  private final Random random = new Random(TestProfile.firstSeed());
  private final NavigableMap<String, Row> rows = new TreeMap<>();

  @Test
  void resultsEqualANaiveFilterAndIgnoreShardsAndSegments(@TempDir Path scratch) {
    try (var whole = new IndexFixture(SCHEMA);
        var onHeap = new IndexFixture(IndexFactory.inMemory(), SCHEMA);
        var inFiles = new IndexFixture(new IndexFactory(Runnable::run, 30, scratch), SCHEMA);
        var threaded =
            new IndexFixture(new IndexFactory(Thread.ofPlatform()::start, 7, null), SCHEMA)) {
      List<IndexFixture> shards = List.of(onHeap, inFiles, threaded);
      for (int round = 0; round < TestProfile.count(70, 2500); round++) {
        for (int i = 0; i < 3; i++) {
          int key = random.nextInt(150);
          change("k" + key, List.of(whole, shards.get(key % 3)));
        }
        Scoring scoring = Scoring.values()[round % Scoring.values().length];
        for (IndexFixture each : List.of(whole, onHeap, inFiles, threaded)) {
          each.scoring = scoring;
          each.vector = IndexFixture.floats(0);
        }
        Filter filter = filter(3);
        compareWithRows(whole, filter);
        comparePages(whole, filter.text(), 1 + round % 20);
        compareWithShards(whole, shards, filter.text());
        compareWithShards(whole, shards, "(" + filter.text() + ")=>[KNN 5 @v $q]");
      }
      rows.keySet().forEach(whole::remove);
      assertThat(whole.index.bytesAt(1)).isZero();
    }
    assertThat(scratch).isEmptyDirectory();
  }

  private void change(String key, List<IndexFixture> indexes) {
    if (random.nextInt(5) == 0) {
      rows.remove(key);
      indexes.forEach(index -> index.remove(key));
      return;
    }
    var row =
        new Row(
            words(7),
            words(3),
            words(3),
            random.nextInt(4) == 0 ? null : random.nextInt(-9, 9),
            random.nextInt(-20, 20));
    rows.put(key, row);
    for (IndexFixture index : indexes) {
      index.put(
          key,
          String.join(" ", row.t()),
          String.join(" ", row.u()),
          String.join(",", row.g()),
          row.n(),
          row.place() % 2 == 0 ? "0," + row.place() : row.place() + ",0",
          IndexFixture.floats(row.place()));
    }
  }

  private void compareWithRows(IndexFixture index, Filter filter) {
    Comparator<Row> descending =
        Comparator.comparingInt(row -> -Objects.requireNonNullElse(row.n(), -99));
    var found = index.search(filter.text(), new Order.ByField(Bytes.utf8("n"), true), 40);
    assertThat(found.total())
        .as(filter.text())
        .isEqualTo(rows.values().stream().filter(filter.test()).count());
    assertThat(IndexFixture.keys(found.hits()))
        .as(filter.text())
        .isEqualTo(first(40, filter, descending));
    assertThat(index.keys("(" + filter.text() + ")=>[KNN 5 @v $q]"))
        .isEqualTo(first(5, filter, Comparator.comparingInt(row -> Math.abs(row.place()))));
  }

  /** Pages have the same hits and scores as one search, and tell whether more follow. */
  private static void comparePages(IndexFixture index, String query, int size) {
    List<Hit> read = new ArrayList<>();
    for (boolean hasMore = true; hasMore; ) {
      Optional<Key> after = read.reversed().stream().findFirst().map(Hit::key);
      var page = index.search(query, new Order.ByKey(after), size);
      read.addAll(page.hits());
      hasMore = page.total() > page.hits().size();
    }
    assertThat(read)
        .as(query)
        .isEqualTo(index.search(query, new Order.ByKey(Optional.empty()), 1000).hits());
  }

  private List<String> first(int count, Filter filter, Comparator<Row> order) {
    return rows.entrySet().stream()
        .filter(row -> filter.test().test(row.getValue()))
        .sorted(Map.Entry.comparingByValue(order))
        .limit(count)
        .map(Map.Entry::getKey)
        .toList();
  }

  private static void compareWithShards(
      IndexFixture whole, List<IndexFixture> shards, String query) {
    long documents = 0;
    long length = 0;
    Map<Bytes, Long> frequencies = new HashMap<>();
    for (IndexFixture shard : shards) {
      shard.counts = Optional.of(WordCounts.WANTED);
      if (shard.ask(query, IndexFixture.BY_RANK, 9) instanceof WordCounts own) {
        documents += own.documents();
        length += own.length();
        own.frequencies().forEach((word, count) -> frequencies.merge(word, count, Long::sum));
      }
    }
    List<IndexAnswer.Hits> answers = new ArrayList<>();
    for (IndexFixture shard : shards) {
      shard.counts = Optional.of(new WordCounts(documents, length, frequencies));
      answers.add(shard.search(query, IndexFixture.BY_RANK, 9));
    }
    assertThat(HitMerge.merge(answers, IndexFixture.BY_RANK, 0, 9))
        .as(query)
        .isEqualTo(whole.search(query, IndexFixture.BY_RANK, 9));
  }

  private Filter filter(int depth) {
    if (depth == 0 || random.nextInt(4) == 0) {
      return leaf();
    }
    Filter a = filter(depth - 1);
    Filter b = filter(depth - 1);
    return switch (random.nextInt(6)) {
      case 0, 1 -> new Filter("(%s) (%s)".formatted(a.text(), b.text()), a.test().and(b.test()));
      case 2, 3 -> new Filter("(%s)|(%s)".formatted(a.text(), b.text()), a.test().or(b.test()));
      case 4 -> new Filter("(%s) ~(%s)".formatted(a.text(), b.text()), a.test());
      default -> new Filter("-(%s)".formatted(a.text()), a.test().negate());
    };
  }

  private Filter leaf() {
    List<String> words = words(3);
    String word = words.getFirst();
    String start = word.substring(0, 3);
    String end = word.substring(1);
    int size = random.nextInt(12);
    return switch (random.nextInt(15)) {
      case 0 ->
          new Filter(
              word,
              row -> row.u().contains(word) || row.t().stream().anyMatch(w -> w.startsWith(start)));
      case 1 ->
          new Filter("@u:" + word + "*", row -> row.u().stream().anyMatch(w -> w.startsWith(word)));
      case 2 -> new Filter("@t:*" + end, row -> row.t().stream().anyMatch(w -> w.endsWith(end)));
      case 3 ->
          new Filter(
              '"' + String.join(" ", words) + '"',
              row ->
                  Stream.of(row.t(), row.u())
                      .anyMatch(text -> Collections.indexOfSubList(text, words) >= 0));
      case 4 -> new Filter("@g:{" + word + "}", row -> row.g().contains(word));
      case 5 ->
          new Filter(
              "@g:{" + "x|".repeat(20) + String.join("|", words) + "}",
              row -> !Collections.disjoint(row.g(), words));
      case 6 ->
          new Filter("@g:{*" + end + "*}", row -> row.g().stream().anyMatch(w -> w.contains(end)));
      case 7 ->
          new Filter(
              "@n:[(-3 " + size + "]", row -> row.n() instanceof Integer n && n > -3 && n <= size);
      case 8 -> new Filter("ismissing(@n)", row -> row.n() == null);
      case 9 ->
          new Filter("@p:[0 0 " + (111 * size + 50) + " km]", row -> Math.abs(row.place()) <= size);
      case 10 ->
          new Filter("@n>=" + (size - 6), row -> row.n() instanceof Integer n && n >= size - 6);
      case 11 ->
          new Filter(
              "@u:%" + word + "%", row -> row.u().stream().anyMatch(w -> edits(w, word) <= 1));
      case 12 ->
          new Filter(
              "@g:{w'?" + end.charAt(0) + "*k*'}",
              row -> row.g().stream().anyMatch(w -> w.matches("." + end.charAt(0) + ".*k.*")));
      case 13 -> near(word, WORDS.get(size % WORDS.size()), size % 2, random.nextBoolean());
      default ->
          new Filter(
              "@v:[VECTOR_RANGE " + size * size + " $q]", row -> Math.abs(row.place()) <= size);
    };
  }

  private static int edits(String a, String b) {
    if (a.isEmpty() || b.isEmpty()) {
      return a.length() + b.length();
    } else if (a.charAt(0) == b.charAt(0)) {
      return edits(a.substring(1), b.substring(1));
    }
    int replaced = edits(a.substring(1), b.substring(1));
    return 1 + Math.min(replaced, Math.min(edits(a, b.substring(1)), edits(a.substring(1), b)));
  }

  private static Filter near(String first, String second, int slop, boolean inOrder) {
    return new Filter(
        "@u:(%s %s)=>{$slop: %d; $inorder: %s}".formatted(first, second, slop, inOrder),
        row -> {
          for (int i = 0; i < row.u().size(); i++) {
            for (int j = inOrder ? i + 1 : 0; j < row.u().size(); j++) {
              if (row.u().get(i).equals(first)
                  && row.u().get(j).equals(second)
                  && Math.abs(j - i) - 1 <= slop) {
                return true;
              }
            }
          }
          return false;
        });
  }

  private List<String> words(int most) {
    return random.ints(1L + random.nextInt(most), 0, WORDS.size()).mapToObj(WORDS::get).toList();
  }
}
