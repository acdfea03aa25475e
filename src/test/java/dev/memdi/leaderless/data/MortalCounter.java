package dev.memdi.leaderless.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Siblings;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.ProposedWrites;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.version.DotSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Three replicas with a counter whose TTL changes at one while it expires at another. */
public final class MortalCounter {
  private static final int STEPS = 18;
  private static final int FASTEST = 1;
  private static final int LONG_TTL = 100;
  private static final Key KEY = Key.utf8("n");

  private final long seed;
  private final SplittableRandom random;
  private final List<Node> nodes;
  private long now = 1_000_000;
  private long firstDeadline = Long.MAX_VALUE;
  private boolean isReset;
  private long total;

  public MortalCounter(long seed) {
    this.seed = seed;
    random = new SplittableRandom(seed);
    nodes = Stream.of(1, 2, 3).map(Node::new).toList();
  }

  /** A replica, without the actor. */
  private final class Node implements Clock {
    private final VersionTable table = SharedTable.of(new PublishedKeys());
    private long fast = random.nextInt(FASTEST + 1);
    private final PartitionState state;
    private final KeyOperations operations;
    private final ProposedWrites proposed;

    private Node(int writer) {
      LeaderlessRules rules = LeaderlessRules.SOUND;
      state = new PartitionState(writer, () -> 700_000, table, rules);
      proposed = new ProposedWrites(writer);
      operations =
          new KeyOperations(
              "carts",
              Siblings.HIDDEN,
              state,
              new RetiredWriters(state.rules()),
              this,
              () -> Room.FREE,
              1_000,
              10_000,
              new PartitionListener() {},
              state::versionVector);
    }

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public long epochMillis() {
      return now + fast;
    }

    /** Deletes as a conditional write does, after a quorum read. */
    private void deleteWithCondition() {
      proposed.add(KEY, table.get(KEY), state.seen(KEY), _ -> Optional.empty());
      Put decided = proposed.take();
      proposed.use(decided);
      state.merge(decided);
    }

    private Result execute(Operation operation) {
      return operations.execute(operation).result();
    }

    private String value() {
      return execute(new Operation.Get(KEY)) instanceof Result.Found found
          ? found.value().utf8()
          : "none";
    }

    private void retime(Optional<Duration> ttl) {
      Step.When when = ttl.isEmpty() ? Step.When.SOME : Step.When.ALWAYS;
      execute(new Operation.Steps(List.of(), List.of(new Step.Retime(KEY, ttl, when))));
    }

    /** Sends all that another replica lacks. */
    private void repair(Node other) {
      DotSet theirs = other.state.versionVector();
      if (!theirs.containsAll(state.versionVector())) {
        other.state.merge(state.lackedBy(theirs, other.state.openHash(), 10).orElseThrow());
      }
    }
  }

  private Duration soon() {
    int ttl = random.nextInt(3) == 0 ? LONG_TTL : 1;
    firstDeadline = Math.min(firstDeadline, now + ttl);
    return Duration.ofMillis(ttl);
  }

  private void step() {
    Node at = nodes.get(random.nextInt(nodes.size()));
    Node other = nodes.get(random.nextInt(nodes.size()));
    switch (random.nextInt(14)) {
      case 0 -> increment(at);
      case 1, 2, 3 -> at.retime(Optional.of(soon()));
      case 4 -> at.retime(Optional.empty());
      case 5 -> {
        if (random.nextInt(8) == 0) {
          reset(at);
        }
      }
      case 6, 7 -> now++;
      case 13 -> {
        if (random.nextInt(3) == 0) {
          isReset = true;
          other.repair(at);
          at.deleteWithCondition();
        }
      }
      case 8, 9 -> at.operations.expiry().expire(10);
      default -> at.repair(other);
    }
  }

  private void increment(Node at) {
    int delta = 1 + random.nextInt(9);
    total += delta;
    at.execute(new Operation.Increment(KEY, delta));
  }

  private void reset(Node at) {
    isReset = true;
    Expiry expiry = random.nextBoolean() ? Expiry.NEVER : new Expiry.After(soon());
    at.execute(
        random.nextBoolean()
            ? Operation.Delete.of(KEY)
            : new Operation.Set(KEY, Bytes.utf8("100"), expiry, Condition.ALWAYS));
  }

  /** Until every replica has all writes, also those that are made meanwhile. */
  private void exchangeAll() {
    while (nodes.stream().map(node -> node.state.versionVector()).distinct().count() > 1) {
      for (Node from : nodes) {
        nodes.forEach(from::repair);
      }
    }
  }

  /**
   * One replica drops a counter entry before it learns of a longer TTL; another one gets it after.
   */
  public void runRace() {
    firstDeadline = now;
    Node dropping = nodes.get(0);
    Node extending = nodes.get(1);
    Node first = nodes.get(2);
    increment(first);
    first.retime(Optional.of(Duration.ofMillis(5)));
    first.repair(dropping);
    now += 1 + FASTEST;
    increment(extending);
    extending.retime(Optional.of(Duration.ofMillis(LONG_TTL)));
    now += 5;
    dropping.operations.expiry().expire(10);
    extending.repair(dropping);
    first.repair(extending);
    settle();
  }

  public void run() {
    nodes.forEach(this::increment);
    for (int step = 0; step < STEPS; step++) {
      step();
    }
    settle();
  }

  private void settle() {
    now += FASTEST;
    nodes.forEach(node -> node.fast = 0);
    for (int later = 0; later < 3 * LONG_TTL; later += LONG_TTL / 2) {
      for (int round = 0; round < 2; round++) { // what one node finds expired, another may not have
        nodes.forEach(node -> node.operations.expiry().expire(10));
        exchangeAll();
      }
      assertThat(nodes.stream().map(Node::value).distinct())
          .as("seed %d: what the nodes show after %d ms", seed, later)
          .hasSize(1);
      if (!isReset && now < firstDeadline) {
        assertThat(nodes.getFirst().value())
            .as("seed %d: nothing has expired", seed)
            .isEqualTo(Long.toString(total));
      }
      now += LONG_TTL / 2;
    }
  }
}
