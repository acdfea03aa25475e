package dev.memdi.example;

import dev.memdi.Codec;
import dev.memdi.KeyValues;
import dev.memdi.NearCache;
import java.util.Optional;

/** Reads each price once, and again only after it has changed. */
final class Prices implements AutoCloseable {
  private final NearCache<String> prices;

  Prices(KeyValues store) {
    this.prices = store.nearCache("price:", Codec.TEXT, 10_000);
  }

  Optional<String> of(String product) {
    return Optional.ofNullable(prices.get(product));
  }

  @Override
  public void close() {
    prices.close();
  }
}
