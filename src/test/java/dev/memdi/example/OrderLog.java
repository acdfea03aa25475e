package dev.memdi.example;

import dev.memdi.KeyValues;
import dev.memdi.Watch;
import java.util.function.Consumer;

/** Reports each change of an order, until the watch is closed. */
final class OrderLog {
  static Watch follow(KeyValues store, Consumer<String> log) {
    return store
        .texts()
        .watch(
            "order:",
            change -> log.accept(change.key() + " is " + change.value().orElse("gone")),
            gap -> log.accept("some changes were missed"));
  }

  private OrderLog() {}
}
