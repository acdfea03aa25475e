package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.routing.ShardCopy;
import dev.memdi.sim.engine.FaultKind;
import dev.memdi.sim.engine.FaultPlan;
import dev.memdi.sim.engine.FaultScript;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.Nemesis;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Clients whose keys show whether a snapshot is from one point in time. Transfers keep the sum of
 * the accounts at 0. A series of plain writes puts rising numbers into keys of all shards, each
 * after the one before was acknowledged.
 */
final class Bank {
  static final int SHARDS = 3;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final List<Key> ACCOUNTS = keys("account", 8);
  private static final int KEYS_OF_SERIES = 6;
  static final Key COUNT = Key.utf8("transfers");

  final Cluster cluster;
  final Watchers watchers;
  private final World world;
  private final RandomGenerator random;
  long transfers; // acknowledged
  int checked;
  private Optional<Cluster.Life> onlyAt = Optional.empty();
  private final List<Long> series = new ArrayList<>(); // the last acknowledged number of each
  private long lastStepAt;

  Bank(World world, Scenario scenario) {
    this(world, scenario, ConfigFactory.empty());
  }

  Bank(World world, Scenario scenario, Config settings) {
    this.world = world;
    this.random = world.random().split();
    this.watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
    this.cluster = new Cluster(world, scenario, watchers, false, settings);
    cluster.remind();
    assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofSeconds(60))).isTrue();
    world.run(Duration.ofSeconds(1));
    for (List<Key> keys : List.of(ACCOUNTS, keys("step", KEYS_OF_SERIES))) {
      assertThat(keys.stream().map(anyLife().routers().byDefault()::shardOf).distinct())
          .hasSize(SHARDS);
    }
  }

  Bank(ReshardingRun run) {
    this.world = run.world;
    this.random = world.random().split();
    this.watchers = run.watchers;
    this.cluster = run.cluster;
  }

  private static List<Key> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(number -> Key.utf8(prefix + number)).toList();
  }

  Cluster.Life anyLife() {
    List<Cluster.Life> lives = List.copyOf(cluster.lives());
    return onlyAt.orElse(lives.get(random.nextInt(lives.size())));
  }

  /** The coordinator reaches one leader slowly, and the clients' node reaches both quickly. */
  void slowDownCoordinator() {
    List<SimNode> leaders =
        IntStream.range(0, SHARDS).mapToObj(n -> cluster.leaderOf(n).orElseThrow()).toList();
    assertThat(leaders).doesNotHaveDuplicates();
    Duration delay = Duration.ofMillis(40);
    world
        .network()
        .profile(leaders.get(0), leaders.get(1), LinkProfile.LAN.withDelay(delay, delay));
    onlyAt = cluster.life(leaders.get(2));
  }

  Nemesis playFaults(Scenario scenario) {
    Nemesis nemesis =
        new Nemesis(world, cluster::start)
            .target(() -> cluster.leaderOf(world.random().nextInt(2)))
            .mayCrash(cluster::mayDie);
    FaultPlan plan =
        FaultPlan.of(scenario.trouble())
            .clockRateBound(Scenario.DRIFT)
            .lasting(Duration.ofMillis(10), Duration.ofSeconds(3))
            .without(FaultKind.CLOCK_STEP);
    List<String> names = world.nodes().stream().map(SimNode::name).toList();
    nemesis.play(FaultScript.draw(plan, names, world.random().split()));
    return nemesis;
  }

  /** Sends requests without end, and now and then passes a node to {@code beside}. */
  void play(Consumer<Cluster.Life> beside) {
    if (!cluster.lives().isEmpty()) {
      transfer();
      if (series.isEmpty() || world.nanos() - lastStepAt > Duration.ofSeconds(1).toNanos()) {
        series.add(0L); // a write without an answer may still be applied, so its series ends
        step(series.size() - 1);
      }
      if (random.nextInt(5) == 0) {
        beside.accept(anyLife());
      }
    }
    world.schedule(Duration.ofMillis(random.nextInt(200)), () -> play(beside));
  }

  private void transfer() {
    int amount = 1 + random.nextInt(100);
    List<Step> changes = List.of(add(account(), -amount), add(account(), amount), add(COUNT, 1));
    submit(new Operation.Exec(new Operation.Steps(List.of(), changes), false), () -> transfers++);
  }

  private Key account() {
    return ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
  }

  private static Step add(Key key, long delta) {
    return new Step.Make(new Operation.Increment(key, delta));
  }

  private void step(int of) {
    if (of < series.size() - 1 || cluster.lives().isEmpty()) {
      return;
    }
    long number = series.get(of) + 1;
    lastStepAt = world.nanos();
    submit(
        Operation.Set.of(keyOf(of, number), Bytes.utf8(Long.toString(number))),
        () -> {
          series.set(of, number);
          int pause = random.nextInt(onlyAt.isPresent() || random.nextBoolean() ? 5 : 200);
          world.schedule(Duration.ofMillis(pause), () -> step(of));
        });
  }

  private static Key keyOf(int series, long number) {
    return Key.utf8("{step%d}%d".formatted(number % KEYS_OF_SERIES, series));
  }

  void submit(Operation operation, Runnable ifDone) {
    Request request = new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, TIMEOUT);
    anyLife()
        .routers()
        .byDefault()
        .submit(
            request,
            outcome -> {
              if (outcome instanceof Outcome.Done) {
                ifDone.run();
              }
            });
  }

  /** Returns the check of a snapshot that begins now. */
  Consumer<Map<Key, Long>> checkFromNow() {
    long transfersBefore = transfers;
    List<Long> stepsBefore = List.copyOf(series);
    return values -> check(values, transfersBefore, stepsBefore);
  }

  void backUp(Cluster.Life life) {
    Consumer<Map<Key, Long>> check = checkFromNow();
    life.routers()
        .byDefault()
        .copyAll(
            TIMEOUT, copies -> read(new ArrayDeque<>(copies), new TreeMap<>(), check), _ -> {});
  }

  static void addNumbers(List<Result.Entry> entries, Map<Key, Long> numbers) {
    entries.forEach(entry -> addNumber(entry.key(), entry.value(), numbers));
  }

  /** Leaves out the hidden keys, in which a coordinator keeps the skews of clocks. */
  static void addNumber(Key key, Bytes value, Map<Key, Long> numbers) {
    if (key.bytes().at(0) > ' ') {
      numbers.put(key, Long.valueOf(value.utf8()));
    }
  }

  void read(Deque<ShardCopy> copies, Map<Key, Long> values, Consumer<Map<Key, Long>> then) {
    if (copies.isEmpty()) {
      then.accept(values);
      return;
    }
    copies
        .getFirst()
        .next(next -> {
          if (!(next instanceof ShardCopy.Next.Page page)) {
            copies.forEach(ShardCopy::close);
            return;
          }
          addNumbers(page.entries(), values);
          if (page.last()) {
            copies.removeFirst().close();
          }
          read(copies, values, then);
        });
  }

  private void check(Map<Key, Long> values, long transfersBefore, List<Long> stepsBefore) {
    try {
      assertThat(ACCOUNTS.stream().mapToLong(key -> values.getOrDefault(key, 0L)).sum())
          .as("%s is from one point in time", values)
          .isZero();
      assertThat(values.getOrDefault(COUNT, 0L)).isGreaterThanOrEqualTo(transfersBefore);
      for (int of = 0; of < stepsBefore.size(); of++) {
        LongSummaryStatistics numbers = new LongSummaryStatistics();
        for (int key = 0; key < KEYS_OF_SERIES; key++) {
          numbers.accept(values.getOrDefault(keyOf(of, key), 0L));
        }
        assertThat(numbers.getMax() - numbers.getMin())
            .as("%s is from one point in time", values)
            .isLessThan(KEYS_OF_SERIES);
        assertThat(numbers.getMax()).isGreaterThanOrEqualTo(stepsBefore.get(of));
      }
      checked++;
    } catch (AssertionError e) {
      world.fail(e);
    }
  }
}
