package dev.memdi.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.IndexedValue;
import dev.memdi.search.VectorOptions;
import dev.memdi.search.VectorOptions.Metric;
import dev.memdi.search.shard.Hit;
import dev.memdi.testing.TestProfile;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VectorIndexTest {
  private static final String SCHEMA =
      "g TAG v VECTOR HNSW 8 TYPE FLOAT32 DIM 4 DISTANCE_METRIC L2 EF_CONSTRUCTION 20 exact VECTOR FLAT 6 TYPE FLOAT32 DIM 4 DISTANCE_METRIC L2";

  private final Random random = new Random(1);

  @Test
  void distancesFollowRedisFormulas() {
    assertThat(distance("FLOAT32", "L2", 1, 2, 4, 6)).isEqualTo("25");
    assertThat(distance("FLOAT32", "IP", 1, 2, 4, 6)).isEqualTo("-15");
    assertThat(distance("FLOAT32", "COSINE", 3, 4, 1, 0)).isEqualTo("0.40000000596");
    assertThat(distance("FLOAT64", "COSINE", 3, 4, 1, 0)).isEqualTo("0.4");
    assertThat(distance("FLOAT32", "COSINE", 0.1, 0.7, 0.1, 0.7)).isEqualTo("0");
    assertThat(distance("FLOAT32", "COSINE", 0, 0, 1, 0)).isEqualTo("1");
    assertThat(distance("FLOAT32", "L2", 1e30, 0, 0, 1)).isEqualTo("inf");
    assertThat(distance("FLOAT64", "L2", 1e100, 0, 0, 0)).isEqualTo("1e+200");
    assertThat(distance("FLOAT64", "L2", new double[2 * VectorOptions.MAX_DIMENSIONS]))
        .isEqualTo("0");
  }

  /**
   * The vectors of a document are near each other, so those that a graph finds first have few
   * owners.
   */
  @Test
  void documentWithSeveralVectorsCountsOnceByItsNearest() {
    try (var docs = new IndexFixture(SCHEMA)) {
      for (int key = 0; key < 40; key++) {
        int place = 10 * key;
        var blobs =
            new IndexedValue.Vectors(
                IntStream.rangeClosed(0, 200)
                    .mapToObj(i -> IndexFixture.floats(place + (200 - i) / 64.0, 0, 0, 0))
                    .toList());
        var tag = new IndexedValue.Tags(List.of(Bytes.utf8("g" + key % 2)), Bytes.EMPTY);
        docs.index.put(Key.utf8("k" + key), 1, List.of(tag, blobs, blobs));
      }
      docs.tidy();
      docs.vector = IndexFixture.floats(0, 0, 0, 0);

      for (String field : List.of("@v", "@exact")) {
        assertThat(docs.hits("*=>[KNN 3 " + field + " $q]"))
            .map(Hit::distance)
            .containsExactly(0.0, 100.0, 400.0);
        assertThat(docs.keys("@g:{g1}=>[KNN 2 " + field + " $q]")).containsExactly("k1", "k3");
        assertThat(docs.keys(field + ":[VECTOR_RANGE 100 $q]")).containsExactly("k0", "k1");
      }
      IntStream.range(0, 40).forEach(key -> docs.remove("k" + key));
      assertThat(docs.index.bytesAt(1)).isZero();
    }
  }

  @Test
  @Tag("long")
  void recallHoldsWhileAGraphIsBuiltAndReplaced(@TempDir Path scratch) {
    try (var docs = new IndexFixture(IndexFactory.inDirectory(scratch), SCHEMA)) {
      for (int round = 0; round < TestProfile.count(7, 40); round++) {
        for (int i = 0; i < 500; i++) {
          put(docs, (round * 500 + i) % 1500, randomVector());
          docs.index.tidy();
        }
        assertThat(recall(docs, "*")).isGreaterThanOrEqualTo(0.95);
        assertThat(recall(docs, "(-@g:{0})")).isGreaterThanOrEqualTo(0.95);
        assertThat(recall(docs, "@g:{0}")).isEqualTo(1);
      }
      docs.tidy();
      docs.put(0, "other", IndexFixture.floats(1, 2, 3, 4));
      assertThat(docs.index.needsTidying()).isTrue();
      docs.tidy();
      docs.put(0, "only the tag changes", IndexFixture.floats(1, 2, 3, 4));
      assertThat(docs.index.needsTidying()).isFalse();
    }
  }

  @Test
  @Tag("long")
  void recallHoldsWhenWholeRegionsAreReplacedFasterThanTheGraph() {
    try (var docs =
        new IndexFixture(
            IndexFactory.inMemory(),
            SCHEMA.replace("DIM 4", "DIM 16").replace("CONSTRUCTION 20", "CONSTRUCTION 100"))) {
      double[][] centers = new double[30][];
      IntFunction<Bytes> near =
          region ->
              IndexFixture.floats(
                  Arrays.stream(centers[region])
                      .map(x -> x + random.nextGaussian() / 10)
                      .toArray());
      long found = 0;
      for (int region = 0; region < centers.length; region++) {
        centers[region] = random.doubles(16).toArray();
        for (int i = 0; i < 500; i++) {
          put(docs, region % 6 * 500 + i, near.apply(region));
          if (i % 4 > 0) {
            docs.index.tidy();
          }
        }
        for (int i = 0; i < 10; i++) {
          docs.vector = near.apply(Math.max(0, region - i)); // also where all were removed
          List<String> exact = docs.keys("*=>[KNN 10 @exact $q]");
          found += docs.keys("*=>[KNN 10 @v $q]").stream().filter(exact::contains).count();
        }
      }
      assertThat(found / (100.0 * centers.length)).isGreaterThanOrEqualTo(0.95);
    }
  }

  @Test
  void duplicatesDoNotTrapASearch() {
    try (var docs = new IndexFixture(IndexFactory.inMemory(), SCHEMA)) {
      for (int i = 0; i < 1500; i++) {
        put(docs, i, i < 400 ? IndexFixture.floats(0.5, 0.5, 0.5, 0.5) : randomVector());
      }
      docs.tidy();
      assertThat(recall(docs, "*")).isGreaterThanOrEqualTo(0.95);
      docs.vector = IndexFixture.floats(0.5, 0.5, 0.5, 0.5);
      assertThat(docs.keys("*=>[KNN 3 @v $q]")).containsExactly("0", "1", "10");
      assertThat(docs.keys("*=>[KNN 2147483647 @v $q]")).hasSize(1500);
    }
  }

  @Test
  void estimatesAreCloseAndNeverHideAMatch() {
    for (int i = 0; i < 600; i++) {
      int dimensions = 1 + random.nextInt(i % 2 == 0 ? 4 : 800);
      double scale = Math.pow(10, random.nextInt(-25, 25));
      Metric metric = Metric.values()[i % 3];
      var options =
          new VectorOptions(
              VectorOptions.Algorithm.FLAT,
              VectorOptions.ElementType.FLOAT32,
              dimensions,
              metric,
              16,
              200,
              10,
              0.01);
      var space = new VectorSpace(options, null);
      Supplier<StoredVector> next =
          () ->
              space.decode(
                  IndexFixture.floats(random.doubles(dimensions, -scale, scale).toArray()));
      StoredVector a = next.get();
      for (StoredVector b : List.of(a, next.get())) {
        assertThat(space.exceeds(a, b, space.distance(a, b))).as("%s", options).isFalse();
        if (metric == Metric.COSINE) {
          assertThat(space.estimate(a, b)).isCloseTo(space.distance(a, b), within(1e-6));
        }
      }
    }
  }

  /** Each kind of vector is what some embedding model gives, or what codes describe worst. */
  private Supplier<double[]> vectors(String kind, int dimensions) {
    double[][] axes = new double[8][];
    Arrays.setAll(axes, _ -> random.doubles(dimensions, -1, 1).toArray());
    return () -> {
      double[] weights = random.doubles(axes.length, -1, 1).toArray();
      double side = random.nextBoolean() ? 1 : -1;
      double[] vector = new double[dimensions];
      for (int i = 0; i < dimensions; i++) {
        for (int axis = 0; axis < axes.length; axis++) {
          vector[i] += weights[axis] * axes[axis][i];
        }
        vector[i] =
            switch (kind) {
              case "offset" -> vector[i] + 100 * axes[0][i];
              case "outlier" -> i == 0 ? 200 * side : vector[i];
              case "far clusters" -> vector[i] + 100 * side * axes[0][i];
              case "sparse" -> Math.max(0, vector[i] - 1);
              case "tiny" -> vector[i] * 1e-15;
              default -> vector[i];
            };
      }
      return vector;
    };
  }

  @ParameterizedTest
  @CsvSource({"plain,1", "offset,1", "tiny,1", "sparse,0.9", "outlier,0", "far clusters,0"})
  void codesGiveACloseProductOrNone(String kind, double leastShareKnown) {
    int dimensions = 381;
    var options =
        new VectorOptions(
            VectorOptions.Algorithm.HNSW,
            VectorOptions.ElementType.FLOAT32,
            dimensions,
            Metric.COSINE,
            16,
            200,
            10,
            0.01);
    var space = new VectorSpace(options, null);
    List<StoredVector> all =
        Stream.generate(vectors(kind, dimensions))
            .limit(100)
            .map(IndexFixture::floats)
            .map(space::decode)
            .toList();
    var quantizer = Objects.requireNonNull(space.quantizer(all));
    int known = 0;
    for (int i = 1; i < all.size(); i++) {
      double estimate =
          space.estimate(quantizer.apply(all.get(i - 1)), quantizer.apply(all.get(i)));
      if (!Double.isNaN(estimate)) {
        known++;
        assertThat(estimate)
            .isCloseTo(space.distance(all.get(i - 1), all.get(i)), withinPercentage(3));
      }
    }
    assertThat(known / (all.size() - 1.0)).isGreaterThanOrEqualTo(leastShareKnown);
  }

  @Test
  void hugeCenterGivesNoProductThatRoundingHasSpoiled() {
    double[] center = new double[128];
    Arrays.fill(center, 1e9);
    for (int i = 0; i < 20; i++) {
      float[] elements = new float[center.length];
      elements[i] = 1;
      elements[i + 1] = random.nextFloat();
      var vector = QuantizedVector.of(elements, Math.hypot(1, elements[i + 1]), center);

      assertThat(vector.dot(vector)).isNaN();
    }
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({"plain,IP", "offset,COSINE", "sparse,COSINE", "outlier,L2", "far clusters,L2"})
  void recallHoldsWithCodes(String kind, String metric) {
    try (var docs =
        new IndexFixture(
            IndexFactory.inMemory(), SCHEMA.replace("DIM 4", "DIM 130").replace("L2", metric))) {
      Supplier<double[]> next = vectors(kind, 130);
      for (int i = 0; i < 1500; i++) {
        put(docs, i, IndexFixture.floats(next.get()));
      }
      docs.tidy();
      long found = 0;
      for (int i = 0; i < 20; i++) {
        docs.vector = IndexFixture.floats(next.get());
        List<String> exact = docs.keys("*=>[KNN 10 @exact $q]");
        found +=
            docs.keys("*=>[KNN 10 @v $q EF_RUNTIME 30]").stream().filter(exact::contains).count();
      }
      assertThat(found / 200.0).isGreaterThanOrEqualTo(0.95);
    }
  }

  private static void put(IndexFixture docs, int key, Bytes vector) {
    docs.put(key, key % 10, vector, vector);
  }

  private Bytes randomVector() {
    return IndexFixture.floats(random.doubles(4).toArray());
  }

  private double recall(IndexFixture docs, String filter) {
    long found = 0;
    for (int i = 0; i < 5; i++) {
      docs.vector = randomVector();
      List<String> near = docs.keys(filter + "=>[KNN 10 @v $q EF_RUNTIME 30]");
      assertThat(near).hasSize(10).doesNotHaveDuplicates();
      found += docs.keys(filter + "=>[KNN 10 @exact $q]").stream().filter(near::contains).count();
    }
    return found / 50.0;
  }

  /** The yielded distance between the two halves of the elements. */
  private static String distance(String type, String metric, double... elements) {
    int half = elements.length / 2;
    Function<double[], Bytes> blob =
        type.equals("FLOAT32") ? IndexFixture::floats : IndexFixture::doubles;
    try (var docs =
        new IndexFixture(
            "v VECTOR HNSW 6 TYPE %s DIM %s DISTANCE_METRIC %s".formatted(type, half, metric))) {
      docs.put("a", blob.apply(Arrays.copyOf(elements, half)));
      docs.vector = blob.apply(Arrays.copyOfRange(elements, half, 2 * half));
      List<Bytes> fields = docs.hits("*=>[KNN 1 @v $q AS d]").getFirst().fields();
      assertThat(docs.hits("@v:[VECTOR_RANGE inf $q]=>{$YIELD_DISTANCE_AS: d}").getFirst().fields())
          .isEqualTo(fields);
      return fields.getLast().utf8();
    }
  }
}
