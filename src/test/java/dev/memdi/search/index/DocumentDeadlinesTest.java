package dev.memdi.search.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.shard.IndexRequest.Order;
import dev.memdi.search.shard.IndexRequest.Scoring;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DocumentDeadlinesTest {
  private static final String SCHEMA =
      "t TEXT g TAG v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";
  private static final List<String> QUERIES =
      List.of("*", "tea", "tea user*", "-user7*", "*=>[KNN 9 @v $q]", "tea=>[KNN 9 @v $q]");
  private static final List<Order> ORDERS =
      List.of(IndexFixture.BY_RANK, new Order.ByKey(Optional.of(Key.utf8("2"))));

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 3})
  void expiredDocumentsAreLikeRemovedOnes(int stamp) {
    try (var hiding = new IndexFixture(new IndexFactory(Runnable::run, 64, null), SCHEMA);
        var removing = new IndexFixture(SCHEMA)) {
      hiding.vector = IndexFixture.floats(100);
      removing.vector = hiding.vector;
      for (int i = 0; i < 300; i++) {
        put(hiding, i);
        hiding.index.setDeadline(Key.utf8("" + i), OptionalLong.of(i % 4));
        if (i % 4 > stamp) {
          put(removing, i);
        }
      }
      QUERIES.forEach(hiding::hits); // keeps counts of words
      hiding.index.expire(stamp);
      assertAlike(hiding, removing);

      for (int i = 0; i < 300; i += 4) { // the same values, without a deadline
        put(hiding, i);
        put(removing, i);
      }
      assertAlike(hiding, removing);

      for (Key key = hiding.index.firstExpired(); key != null; key = hiding.index.firstExpired()) {
        hiding.index.remove(key);
      }
      assertAlike(hiding, removing);
      assertThat(hiding.index.keys()).isEqualTo(removing.index.keys());
    }
  }

  @Test
  void graphFindsNoExpiredDocument() {
    try (var index = new IndexFixture(SCHEMA.replace("FLAT 6", "HNSW 8 EF_CONSTRUCTION 20"))) {
      for (int i = 0; i < 5000; i++) {
        put(index, i);
        index.index.setDeadline(Key.utf8("" + i), OptionalLong.of(i % 10));
      }
      index.tidy();
      index.vector = IndexFixture.floats(100);
      String nearest = "*=>[KNN 3 @v $q]";

      index.index.expire(1);
      assertThat(index.keys(nearest)).containsExactlyInAnyOrder("98", "99", "102");
      index.index.expire(4);
      assertThat(index.keys(nearest)).containsExactlyInAnyOrder("97", "98", "99");
      index.index.expire(5);
      put(index, 100); // shares its vector with the hidden document
      assertThat(index.keys(nearest)).containsExactlyInAnyOrder("98", "99", "100");
      index.index.expire(9);
      assertThat(index.keys(nearest)).containsExactly("100");
    }
  }

  private static void put(IndexFixture index, int i) {
    index.put(i, "tea " + "x ".repeat(i % 5) + "user" + i, "g" + i, IndexFixture.floats(i));
  }

  private static void assertAlike(IndexFixture hiding, IndexFixture removing) {
    for (Scoring scoring : List.of(Scoring.BM25STD, Scoring.TFIDF)) {
      hiding.scoring = scoring;
      removing.scoring = scoring;
      for (String query : QUERIES) {
        for (Order order : ORDERS) {
          assertThat(hiding.search(query, order, 300))
              .as(query)
              .isEqualTo(removing.search(query, order, 300));
        }
      }
    }
    assertThat(hiding.index.tagValues(Bytes.utf8("g"), 1 << 20, () -> false))
        .isEqualTo(removing.index.tagValues(Bytes.utf8("g"), 1 << 20, () -> false));
  }
}
