package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.DocumentReader;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexedValue;
import dev.memdi.search.SourceDocument;
import dev.memdi.search.query.QueryModifiers;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.IndexRequest.Scoring;
import dev.memdi.search.shard.WordCounts;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An index of hashes that tests fill and search with Redis' texts. */
final class IndexFixture implements AutoCloseable {
  static final Order BY_RANK = new Order.ByRank();

  final IndexDefinition definition;
  final ShardIndex index;
  long maxBytes = Long.MAX_VALUE;
  BooleanSupplier isLate = () -> false;
  Scoring scoring = Scoring.BM25STD;
  boolean verbatim;
  QueryModifiers modifiers = QueryModifiers.NONE;
  Optional<WordCounts> counts = Optional.empty();

  /** The work of all searches so far. */
  long steps;

  /** The value of the parameter {@code $q}. */
  Bytes vector = Bytes.EMPTY;

  private final Map<Key, List<IndexedValue>> stored = new HashMap<>();
  private long revision;

  IndexFixture(String schema) {
    this(IndexFactory.serial(), schema);
  }

  IndexFixture(IndexFactory factory, String schema) {
    this(factory, "ON HASH", schema);
  }

  IndexFixture(IndexFactory factory, String options, String schema) {
    definition =
        IndexDefinition.parse(
            Stream.of(("i " + options + " SCHEMA " + schema).split(" ")).map(Bytes::utf8).toList());
    index = factory.open(definition, 1);
  }

  static Bytes floats(double... elements) {
    ByteBuffer blob =
        ByteBuffer.allocate(Float.BYTES * elements.length).order(ByteOrder.LITTLE_ENDIAN);
    Arrays.stream(elements).forEach(element -> blob.putFloat((float) element));
    return Bytes.wrap(blob.array());
  }

  static Bytes doubles(double... elements) {
    ByteBuffer blob =
        ByteBuffer.allocate(Double.BYTES * elements.length).order(ByteOrder.LITTLE_ENDIAN);
    Arrays.stream(elements).forEach(blob::putDouble);
    return Bytes.wrap(blob.array());
  }

  /** Takes the values in the order of the schema; null for a missing one. */
  void put(Object key, @Nullable Object... values) {
    Map<Bytes, Bytes> hash = new HashMap<>();
    for (int i = 0; i < values.length; i++) {
      Object value = values[i];
      if (value != null) {
        hash.put(
            definition.fields().get(i).name(),
            value instanceof Bytes bytes ? bytes : Bytes.utf8(value.toString()));
      }
    }
    Key name = Key.utf8(key.toString());
    stored.put(name, new DocumentReader(definition).values(SourceDocument.hash(hash::get)));
    index.put(name, ++revision, stored.get(name));
  }

  void remove(Object key) {
    index.remove(Key.utf8(key.toString()));
  }

  void tidy() {
    while (index.needsTidying()) {
      index.tidy();
    }
  }

  IndexAnswer.Body ask(String query, Order order, int limit) {
    var text =
        new IndexRequest.QueryText(
            Bytes.utf8(query), Map.of(Bytes.utf8("q"), vector), 2, verbatim, scoring, 4, modifiers);
    var request =
        new IndexRequest.Search(
            text, order, limit, new IndexRequest.Content(true, true, List.of()), counts);
    var budget = new QueryBudget(maxBytes, isLate);
    IndexAnswer.Body answer = index.search(text.parse(definition), request, stored::get, budget);
    steps += budget.steps();
    return answer;
  }

  /** A search makes an index open its segments, and one for a word inverts its latest documents. */
  static void searchAll(ShardIndex index) {
    Bytes query =
        Bytes.utf8(
            switch (index.definition().fields().getFirst().type()) {
              case TAG -> "@f:{w1}";
              case TEXT -> "w1";
              case NUMERIC, GEO, VECTOR -> "*";
            });
    var text = new IndexRequest.QueryText(query, Map.of(), 2, false, Scoring.BM25STD);
    var content = new IndexRequest.Content(false, false, List.of());
    index.search(
        text.parse(index.definition()),
        new IndexRequest.Search(text, BY_RANK, 1, content, Optional.empty()),
        _ -> List.of(),
        Long.MAX_VALUE,
        () -> false);
  }

  IndexAnswer.Hits search(String query, Order order, int limit) {
    return (IndexAnswer.Hits) ask(query, order, limit);
  }

  List<Hit> hits(String query) {
    return search(query, BY_RANK, Integer.MAX_VALUE).hits();
  }

  List<String> keys(String query) {
    return keys(hits(query));
  }

  static List<String> keys(List<Hit> hits) {
    return hits.stream().map(hit -> hit.key().bytes().utf8()).toList();
  }

  @Override
  public void close() {
    index.close();
  }
}
