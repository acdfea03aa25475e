package dev.memdi.multijvm;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Keys that are written only once, so every acknowledged value must still be there. */
final class WriteOnceKeys {
  private final String prefix;
  private final AtomicLong pages = new AtomicLong();
  private final Map<Key, Bytes> acknowledged = new ConcurrentSkipListMap<>();

  WriteOnceKeys(String prefix) {
    this.prefix = prefix;
  }

  Operation.Set next() {
    long page = pages.incrementAndGet();
    return Operation.Set.of(Key.utf8(prefix + "-ledger-" + page), Bytes.utf8("entry " + page));
  }

  void acknowledge(Operation.Set entry) {
    acknowledged.put(entry.key(), entry.value());
  }

  /**
   * Describes the acknowledged writes that are missing or wrong.
   *
   * @param reader returns the values of the keys that exist
   */
  Optional<String> missing(Function<Set<Key>, Map<Key, Bytes>> reader) {
    Map<Key, Bytes> held = reader.apply(acknowledged.keySet());
    return acknowledged.entrySet().stream()
        .filter(entry -> !entry.getValue().equals(held.get(entry.getKey())))
        .findFirst()
        .map(entry ->
            "%s was acknowledged as '%s' and is %s"
                .formatted(entry.getKey(), entry.getValue(), held.get(entry.getKey())));
  }
}
