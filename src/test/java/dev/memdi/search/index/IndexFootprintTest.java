package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.DocumentReader;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import dev.memdi.search.SourceDocument;
import dev.memdi.testing.LiveHeap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the estimates of indexes with the live heap, for each type of field. */
@Tag("long")
class IndexFootprintTest {
  private static final List<Size> SIZES =
      List.of(
          new Size(1, 1, 200),
          new Size(30_000, 1, 20),
          new Size(80_000, 8, 10),
          new Size(300_000, 8, 4),
          new Size(1_000_000, 1, 2));
  private static final String JSON = "in JSON: ";
  private static final String FLAT_PAIRS = " FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";
  private static final SplittableRandom RANDOM = new SplittableRandom(7);

  /** {@code shards} share the buffers of an index. */
  private record Size(long bytesOfEach, int shards, int indexes) {}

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
      case VECTOR ->
          List.of(
              vectors("FLAT", 2),
              vectors("FLAT", 1536),
              vectors("HNSW", 8),
              vectors("HNSW", 128),
              new Row(
                  " FLAT 6 TYPE INT8 DIM 256 DISTANCE_METRIC L2",
                  "random",
                  () -> Bytes.wrap(randomBytes(256))),
              new Row(FLAT_PAIRS, JSON + "20 of many", () -> pairs(20, Integer.MAX_VALUE)),
              new Row(FLAT_PAIRS, JSON + "20 of few", () -> pairs(20, 30)));
    };
  }

  private static Row vectors(String algorithm, int dimensions) {
    return new Row(
        " %s 6 TYPE FLOAT32 DIM %d DISTANCE_METRIC L2".formatted(algorithm, dimensions),
        "random",
        () -> IndexFixture.floats(RANDOM.doubles(dimensions).toArray()));
  }

  private static byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  private static Bytes pairs(int count, int of) {
    return Bytes.utf8(
        RANDOM
            .ints(count, 0, of)
            .mapToObj(it -> "[" + it + ",0]")
            .collect(Collectors.joining(",", "[", "]")));
  }

  private static Bytes words(int count, long of, String separator) {
    return Bytes.utf8(
        RANDOM
            .longs(count, 0, of)
            .mapToObj(it -> "w" + Long.toString(it, 36))
            .collect(Collectors.joining(separator)));
  }

  @Test
  void liveHeapIsNearTheEstimateForManySmallAndFewLargeIndexes() throws Exception {
    LiveHeap.check(IndexFootprintTest.class);
  }

  public static void main(String[] unused) {
    LiveHeap heap = new LiveHeap();
    for (IndexField.Type type : IndexField.Type.values()) {
      for (Row row : rows(type)) {
        measure(new LiveHeap(), type, row, new Size(400_000, 8, 1)); // loads the classes
        SIZES.forEach(size -> measure(heap, type, row, size));
      }
    }
    heap.report();
  }

  /** The indexes differ in size, as the fill of their buffers would. */
  private static void measure(LiveHeap heap, IndexField.Type type, Row row, Size size) {
    boolean isJson = row.content.startsWith(JSON);
    String schema = isJson ? "i ON JSON SCHEMA $[*] AS f " : "i SCHEMA f ";
    var definition =
        IndexDefinition.parse(
            Stream.of((schema + type + row.options).split(" ")).map(Bytes::utf8).toList());
    var reader = new DocumentReader(definition);
    var factory = new IndexFactory(Runnable::run, 512, null);
    List<ShardIndex> indexes =
        Stream.generate(() -> factory.open(definition, size.shards)).limit(size.indexes).toList();
    BiConsumer<ShardIndex, Long> put =
        (index, n) ->
            index.put(
                key(n),
                1,
                reader.values(
                    isJson
                        ? SourceDocument.json(row.value.get())
                        : SourceDocument.hash(_ -> row.value.get())));
    String what = "%s%s, %s, %s".formatted(type, row.options, row.content, size);
    long before = LiveHeap.bytes();
    for (ShardIndex index : indexes) {
      double bytes = size.bytesOfEach * RANDOM.nextDouble(0.7, 1.3);
      while (index.bytesAt(1) < bytes) {
        put.accept(index, index.documents());
      }
    }
    heap.compare(what, before, settle(indexes));
    for (ShardIndex index : indexes) {
      LongStream.range(1, index.documents()).forEach(n -> index.remove(key(n)));
      LongStream.range(0, 20).forEach(_ -> put.accept(index, 0L));
    }
    heap.compare(what + ", shrunk and rewritten", before, settle(indexes));
    indexes.forEach(ShardIndex::close);
  }

  private static Key key(long n) {
    return Key.utf8("key:" + n);
  }

  /** Returns the estimate. */
  private static long settle(List<ShardIndex> indexes) {
    for (ShardIndex index : indexes) {
      while (index.needsTidying()) {
        index.tidy();
      }
      IndexFixture.searchAll(index);
    }
    return indexes.stream().mapToLong(index -> index.bytesAt(1)).sum();
  }
}
