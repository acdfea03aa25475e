package dev.memdi.example;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.Texts;
import java.time.Duration;
import java.util.Optional;

/** Knows who is signed in, whichever server of the application they reach. */
final class Logins {
  private static final Duration LASTS = Duration.ofMinutes(30);

  private final Texts texts;

  Logins(KeyValues store) {
    this.texts = store.texts();
  }

  void begin(String id, String user) {
    texts.set("session:" + id, user, LASTS);
    texts.increment("visits:" + user, 1);
  }

  Optional<String> user(String id) {
    return texts.get("session:" + id);
  }

  public static void main(String[] arguments) {
    String url = "memdi://shop:SECRET@10.0.0.1:6379,10.0.0.2:6379";
    try (MemdiClient memdi = MemdiClient.connect(url)) {
      Logins logins = new Logins(memdi.keyValues());
      logins.begin("f81d4fae", "alice");
      System.out.println(logins.user("f81d4fae").orElse("nobody"));
    }
  }
}
