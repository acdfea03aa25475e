package dev.memdi.search.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.OtherJvm;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.DocumentReader;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import dev.memdi.search.SourceDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the estimates of indexes with the live heap, for each type of field. */
@Tag("long")
class IndexFootprintTest {
  private static final long ENOUGH = 2 << 20;
  private static final double MAX_RATIO = 1.5;
  private static final SplittableRandom RANDOM = new SplittableRandom(7);

  private record Row(String options, String content, Supplier<Bytes> value) {}

  /** A new type does not compile until it has its rows. */
  private static List<Row> rows(IndexField.Type type) {
    return switch (type) {
      case TAG ->
          List.of(
              new Row("", "one of few", () -> words(1, 10, ",")),
              new Row(" SORTABLE", "unique", () -> words(1, Long.MAX_VALUE, ",")),
              new Row("", "25 of many", () -> words(25, 100_000, ",")));
      case TEXT ->
          List.of(
              new Row("", "100 common words", () -> words(100, 2_000, " ")),
              new Row(" SORTABLE", "10 unique words", () -> words(10, Long.MAX_VALUE, " ")));
      case NUMERIC -> List.of(new Row("", "any", () -> Bytes.utf8("" + RANDOM.nextDouble())));
      case GEO ->
          List.of(
              new Row(
                  "", "any", () -> Bytes.utf8(RANDOM.nextDouble() + "," + RANDOM.nextDouble())));
      case VECTOR -> List.of(vectors("FLAT", 2), vectors("FLAT", 1536), vectors("HNSW", 8));
    };
  }

  private static Row vectors(String algorithm, int dimensions) {
    return new Row(
        " %s 6 TYPE FLOAT32 DIM %d DISTANCE_METRIC L2".formatted(algorithm, dimensions),
        "random",
        () -> IndexFixture.floats(RANDOM.doubles(dimensions).toArray()));
  }

  private static Bytes words(int count, long of, String separator) {
    return Bytes.utf8(
        RANDOM
            .longs(count, 0, of)
            .mapToObj(it -> "w" + Long.toString(it, 36))
            .collect(Collectors.joining(separator)));
  }

  /** In a JVM of its own: memory that other tests release would count here. */
  @Test
  void liveHeapIsNearTheEstimateForManySmallAndFewLargeIndexes() throws Exception {
    List<String> options = List.of("-XX:+UseSerialGC", "-XX:MarkSweepDeadRatio=0", "-Xmx256m");
    assertThat(OtherJvm.run(IndexFootprintTest.class, options, "")).isEqualTo("too low: []");
  }

  public static void main(String[] unused) {
    List<String> tooLow = new ArrayList<>();
    for (IndexField.Type type : IndexField.Type.values()) {
      for (Row row : rows(type)) {
        ratio(type, row, 200_000, 8); // loads the classes
        for (int shards : new int[] {1, 8}) {
          for (long bytesOfEach : new long[] {1, 20_000, 100_000, 300_000, 1_000_000}) {
            double ratio = ratio(type, row, bytesOfEach, shards);
            String line =
                "%s%s, %s, %d bytes in each of %d shards: %.2f"
                    .formatted(type, row.options, row.content, bytesOfEach, shards, ratio);
            System.out.println(line);
            if (ratio > MAX_RATIO) {
              tooLow.add(line);
            }
          }
        }
      }
    }
    System.out.println("too low: " + tooLow);
  }

  /** The live heap for each counted byte. The indexes differ in size, as their buffers would. */
  private static double ratio(IndexField.Type type, Row row, long bytesOfEach, int shards) {
    var definition =
        IndexDefinition.parse(
            Stream.of(("i SCHEMA f " + type + row.options).split(" ")).map(Bytes::utf8).toList());
    var reader = new DocumentReader(definition);
    var factory = new IndexFactory(Runnable::run, 512, null);
    List<ShardIndex> indexes =
        Stream.generate(() -> factory.open(definition, () -> shards))
            .limit(Math.clamp(ENOUGH / bytesOfEach, 3, 1_000))
            .toList();
    long before = usedHeap();
    for (ShardIndex index : indexes) {
      double bytes = bytesOfEach * RANDOM.nextDouble(0.7, 1.3);
      while (index.bytes() < bytes) {
        Bytes value = row.value.get();
        index.put(
            Key.utf8("key:" + index.documents()),
            1,
            reader.values(SourceDocument.hash(_ -> value)));
        if (index.documents() % 1_000 == 0) {
          IndexFixture.searchAll(index);
        }
      }
      while (index.needsTidying()) {
        index.tidy();
      }
      IndexFixture.searchAll(index);
    }
    double used = usedHeap() - before;
    long counted = indexes.stream().mapToLong(ShardIndex::bytes).sum();
    indexes.forEach(ShardIndex::close);
    return used / counted;
  }

  private static long usedHeap() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
