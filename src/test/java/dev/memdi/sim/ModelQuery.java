package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.IndexAnswer;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A search, both as its arguments and as a filter and an order of documents.
 *
 * @param isRanked whether scores decide the order. The model has none, so it asks for all matches.
 * @param maxTotal the K of a KNN query
 */
record ModelQuery(
    boolean isJson,
    Filter filter,
    String options,
    Comparator<ModelDocument> order,
    boolean isRanked,
    int offset,
    int count,
    int maxTotal) {
  private static final int ALL = 1_000;
  private static final Comparator<ModelDocument> BY_KEY = Comparator.comparing(ModelDocument::key);
  private static final Filter ANY = new Filter("*", _ -> true);

  record Filter(String text, Predicate<ModelDocument> predicate) {
    static Filter tag(String tag) {
      return new Filter("@tag:{" + tag + "}", it -> it.items("tag").contains(tag));
    }
  }

  static ModelQuery all(boolean isJson) {
    return new ModelQuery(isJson, ANY, "", BY_KEY, false, 0, ALL, ALL);
  }

  static ModelQuery hashesWith(String tag) {
    return new ModelQuery(false, Filter.tag(tag), "", BY_KEY, false, 0, ALL, ALL);
  }

  static ModelQuery draw(RandomGenerator random) {
    boolean isJson = random.nextInt(3) == 0;
    Filter filter = random.nextInt(4) == 0 ? ANY : filter(random, 2);
    int offset = random.nextInt(3);
    int count = random.nextInt(8);
    int x = random.nextInt(10);
    int y = random.nextInt(10);
    String point = "PARAMS 2 p <%d,%d> SORTBY d".formatted(x, y);
    var nearest = by(it -> it.distance(x, y));
    return switch (random.nextInt(6)) {
      case 0 ->
          new ModelQuery(
              isJson, filter, "SORTBY n", by(ModelDocument::number), false, offset, count, ALL);
      case 1 ->
          new ModelQuery(
              isJson, filter, "SORTBY n DESC", by(it -> -it.number()), false, offset, count, ALL);
      case 2 -> {
        int k = random.nextInt(1, 6);
        var knn =
            new Filter(
                "(%s)=>[KNN %d @v $p AS d]".formatted(filter.text, k),
                filter.predicate.and(it -> !it.items("v").isEmpty()));
        yield new ModelQuery(isJson, knn, point, nearest, false, offset, count, k);
      }
      case 3 -> {
        var range =
            new Filter(
                "@v:[VECTOR_RANGE 25 $p]=>{$YIELD_DISTANCE_AS: d}", it -> it.distance(x, y) <= 25);
        yield new ModelQuery(isJson, range, point, nearest, false, offset, count, ALL);
      }
      default -> new ModelQuery(isJson, filter, "", BY_KEY, true, 0, ALL, ALL);
    };
  }

  /** NaN, which stands for a missing value, is last. */
  private static Comparator<ModelDocument> by(ToDoubleFunction<ModelDocument> value) {
    return Comparator.comparingDouble(value).thenComparing(BY_KEY);
  }

  private static Filter filter(RandomGenerator random, int depth) {
    int n = random.nextInt(3);
    return switch (random.nextInt(depth == 0 ? 5 : 9)) {
      case 0 -> Filter.tag("t" + n);
      case 1 -> new Filter("@n:[(%d 7]".formatted(n), it -> n < it.number() && it.number() <= 7);
      case 2 -> new Filter("@text:w" + n, it -> it.items("text").contains("w" + n));
      case 3 ->
          new Filter(
              "\"w0 w%d\"".formatted(n),
              it -> Collections.indexOfSubList(it.items("text"), List.of("w0", "w" + n)) >= 0);
      case 4 -> new Filter("ismissing(@tag)", it -> it.items("tag").isEmpty());
      case 5 -> {
        Filter inner = filter(random, depth - 1);
        yield new Filter("-(" + inner.text + ")", inner.predicate.negate());
      }
      default -> {
        Filter a = filter(random, depth - 1);
        Filter b = filter(random, depth - 1);
        yield n == 0
            ? new Filter("(%s) (%s)".formatted(a.text, b.text), a.predicate.and(b.predicate))
            : new Filter("(%s)|(%s)".formatted(a.text, b.text), a.predicate.or(b.predicate));
      }
    };
  }

  String index() {
    return isJson ? "json" : "hashes";
  }

  String allOptions() {
    return "DIALECT 2 LIMIT %d %d %s".formatted(offset, count, options);
  }

  boolean matches(ModelDocument document) {
    return document.isJson() == isJson && document.isIndexed() && filter.predicate.test(document);
  }

  List<ModelDocument> documentsIn(IndexAnswer.Hits answer) {
    Stream<ModelDocument> documents = answer.hits().stream().map(this::documentIn);
    return (isRanked ? documents.sorted(order) : documents).toList();
  }

  private ModelDocument documentIn(Hit hit) {
    List<Bytes> pairs = hit.fields();
    assertThat(pairs).as("ResultsMatchQuery: the content of %s", hit.key()).isNotEmpty();
    int afterDistance = pairs.getFirst().utf8().equals("d") ? 2 : 0;
    return isJson
        ? ModelDocument.ofJson(hit.key(), pairs.getLast())
        : ModelDocument.ofHash(hit.key(), pairs.subList(afterDistance, pairs.size()));
  }

  @Override
  public String toString() {
    return "%s '%s' %s".formatted(index(), filter.text, allOptions());
  }
}
