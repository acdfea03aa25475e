package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.command.Popped;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.recovery.salvage.SalvageRules;
import dev.memdi.sim.engine.DiskFaultPlan;
import dev.memdi.sim.engine.DiskFaultScript;
import dev.memdi.sim.engine.DiskNemesis;
import dev.memdi.sim.engine.FaultKind;
import dev.memdi.sim.engine.FaultPlan;
import dev.memdi.sim.engine.FaultScript;
import dev.memdi.sim.engine.Nemesis;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All nodes lose power, and their disks are salvaged. {@code -Dsim.seed=SEED} runs one seed. */
@Tag("long")
class SalvageSimulationTest {
  private static final int SHARDS = 3;
  private static final Scenario IN_HEAP = Scenario.threeNodes().ofShards(SHARDS).onDisk();
  private static final Scenario IN_ENGINE = IN_HEAP.with(Scenario.Tables.IN_ENGINE);
  private static final Duration ROUND = Duration.ofSeconds(4);
  private static final String LOST = "acknowledged writes that salvage lacks";

  static LongStream seeds() {
    return Seeds.any(3, 6);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void majorityHasEveryAcknowledgedWriteAndStaysUnchanged(long seed) {
    List<Scenario> all = List.of(IN_HEAP, IN_ENGINE, IN_HEAP.with(Scenario.Tables.MIXED));
    try (Shop shop = new Shop(seed, all.get(Math.floorMod(seed, all.size())))) {
      for (int round = 0; round < 4; round++) {
        shop.workUnderFaults();
        shop.checkMajorities(SalvageRules.SOUND);
        shop.restart();
      }
      assertThat(shop.acknowledged).hasSizeGreaterThan(20);
    }
  }

  @Test
  void transactionThatOnlyItsHomeHasAppliedIsCompleted() {
    try (Shop shop = new Shop(1, IN_HEAP)) {
      shop.transferAt(shop.leader(0));
      shop.await(() -> !shop.acknowledged.isEmpty());
      shop.cutPower();

      shop.checkMajorities(SalvageRules.SOUND);
      SalvageRules withoutReleases =
          new SalvageRules() {
            @Override
            public boolean completesDecisions() {
              return false;
            }
          };
      assertThatThrownBy(() -> shop.checkMajorities(withoutReleases)).hasMessageContaining(LOST);
    }
  }

  @Test
  void logOfALaterTermWinsOverALongerOne() {
    SafetyRules ofRelease1 = // with skips, the later log is always the longer one
        new SafetyRules() {
          @Override
          public long termSkipsTo(long floor, long lastIndex, long silentMillis, boolean lossy) {
            return lastIndex + 1;
          }
        };
    try (Shop shop = new Shop(1, IN_HEAP.ofOneShard().with(Bug.of("no skips", ofRelease1)))) {
      SimNode deposed = shop.leader(0);
      shop.world.network().split(Set.of(deposed));
      IntStream.range(0, 30).forEach(_ -> shop.setAt(deposed));
      shop.await(() -> shop.cluster.leaderOf(0).filter(next -> next != deposed).isPresent());
      shop.setAt(shop.leader(0));
      shop.await(() -> !shop.acknowledged.isEmpty());
      shop.cutPower();

      shop.checkMajorities(SalvageRules.SOUND);
      SalvageRules longestWins =
          new SalvageRules() {
            @Override
            public Comparator<LogEnd> upToDate() {
              return Comparator.comparingLong(LogEnd::index);
            }
          };
      assertThatThrownBy(() -> shop.checkMajorities(longestWins)).hasMessageContaining(LOST);
    }
  }

  @Test
  void storeThatIsOpenedInPlaceIsNoticed() {
    try (Shop shop = new Shop(1, IN_ENGINE)) {
      shop.transfer(30, shop.leader(0));
      shop.cutPower();

      assertThatThrownBy(() -> shop.disks(shop.leader0).withoutCopies().salvage(SalvageRules.SOUND))
          .hasMessageContaining("salvage changes no source");
    }
  }

  @Test
  void shardThatLagsBehindTheFirstIsReportedWithItsKeys() {
    assertThat(lossesOfASurvivorThatLagsIn(1))
        .singleElement()
        .asString()
        .matches("shard 1 of default lacks its part of 2 batches .* changed .*account.*");
  }

  @Test
  void firstShardThatLagsIsReportedWithTheKeysOfOthers() {
    assertThat(lossesOfASurvivorThatLagsIn(0))
        .isNotEmpty()
        .allMatch(loss -> loss.matches(".* first shard lacks. Here they changed .*account.*"));
  }

  private static List<String> lossesOfASurvivorThatLagsIn(int shard) {
    try (Shop shop = new Shop(1, IN_HEAP.ofShards(2))) {
      List<SimNode> leaders = List.of(shop.leader(0), shop.leader(1));
      assertThat(leaders).doesNotHaveDuplicates();
      SimNode survivor =
          shop.world.nodes().stream()
              .filter(node -> !leaders.contains(node))
              .findAny()
              .orElseThrow();
      shop.transfer(1, leaders.get(0));
      shop.world.run(Duration.ofMillis(100));
      shop.world.network().cut(survivor, leaders.get(shard));
      shop.transfer(2, leaders.get(0));
      shop.world.run(Duration.ofMillis(100));
      shop.cutPower();
      return shop.disks(survivor).salvage(SalvageRules.SOUND).report().losses();
    }
  }

  @ParameterizedTest(name = "the older log has {0} keys")
  @ValueSource(ints = {0, 1, 40})
  void olderLogInPlaceOfADamagedStoreIsALossAndMostKeysAreKept(int olderKeys) {
    try (Shop shop = new Shop(1, IN_HEAP.ofOneShard())) {
      SimNode newest = shop.leader0;
      SimNode older =
          shop.world.nodes().stream().filter(node -> node != newest).findFirst().orElseThrow();
      IntStream.range(0, olderKeys).forEach(_ -> shop.setAt(newest));
      shop.world.run(Duration.ofSeconds(1));
      shop.world.network().split(Set.of(older));
      for (int i = 0; i < 25; i++) {
        Key key = Key.utf8("big" + i);
        shop.submit(newest, Operation.Set.of(key, Bytes.wrap(new byte[60_000])), List.of(key));
        shop.await(() -> shop.acknowledged.contains(key));
      }
      shop.cutPower();

      SimSalvage.Salvaged two =
          new SimSalvage(shop.cluster, List.of(older, newest))
              .withDamageIn(newest)
              .salvage(SalvageRules.SOUND);
      SimSalvage.Salvaged three =
          new SimSalvage(shop.cluster, shop.world.nodes())
              .withDamageIn(newest)
              .salvage(SalvageRules.SOUND);

      assertThat(two.values()).hasSizeGreaterThanOrEqualTo(Math.max(2, olderKeys));
      assertThat(two.report().losses())
          .singleElement()
          .asString()
          .matches(".*newest log ends at .*Z.* ends at .*Z.*a bad block.*");
      assertThat(three.values()).containsOnlyKeys(shop.acknowledged);
      assertThat(three.report().losses()).isEmpty();
    }
  }

  @Test
  void logInQuarantineIsReadAndCountsAsALoss() {
    try (Shop shop = new Shop(1, IN_ENGINE.ofOneShard())) {
      shop.transfer(30, shop.leader(0));
      shop.cutPower();
      SimNode survivor = shop.leader0;
      shop.cluster.engines().of(survivor).names().forEach(shop.cluster.engines()::damage);
      shop.cluster.start(survivor);
      shop.world.run(Duration.ofSeconds(10));
      shop.cutPower();

      SimSalvage.Salvaged result = shop.disks(survivor).salvage(SalvageRules.SOUND);

      assertThat(result.values()).containsKeys(shop.acknowledged.toArray(Key[]::new));
      assertThat(result.report().losses()).singleElement().asString().contains("in quarantine");
    }
  }

  @Test
  void popThatWasNotConfirmedIsReturnedAlsoInAFrozenKeyspace() {
    try (Shop shop = new Shop(1, IN_HEAP)) {
      Key queue = Key.utf8("queue");
      SimNode edge = shop.leader(0);
      for (Step.Call step :
          List.of(call("rpush", "queue", "job"), Popped.withTicket(call("lpop", "queue"), 7))) {
        shop.acknowledged.clear();
        shop.submit(edge, new Operation.Steps(List.of(), List.of(step)), List.of(queue));
        shop.await(() -> !shop.acknowledged.isEmpty());
      }
      List<Outcome> frozen = new ArrayList<>();
      shop.cluster
          .life(edge)
          .orElseThrow()
          .routers()
          .byDefault()
          .freeze(new FreezeChange(FreezeChange.Kind.FREEZE), ROUND, frozen::add);
      shop.await(() -> !frozen.isEmpty());
      assertThat(frozen.getFirst()).isInstanceOf(Outcome.Done.class);
      shop.cutPower();

      SimSalvage.Salvaged result =
          new SimSalvage(shop.cluster, shop.world.nodes()).salvage(SalvageRules.SOUND);

      assertThat(result.values()).containsKey(queue);
      assertThat(result.values().get(queue).utf8()).contains("job");
      assertThat(result.report().warnings()).singleElement().asString().contains("1 popped");
    }
  }

  static Step.Call call(String... arguments) {
    List<Bytes> all = Stream.of(arguments).map(Bytes::utf8).toList();
    return new Step.Call(new CommandCall(all, List.of(1), 0, 0, 0, ClusterView.Node.LATEST), true);
  }

  /** Clients that set new keys, and transfer between accounts whose sum is 0. */
  private static final class Shop implements AutoCloseable {
    private static final List<Key> ACCOUNTS =
        IntStream.range(0, 8).mapToObj(number -> Key.utf8("account" + number)).toList();

    final World world;
    final Cluster cluster;
    final SimNode leader0; // at the start
    final List<Key> acknowledged = new ArrayList<>();
    private final RandomGenerator random;
    private int written;
    private List<Runnable> heal = List.of();

    Shop(long seed, Scenario scenario) {
      this.world = new World(seed, RunTrace.ofHash());
      this.random = world.random().split();
      Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      this.cluster = new Cluster(world, scenario, watchers);
      cluster.remind();
      await(() -> cluster.isWhole(3));
      world.run(Duration.ofSeconds(1));
      this.leader0 = leader(0);
    }

    SimNode leader(int shard) {
      return cluster.leaderOf(shard).orElseThrow();
    }

    void await(BooleanSupplier condition) {
      assertThat(world.runUntil(condition, Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    }

    /** Ends with a loss of power in the midst of the faults, often right after an answer. */
    void workUnderFaults() {
      List<String> names = world.nodes().stream().map(SimNode::name).toList();
      Nemesis nemesis =
          new Nemesis(world, cluster::start)
              .target(() -> cluster.leaderOf(random.nextInt(SHARDS)))
              .mayCrash(cluster::mayDie);
      FaultPlan plan =
          FaultPlan.of(ROUND)
              .clockRateBound(Scenario.DRIFT)
              .lasting(Duration.ofMillis(10), Duration.ofSeconds(3))
              .without(FaultKind.CLOCK_STEP);
      nemesis.play(FaultScript.draw(plan, names, world.random().split()));
      DiskNemesis disks = new DiskNemesis(world, cluster::start).mayLosePower(cluster::mayDie);
      disks.play(DiskFaultScript.draw(DiskFaultPlan.of(ROUND), names, world.random().split()));
      for (long end = world.nanos() + ROUND.toNanos(); world.nanos() < end; ) {
        List<Cluster.Life> lives = List.copyOf(cluster.lives());
        if (!lives.isEmpty()) {
          transferAt(lives.get(random.nextInt(lives.size())).machine());
          setAt(lives.get(random.nextInt(lives.size())).machine());
        }
        world.run(Duration.ofMillis(1 + random.nextInt(100)));
      }
      int before = acknowledged.size();
      var _ = world.runUntil(() -> acknowledged.size() > before, Duration.ofMillis(50));
      cutPower();
      heal = List.of(nemesis::heal, disks::heal, world.network()::heal);
    }

    void restart() {
      heal.forEach(Runnable::run);
      world.nodes().stream().filter(node -> !node.alive()).forEach(cluster::start);
      await(() -> cluster.isWhole(3));
    }

    void cutPower() {
      world.nodes().stream().filter(SimNode::alive).forEach(SimNode::kill);
    }

    /** Makes that many transfers, one after the other. */
    void transfer(int count, SimNode edge) {
      for (int i = 0; i < count; i++) {
        int before = acknowledged.size();
        transferAt(edge);
        await(() -> acknowledged.size() > before);
      }
    }

    /** It changes all accounts, and sets some new keys. */
    void transferAt(SimNode edge) {
      List<Step> steps = new ArrayList<>();
      for (int i = 0; i < ACCOUNTS.size(); i += 2) {
        int amount = 1 + random.nextInt(100);
        steps.add(new Step.Make(new Operation.Increment(ACCOUNTS.get(i), amount)));
        steps.add(new Step.Make(new Operation.Increment(ACCOUNTS.get(i + 1), -amount)));
      }
      List<Key> receipts = List.of(newKey(), newKey(), newKey(), newKey());
      receipts.forEach(key -> steps.add(new Step.Make(Operation.Set.of(key, Bytes.utf8("1")))));
      submit(edge, new Operation.Exec(new Operation.Steps(List.of(), steps), false), receipts);
    }

    void setAt(SimNode edge) {
      Key key = newKey();
      submit(edge, Operation.Set.of(key, Bytes.utf8("1")), List.of(key));
    }

    private Key newKey() {
      return Key.utf8("key" + written++);
    }

    void submit(SimNode edge, Operation operation, List<Key> keys) {
      var request =
          new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5));
      cluster
          .life(edge)
          .orElseThrow()
          .routers()
          .byDefault()
          .submit(
              request,
              outcome -> acknowledged.addAll(outcome instanceof Outcome.Done ? keys : List.of()));
    }

    SimSalvage disks(SimNode survivor) {
      return new SimSalvage(cluster, List.of(survivor));
    }

    void checkMajorities(SalvageRules rules) {
      for (SimNode gone : world.nodes()) {
        List<SimNode> left = world.nodes().stream().filter(node -> node != gone).toList();
        SimSalvage.Salvaged result = new SimSalvage(cluster, left).salvage(rules);
        assertThat(acknowledged.stream().filter(key -> !result.values().containsKey(key)))
            .as("%s, without %s", LOST, gone)
            .isEmpty();
        assertThat(
                ACCOUNTS.stream()
                    .map(key -> result.values().getOrDefault(key, Bytes.utf8("0")))
                    .mapToLong(value -> Long.parseLong(value.utf8()))
                    .sum())
            .as("the sum of the accounts, without %s", gone)
            .isZero();
        assertThat(result.report().losses()).isEmpty();
      }
    }

    @Override
    public void close() {
      world.close();
    }
  }
}
