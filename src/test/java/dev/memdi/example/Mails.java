package dev.memdi.example;

import dev.memdi.KeyValues;
import dev.memdi.Lists;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** A queue of mails. A mail stays in a second list until it is sent, so a crash loses none. */
final class Mails {
  private static final Key WAITING = Key.utf8("{mails}waiting");
  private static final Key SENDING = Key.utf8("{mails}sending");

  private final Lists lists;

  Mails(KeyValues store) {
    this.lists = store.lists();
  }

  void add(String mail) {
    lists.addLast(WAITING, Bytes.utf8(mail)).toCompletableFuture().join();
  }

  /** Sends the next mail. Returns false if none has come in time. */
  boolean sendNext(Consumer<String> sender, Duration patience) {
    Optional<Bytes> mail = lists.move(WAITING, SENDING, patience).join();
    if (mail.isPresent()) {
      sender.accept(mail.get().utf8());
      lists.remove(SENDING, mail.get()).toCompletableFuture().join();
    }
    return mail.isPresent();
  }
}
