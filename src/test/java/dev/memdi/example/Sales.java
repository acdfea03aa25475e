package dev.memdi.example;

import dev.memdi.KeyValues;
import dev.memdi.Streams;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Publishes sales in a stream. A group of workers counts them in a sorted set. */
final class Sales {
  static final Key RANKING = Key.utf8("best-sellers");

  private static final Key SALES = Key.utf8("sales");
  private static final Bytes PRODUCT = Bytes.utf8("product");

  private final KeyValues store;

  Sales(KeyValues store) {
    this.store = store;
    await(store.streams().createGroup(SALES, "ranking", "0"));
  }

  void sell(String product) {
    await(store.streams().add(SALES, Map.of(PRODUCT, Bytes.utf8(product))));
  }

  void countSome(String worker) {
    Streams.Consumer consumer = store.streams().consumer(SALES, "ranking", worker);
    for (Streams.Entry sale : consumer.take(100, Duration.ofSeconds(30)).join()) {
      await(store.sortedSets().increment(RANKING, sale.fields().get(PRODUCT), 1));
      await(consumer.acknowledge(sale.id()));
    }
  }

  private static void await(CompletionStage<?> stage) {
    stage.toCompletableFuture().join();
  }
}
