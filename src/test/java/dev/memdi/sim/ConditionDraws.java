package dev.memdi.sim;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Random conditional operations. */
final class ConditionDraws {
  private final RandomGenerator random;
  private final Map<Key, Revision> revisions = new HashMap<>(); // as a client last saw them
  private int serial;

  ConditionDraws(RandomGenerator random) {
    this.random = random;
  }

  void wrote(Key key, Revision revision) {
    revisions.put(key, revision);
  }

  Operation next(Key key) {
    Bytes value = Bytes.utf8("v" + ++serial);
    return switch (random.nextInt(9)) {
      case 0, 1 -> new Operation.Set(key, value, Expiry.NEVER, Condition.ABSENT);
      case 2 -> new Operation.Set(key, value, Expiry.NEVER, Condition.PRESENT);
      case 3 ->
          new Operation.Set(
              key,
              value,
              Expiry.NEVER,
              new Condition.AtRevision(revisions.getOrDefault(key, new Revision(1))));
      case 4, 5 -> new Operation.Delete(key, Condition.PRESENT);
      case 6 -> new Operation.Append(key, Bytes.utf8("+"));
      case 7 -> new Operation.Get(key);
      default ->
          new Operation.Steps(
              List.of(new Operation.Check(key, Condition.ALWAYS)), List.of(new Step.Look(key)));
    };
  }
}
