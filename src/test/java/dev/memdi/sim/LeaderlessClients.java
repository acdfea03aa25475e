package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Context;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.version.CounterEntry;
import dev.memdi.leaderless.core.version.DotSet;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Clients that read and write random keys at any node, and record the responses. */
final class LeaderlessClients {
  private static final List<Key> VALUES = List.of(Key.utf8("a"), Key.utf8("b"), Key.utf8("c"));
  private static final Key COUNTER = Key.utf8("counter");
  private static final Key TOTAL = Key.utf8("total"); // only incremented

  /** Keys whose expected value at a replica is known at any time. */
  static final List<Key> CHECKED =
      List.of(VALUES.get(0), VALUES.get(1), VALUES.get(2), COUNTER, TOTAL);

  private static final Key MORTAL = Key.utf8("mortal");
  private static final Key MORTAL_COUNTER = Key.utf8("mortal counter");

  /** Keys that expire, by the clock of each node. */
  static final List<Key> MORTALS = List.of(MORTAL, MORTAL_COUNTER);

  /** A key that is only set, mostly with a TTL that ends before the next write. */
  static final Key BRIEF = Key.utf8("brief");

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final RandomGenerator random;
  private final LeaderlessChecks checks;
  private final Ack safe;
  private final Map<Key, Context> contexts = new HashMap<>(); // of the last read, wherever it was
  private int done;
  private long total; // of the increments that a quorum has
  private long max; // the total, if all others are done that add something
  private long min;

  /**
   * @param safe the ack with which a write survives all faults of the run
   */
  LeaderlessClients(RandomGenerator random, LeaderlessChecks checks, Ack safe) {
    this.random = random;
    this.safe = safe;
    this.checks = checks;
  }

  /** How many requests were answered. */
  int done() {
    return done;
  }

  /**
   * Sends some request.
   *
   * @param collections whether it may be one for a collection
   */
  void submit(Consumer<Partition.Submit> node, boolean collections) {
    if (collections && random.nextBoolean()) {
      submit(node, CollectionRequests.next(random), random.nextBoolean());
      return;
    }
    int at = random.nextInt(8);
    if (at < VALUES.size()) {
      submit(node, onValue(VALUES.get(at)), random.nextBoolean());
      return;
    }
    switch (at) {
      case 3 -> submit(node, onCounter(COUNTER), random.nextBoolean());
      case 4, 5 -> addToTotal(node, random.nextInt(-2, 9));
      case 6 -> submit(node, onMortal(), random.nextBoolean());
      default ->
          submit(
              node,
              random.nextInt(4) == 0 ? retime(MORTAL_COUNTER) : onCounter(MORTAL_COUNTER),
              random.nextBoolean());
    }
  }

  void setBriefly(Consumer<Partition.Submit> node) {
    Duration ttl = Duration.ofMillis(1 + random.nextInt(200));
    Expiry expiry = random.nextInt(3) == 0 ? Expiry.NEVER : new Expiry.After(ttl);
    submit(node, set(BRIEF, expiry, Condition.ALWAYS), Ack.ONE, _ -> {});
  }

  private Operation onValue(Key key) {
    return switch (random.nextInt(7)) {
      case 0, 1 -> new Operation.Get(key);
      case 2 -> new Operation.GetVersions(key);
      case 3 -> new Operation.Delete(key, condition(key));
      default -> set(key, Expiry.NEVER, condition(key));
    };
  }

  private Condition condition(Key key) {
    return random.nextBoolean() && contexts.containsKey(key)
        ? new Condition.Seen(contexts.get(key))
        : Condition.ALWAYS;
  }

  private Operation set(Key key, Expiry expiry, Condition condition) {
    return new Operation.Set(
        key, Bytes.utf8(Integer.toString(random.nextInt())), expiry, condition);
  }

  private Operation onCounter(Key key) {
    return switch (random.nextInt(9)) {
      case 0 -> new Operation.Delete(key, condition(key));
      case 1 -> new Operation.GetVersions(key);
      default -> new Operation.Increment(key, random.nextInt(-2, 9));
    };
  }

  private Operation onMortal() {
    Condition condition = condition(MORTAL);
    return switch (random.nextInt(8)) {
      case 0 -> new Operation.GetVersions(MORTAL);
      case 1 -> new Operation.Delete(MORTAL, condition);
      case 2 -> retime(MORTAL);
      case 3 -> set(MORTAL, Expiry.NEVER, condition);
      case 4 -> set(MORTAL, Expiry.KEEP, condition);
      default -> set(MORTAL, new Expiry.After(soon()), condition);
    };
  }

  private Operation retime(Key key) {
    Optional<Duration> ttl = random.nextInt(4) == 0 ? Optional.empty() : Optional.of(soon());
    Step step = new Step.Retime(key, ttl, ttl.isEmpty() ? Step.When.SOME : Step.When.ALWAYS);
    return new Operation.Steps(List.of(), List.of(step));
  }

  private Duration soon() {
    return Duration.ofMillis(1 + random.nextInt(8_000));
  }

  private void submit(Consumer<Partition.Submit> node, Operation operation, boolean quorum) {
    boolean readsQuorum = quorum && operation instanceof Operation.Get;
    DotSet before = checks.acknowledged();
    send(
        node,
        operation,
        quorum ? safe : Ack.ONE,
        readsQuorum ? Consistency.QUORUM : Consistency.ONE,
        TIMEOUT,
        outcome -> {
          if (outcome instanceof Outcome.Done(Result result, var assurance)) {
            Key key = operation.keys().getFirst();
            if (result instanceof Result.Versions all) {
              contexts.put(key, all.context());
            }
            if (readsQuorum) {
              checks.quorumsMeet(key, result, before);
            } else if (quorum) {
              checks.acknowledged(key, result);
            }
          }
        });
  }

  /** An increment that is not answered may be done, or not. */
  private void addToTotal(Consumer<Partition.Submit> node, long delta) {
    max += Math.max(0, delta);
    min += Math.min(0, delta);
    send(
        node,
        new Operation.Increment(TOTAL, delta),
        safe,
        Consistency.ONE,
        TIMEOUT,
        outcome -> {
          if (!(outcome instanceof Outcome.Unknown)) {
            boolean isDone = outcome instanceof Outcome.Done;
            total += isDone ? delta : 0;
            max += (isDone ? delta : 0) - Math.max(0, delta);
            min += (isDone ? delta : 0) - Math.min(0, delta);
          }
          if (outcome instanceof Outcome.Done(Result result, var assurance)) {
            checks.acknowledged(TOTAL, result);
          }
        });
  }

  /**
   * Sends one request. It is answered while time passes.
   *
   * @param whenDone not called if it is refused
   */
  void submit(
      Consumer<Partition.Submit> node, Operation operation, Ack ack, Consumer<Result> whenDone) {
    send(
        node,
        operation,
        ack,
        ack == safe ? Consistency.QUORUM : Consistency.ONE,
        Duration.ofSeconds(10),
        outcome -> {
          if (outcome instanceof Outcome.Done done) {
            whenDone.accept(done.result());
          }
        });
  }

  private void send(
      Consumer<Partition.Submit> node,
      Operation operation,
      Ack ack,
      Consistency read,
      Duration timeout,
      Consumer<Outcome> whenDone) {
    node.accept(
        new Partition.Submit(
            new Request(operation, ack, read, timeout),
            outcome -> {
              done += outcome instanceof Outcome.Done ? 1 : 0;
              whenDone.accept(outcome);
            },
            false));
  }

  /** No increment is lost, or done twice. */
  void countersAddUp(PartitionState state) {
    long sum =
        state.get(TOTAL).versions().stream()
            .flatMap(version -> version.counter().stream())
            .mapToLong(CounterEntry::amount)
            .sum();
    assertThat(sum).as("CountersAddUp: a quorum has increments of %d", total).isBetween(min, max);
  }
}
