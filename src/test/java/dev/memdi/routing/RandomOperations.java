package dev.memdi.routing;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Operations and steps of every kind on a few short keys, many of which start with another. */
public final class RandomOperations {
  private static final byte[] LETTERS = {'a', 'b', (byte) 0xff};

  private final Random random;

  public RandomOperations(Random random) {
    this.random = random;
  }

  /** Up to two letters. */
  Bytes name() {
    byte[] name = new byte[random.nextInt(3)];
    for (int i = 0; i < name.length; i++) {
      name[i] = LETTERS[random.nextInt(LETTERS.length)];
    }
    return Bytes.wrap(name);
  }

  Key key() {
    return new Key(name());
  }

  /** A key for which {@code fits} holds, which must exist. */
  Key keyWhere(Predicate<Key> fits) {
    return Stream.generate(this::key).filter(fits).findFirst().orElseThrow();
  }

  /** One of a few numbers and words of one length, so that comparisons often hold. */
  Bytes value() {
    return Bytes.utf8((random.nextBoolean() ? "1" : "v") + random.nextInt(2));
  }

  Operation.Scan scan() {
    Optional<Key> after = random.nextBoolean() ? Optional.of(key()) : Optional.empty();
    return new Operation.Scan(name(), after, random.nextInt(1, 8));
  }

  public Operation operation() {
    return switch (random.nextInt(16)) {
      case 0 -> new Operation.Get(key());
      case 1 -> new Operation.Contains(key());
      case 2 -> new Operation.GetMany(some(this::key));
      case 3 -> scan();
      case 4 -> new Operation.Count(name());
      case 5 -> change();
      case 6 -> new Operation.SetMany(some(this::set));
      case 7 -> batch();
      default -> new Operation.Steps(checks(), some(this::step));
    };
  }

  private Operation.Set set() {
    Expiry expiry =
        switch (random.nextInt(3)) {
          case 0 -> Expiry.NEVER;
          case 1 -> new Expiry.Keep();
          default -> new Expiry.After(Duration.ofSeconds(random.nextInt(1, 9)));
        };
    return new Operation.Set(key(), value(), expiry, condition());
  }

  private Operation.Change change() {
    return switch (random.nextInt(4)) {
      case 0 -> set();
      case 1 -> new Operation.Delete(key(), condition());
      case 2 -> new Operation.Increment(key(), 7);
      default -> new Operation.Append(key(), value());
    };
  }

  private Operation.Batch batch() {
    return new Operation.Batch(checks(), some(this::change));
  }

  private List<Operation.Check> checks() {
    return random.nextBoolean() ? List.of() : some(this::check);
  }

  private Operation.Check check() {
    return new Operation.Check(key(), condition());
  }

  private Condition condition() {
    return switch (random.nextInt(7)) {
      case 0 -> Condition.ABSENT;
      case 1 -> Condition.PRESENT;
      case 2 -> new Condition.AtRevision(new Revision(random.nextInt(1, 60)));
      case 3, 4 -> new Condition.Holds(value());
      default -> Condition.ALWAYS;
    };
  }

  private Step step() {
    return switch (random.nextInt(8)) {
      case 0 -> new Step.Look(key());
      case 1 -> new Step.Peek(key());
      case 2 -> new Step.Make(change());
      case 3 -> new Step.Together(batch());
      case 4 ->
          new Step.Retime(
              key(),
              random.nextBoolean()
                  ? Optional.empty()
                  : Optional.of(Duration.ofSeconds(random.nextInt(9))),
              Step.When.values()[random.nextInt(Step.When.values().length)]);
      case 5 -> new Step.Splice(key(), random.nextInt(-1, 5), value());
      case 6 -> new Step.AddDecimal(key(), new BigDecimal("1.5"));
      default -> new Step.Copy(key(), key(), random.nextBoolean(), random.nextBoolean());
    };
  }

  private <T> List<T> some(Supplier<T> one) {
    return Stream.generate(one).limit(random.nextInt(1, 3)).toList();
  }
}
