package dev.memdi.sim;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.leaderless.core.version.TableKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Random changes of a hash, one of whose fields is a counter. It is often deleted, or expires. */
final class CollectionRequests {
  private static final Key HASH = Key.utf8("hash");
  private static final Bytes COUNTER = Bytes.utf8("counter");
  private static final List<Bytes> FIELDS = List.of(Bytes.utf8("x"), Bytes.utf8("y"), COUNTER);

  /** The rows that are changed. */
  static final List<Key> ROWS =
      Stream.concat(
              Stream.of(HASH),
              FIELDS.stream().map(name -> TableKeys.element(HASH, CollectionType.HASH, name)))
          .toList();

  private CollectionRequests() {}

  static Operation next(RandomGenerator random) {
    Bytes field = FIELDS.get(random.nextInt(FIELDS.size() - 1));
    Step step =
        switch (random.nextInt(12)) {
          case 0, 1 -> new Step.Make(Operation.Delete.of(HASH));
          case 2 -> edit(new ElementEdit.Remove(List.of(field)));
          case 3 -> edit(new ElementEdit.Remove(List.of(COUNTER)));
          case 4, 5 -> edit(new ElementEdit.Increase(COUNTER, random.nextInt(-2, 9)));
          case 6 -> {
            Duration soon = Duration.ofMillis(1 + random.nextInt(4_000));
            yield new Step.Retime(HASH, Optional.of(soon), Step.When.ALWAYS);
          }
          default -> {
            Bytes value = Bytes.utf8("v" + random.nextInt());
            yield edit(new ElementEdit.Put(List.of(new Element(field, value)), true));
          }
        };
    return new Operation.Steps(List.of(), List.of(step));
  }

  private static Step edit(ElementEdit edit) {
    return new Step.Alter(HASH, CollectionType.HASH, edit);
  }
}
