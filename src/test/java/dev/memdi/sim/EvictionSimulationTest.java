package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Quota;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.node.NodeGuardian;
import dev.memdi.sim.engine.FaultKind;
import dev.memdi.sim.engine.FaultPlan;
import dev.memdi.sim.engine.FaultScript;
import dev.memdi.sim.engine.Nemesis;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.KeysGoOnlyByEviction;
import dev.memdi.store.StoreRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients write far more keys than a quota allows, under faults. All replicas agree, a key goes
 * only as {@link KeysGoOnlyByEviction} allows, and each acknowledged write is read or was evicted.
 */
class EvictionSimulationTest {
  private static final int QUOTA = 30;
  private static final int KEYS = 90;
  private static final Duration TROUBLE = Duration.ofSeconds(5);
  private static final List<EvictionPolicy> POLICIES =
      Stream.of(EvictionPolicy.values()).filter(EvictionPolicy::evicts).toList();

  static LongStream seeds() {
    return Seeds.any(1, 7);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void keysGoOnlyByEviction(long seed) {
    run(seed, StoreRules.SOUND);
  }

  @Test
  void evictionOfAChangedKeyIsCaught() {
    assertCaught(
        "which no leader has chosen",
        new StoreRules() {
          @Override
          public boolean evicts(long revision, long chosenRevision) {
            return true;
          }
        });
  }

  @Test
  @Tag("long")
  void evictionOfALockedKeyIsCaught() {
    assertCaught(
        "under the lock of",
        new StoreRules() {
          @Override
          public boolean keepsLockedKeys() {
            return false;
          }
        });
  }

  /** The cold keys share a hash tag, so the other shards have only hot ones. */
  @ParameterizedTest
  @CsvSource({"ALLKEYS_LRU, true", "ALLKEYS_LFU, false", "VOLATILE_TTL, false"})
  @Tag("long")
  void hotKeysStayIfOneShardHasAllColdOnes(EvictionPolicy policy, boolean gathered) {
    try (World world = new World(2, RunTrace.ofHash())) {
      new HotAndCold(world, policy, gathered).run();
    }
  }

  private static void assertCaught(String message, StoreRules bug) {
    assertThatThrownBy(() -> LongStream.of(3, 6, 9, 12).forEach(seed -> run(seed, bug)))
        .hasStackTraceContaining(message);
  }

  private static void run(long seed, StoreRules rules) {
    Scenario inMemory = Scenario.threeNodes().withoutClients().with(Bug.of("eviction", rules));
    Scenario scenario =
        switch (Math.floorMod(seed, 3)) {
          case 0 -> inMemory;
          case 1 -> inMemory.onDisk();
          default -> inMemory.onDisk().with(Scenario.Tables.MIXED);
        };
    try (World world = new World(seed, RunTrace.ofHash())) {
      new Overload(world, scenario, POLICIES.get(Math.floorMod(seed, POLICIES.size()))).run();
    }
  }

  private static final class HotAndCold {
    private static final int SHARDS = 3;
    private static final List<Key> HOT =
        IntStream.range(0, 30).mapToObj(i -> Key.utf8("hot" + i)).toList();

    private final World world;
    private final boolean gathered;
    private final Cluster cluster;

    HotAndCold(World world, EvictionPolicy policy, boolean gathered) {
      this.world = world;
      this.gathered = gathered;
      Scenario scenario = Scenario.threeNodes().withoutClients().ofShards(SHARDS);
      String config =
          "memdi.cluster { eviction = %s, leaders = %s }"
              .formatted(policy.text(), gathered ? "primary" : "spread");
      Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      this.cluster =
          new Cluster(world, scenario, watchers, gathered, ConfigFactory.parseString(config));
    }

    void run() {
      cluster.remind();
      assertThat(world.runUntil(this::areLeadersPlaced, Duration.ofSeconds(60))).isTrue();
      set(HOT, 1, Duration.ofDays(2));
      for (int round = 0; round < 40; round++) {
        var quotas = new NodeGuardian.QuotasChanged(Map.of("default", new Quota(100_000, 0, 0)));
        cluster.lives().forEach(life -> life.guardian().tell(quotas));
        String prefix = "{shop}:" + round + ":";
        set(
            IntStream.range(0, 10).mapToObj(i -> Key.utf8(prefix + i)).toList(),
            1000,
            Duration.ofDays(1));
        assertThat(((Result.Many) call(new Operation.GetMany(HOT))).results())
            .as("the hot keys in round %d", round)
            .allMatch(Result.Found.class::isInstance);
        world.run(Duration.ofMillis(10));
      }
      assertThat(((Result.Counted) call(new Operation.Count(Bytes.utf8("{shop}")))).keys())
          .isBetween(80L, 110L);
    }

    private boolean areLeadersPlaced() {
      return cluster.isWhole(3)
          && IntStream.range(0, SHARDS).mapToObj(cluster::leaderOf).distinct().count()
              == (gathered ? 1 : SHARDS);
    }

    private void set(List<Key> keys, int bytes, Duration ttl) {
      Bytes value = Bytes.wrap(new byte[bytes]);
      List<Step> steps =
          keys.stream()
              .map(key -> new Operation.Set(key, value, new Expiry.After(ttl), Condition.ALWAYS))
              .<Step>map(Step.Make::new)
              .toList();
      assertThat(((Result.Many) call(new Operation.Steps(List.of(), steps))).results())
          .allMatch(Result.Written.class::isInstance);
    }

    private Result call(Operation operation) {
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      var request =
          new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(4));
      List.copyOf(cluster.lives())
          .getFirst()
          .routers()
          .byDefault()
          .submit(request, outcome::complete);
      assertThat(world.runUntil(outcome::isDone, Duration.ofSeconds(5))).isTrue();
      assertThat(outcome.resultNow()).isInstanceOf(Outcome.Done.class);
      return ((Outcome.Done) outcome.resultNow()).result();
    }
  }

  private static final class Overload {
    private final World world;
    private final EvictionPolicy policy;
    private final Cluster cluster;
    private final KeysGoOnlyByEviction invariant = new KeysGoOnlyByEviction();
    private final Map<Key, Long> acknowledged = new TreeMap<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private boolean writes = true;

    Overload(World world, Scenario scenario, EvictionPolicy policy) {
      this.world = world;
      this.policy = policy;
      Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      watchers.checkAlso(invariant);
      String config =
          "memdi { store.history-bytes = 1MiB, cluster.eviction = %s }".formatted(policy.text());
      this.cluster =
          new Cluster(world, scenario, watchers, false, ConfigFactory.parseString(config));
    }

    void run() {
      cluster.remind();
      tellQuota();
      awaitWhole();
      write();
      world.run(Duration.ofSeconds(2));
      assertThat(outcomes)
          .as("no write is refused")
          .hasSizeGreaterThan(3 * QUOTA)
          .allMatch(Outcome.Done.class::isInstance);

      Nemesis nemesis =
          new Nemesis(world, cluster::start)
              .target(() -> cluster.leaderOf(world.random().nextInt(cluster.shards())))
              .mayCrash(cluster::mayDie);
      FaultPlan plan =
          FaultPlan.of(TROUBLE)
              .clockRateBound(Scenario.DRIFT)
              .lasting(Duration.ofMillis(10), Duration.ofSeconds(2))
              .without(FaultKind.CLOCK_STEP);
      nemesis.play(
          FaultScript.draw(
              plan, world.nodes().stream().map(SimNode::name).toList(), world.random().split()));
      world.run(TROUBLE);
      nemesis.heal();
      world.network().heal();
      writes = false;
      awaitWhole();
      world.run(Duration.ofSeconds(6));
      checkKeys();
    }

    private void awaitWhole() {
      assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofSeconds(60))).isTrue();
      world.run(Duration.ofSeconds(1));
    }

    /** The nodes have no catalog. */
    private void tellQuota() {
      var quotas = new NodeGuardian.QuotasChanged(Map.of("default", new Quota(0, QUOTA, 0)));
      cluster.lives().forEach(life -> life.guardian().tell(quotas));
      world.schedule(Duration.ofMillis(200), this::tellQuota);
    }

    private void write() {
      if (!writes) {
        return;
      }
      Key key = anyKey();
      switch (world.random().nextInt(8)) {
        case 0 ->
            submit(
                new Operation.Exec(
                    new Operation.Steps(
                        List.of(),
                        Stream.generate(this::anyKey)
                            .limit(4)
                            .<Step>map(each -> new Step.Make(set(each)))
                            .toList()),
                    false),
                outcomes::add);
        case 1 -> {
          List<Bytes> arguments =
              List.of(Bytes.utf8("RPUSH"), Bytes.utf8("list-" + key), key.bytes());
          Step push = DataCommands.step(arguments, 0, 0, 0);
          Step expire =
              new Step.Retime(
                  push.keys().getFirst(), Optional.of(Duration.ofDays(1)), Step.When.ALWAYS);
          submit(new Operation.Steps(List.of(), List.of(push, expire)), outcomes::add);
        }
        default ->
            submit(
                set(key),
                outcome -> {
                  outcomes.add(outcome);
                  if (outcome instanceof Outcome.Done(Result.Written written, _)) {
                    acknowledged.merge(key, written.revision().index(), Math::max);
                  }
                });
      }
      world.schedule(Duration.ofMillis(world.random().nextInt(3) == 0 ? 30 : 1), this::write);
    }

    private Key anyKey() {
      return Key.utf8("k" + world.random().nextInt(KEYS));
    }

    /** Under a volatile policy, a few keys have no TTL. */
    private Operation.Set set(Key key) {
      Expiry expiry =
          isKept(key) || !policy.isVolatile() ? Expiry.NEVER : new Expiry.After(Duration.ofDays(1));
      return new Operation.Set(key, key.bytes(), expiry, Condition.ALWAYS);
    }

    private boolean isKept(Key key) {
      return policy.isVolatile() && key.bytes().length() == 2;
    }

    private void submit(Operation operation, Consumer<Outcome> whenDone) {
      List<Cluster.Life> lives = List.copyOf(cluster.lives());
      if (!lives.isEmpty()) {
        Cluster.Life edge = lives.get(world.random().nextInt(lives.size()));
        var request =
            new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(4));
        edge.routers().byDefault().submit(request, whenDone);
      }
    }

    private void checkKeys() {
      CompletableFuture<Outcome> read = new CompletableFuture<>();
      submit(new Operation.Names(Bytes.EMPTY, Optional.empty(), 1000), read::complete);
      assertThat(world.runUntil(read::isDone, Duration.ofSeconds(5))).isTrue();
      Map<Key, Long> found = new TreeMap<>();
      ((Result.Page) ((Outcome.Done) read.resultNow()).result())
          .entries()
          .forEach(entry -> found.put(entry.key(), entry.revision().index()));
      assertThat(found.size()).isBetween(QUOTA / 2, QUOTA);
      assertThat(invariant.evicted())
          .hasSizeGreaterThan(QUOTA)
          .noneMatch(gone -> isKept(gone.key()));
      acknowledged.forEach((key, revision) ->
          assertThat(
                  found.getOrDefault(key, 0L) >= revision
                      || invariant.evicted().stream()
                          .anyMatch(gone -> gone.key().equals(key) && gone.revision() >= revision))
              .as("%s of revision %d is there, or was evicted", key, revision)
              .isTrue());
    }
  }
}
