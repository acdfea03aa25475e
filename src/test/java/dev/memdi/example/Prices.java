package dev.memdi.example;

import dev.memdi.KeyValues;
import dev.memdi.Texts;
import dev.memdi.Watch;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Reads each price once, and again only after it has changed. */
final class Prices implements AutoCloseable {
  private static final String PREFIX = "price:";

  private final Texts texts;
  private final Map<String, Optional<String>> known = new ConcurrentHashMap<>();
  private final Watch watch;

  Prices(KeyValues store) {
    this.texts = store.texts();
    this.watch =
        this.texts.watch(PREFIX, change -> known.remove(change.key()), gap -> known.clear());
  }

  Optional<String> of(String product) {
    return known.computeIfAbsent(PREFIX + product, texts::get);
  }

  @Override
  public void close() {
    watch.close();
  }
}
