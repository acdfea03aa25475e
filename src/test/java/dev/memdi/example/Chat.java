package dev.memdi.example;

import dev.memdi.KeyValues;
import dev.memdi.Subscription;
import dev.memdi.Texts;
import java.util.function.Consumer;

/** Chat rooms whose members may be at any server of the application. */
final class Chat {
  private final Texts texts;

  Chat(KeyValues store) {
    this.texts = store.texts();
  }

  void say(String room, String line) {
    texts.publish("chat:" + room, line);
  }

  /** Shows the lines of a room until the subscription is closed. */
  Subscription join(String room, Consumer<String> screen) {
    return texts.subscribe("chat:" + room, screen, () -> screen.accept("(lines may be missing)"));
  }
}
