package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.codec.FreezeChange.Kind;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import dev.memdi.routing.Submission;
import dev.memdi.sim.engine.FaultKind;
import dev.memdi.sim.engine.FaultPlan;
import dev.memdi.sim.engine.FaultScript;
import dev.memdi.sim.engine.Nemesis;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.store.StoreRules;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A planned move loses no acknowledged write. Clients of all kinds write new keys while an operator
 * freezes the keyspace or pauses them, and takes a backup. {@code -Dsim.seed=SEED} runs one seed.
 */
@Tag("long")
class FreezeSimulationTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofShards(3);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final FreezeChange FREEZE = new FreezeChange(Kind.FREEZE);
  private static final FreezeChange PAUSE = new FreezeChange(Kind.PAUSE_WRITES, 3_600_000);
  private static final String LOST = "acknowledged writes that the backup lacks";

  static LongStream seeds() {
    return Seeds.any(1, 3);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aPlannedMoveLosesNoAcknowledgedWrite(long seed) {
    List<Scenario> all =
        List.of(SCENARIO, SCENARIO.onDisk(), SCENARIO.onDisk().with(Scenario.Tables.IN_ENGINE));
    run(seed, all.get(Math.floorMod(seed, all.size())), seed % 2 == 0 ? PAUSE : FREEZE, true);
  }

  /** Without faults, since a change of leader may always lose these writes. */
  @Test
  void noWriteIsAcknowledgedEarlyBehindTheFreeze() {
    run(1, SCENARIO, FREEZE, false);
  }

  @Test
  void earlyAnswersBehindTheFreezeAreNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean freezesDelayAcks() {
            return false;
          }
        };
    assertThatThrownBy(() -> run(1, SCENARIO.with(Bug.of("acks early", bent)), FREEZE, false))
        .hasMessageContaining(LOST);
  }

  @Test
  void aScriptOfOneShardThatPassesIsNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean freezesEndEpochs() {
            return false;
          }
        };
    assertThatThrownBy(() -> run(1, SCENARIO.with(Bug.of("old epoch", bent)), FREEZE, false))
        .hasMessageContaining(LOST)
        .hasMessageContaining("script");
  }

  @Test
  void aSnapshotWithoutTheFreezeIsNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean snapshotsIncludeFreeze() {
            return false;
          }
        };
    Scenario scenario = SCENARIO.onDisk().with(Bug.of("snapshots thaw", bent));
    assertThatThrownBy(
            () -> LongStream.rangeClosed(1, 6).forEach(n -> run(n, scenario, FREEZE, true)))
        .hasMessageContaining("AppliedPrefixesAgree");
  }

  @Test
  void pausedWritesOutwaitTheirTimeoutUntilThePauseEndsByItself() {
    try (World world = new World(1, RunTrace.ofHash())) {
      Move move = new Move(world, SCENARIO, false);
      move.change(new FreezeChange(Kind.PAUSE_WRITES, 12_000));
      move.change(new FreezeChange(Kind.THAW));
      move.change(new FreezeChange(Kind.PAUSE_WRITES, 1));
      for (int i = 0; i < 30; i++) {
        move.write();
      }
      world.run(Duration.ofSeconds(11));
      assertThat(move.unanswered).isEqualTo(30);
      assertThat(move.read()).isInstanceOf(Outcome.Done.class);
      world.run(Duration.ofSeconds(2));
      assertThat(move.unanswered).isZero();
      assertThat(move.lastFailed).isNegative();
    }
  }

  @Test
  void writesOfOneProgramKeepTheirOrderAcrossTheEndOfAPause() {
    try (World world = new World(1, RunTrace.ofHash())) {
      Move move = new Move(world, SCENARIO, false);
      Router router = move.anyRouter();
      move.change(new FreezeChange(Kind.PAUSE_WRITES, 1_100));
      var increment = new Operation.Increment(Key.utf8("count"), 1);
      List<CompletableFuture<Outcome>> all = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        all.add(new CompletableFuture<>());
        router.submit(
            new Request(increment, Ack.QUORUM, Consistency.LINEARIZABLE, TIMEOUT),
            all.getLast()::complete);
        world.run(Duration.ofMillis(20));
      }
      world.run(Duration.ofSeconds(1));
      assertThat(
              all.stream().map(one -> (Result.Updated) ((Outcome.Done) one.resultNow()).result()))
          .map(updated -> updated.revision().index())
          .isSorted();
    }
  }

  private static void run(long seed, Scenario scenario, FreezeChange change, boolean withFaults) {
    try (World world = new World(seed, RunTrace.ofHash())) {
      Move move = new Move(world, scenario, !withFaults);
      Cluster cluster = move.cluster;
      Nemesis nemesis =
          new Nemesis(world, cluster::start)
              .target(() -> cluster.leaderOf(world.random().nextInt(3)))
              .mayCrash(cluster::mayDie);
      Duration trouble = withFaults ? scenario.trouble() : Duration.ofSeconds(2);
      if (withFaults) {
        FaultPlan plan =
            FaultPlan.of(trouble)
                .clockRateBound(Scenario.DRIFT)
                .lasting(Duration.ofMillis(10), Duration.ofSeconds(3))
                .without(FaultKind.CLOCK_STEP);
        List<String> names = world.nodes().stream().map(SimNode::name).toList();
        nemesis.play(FaultScript.draw(plan, names, world.random().split()));
      }
      move.play();
      world.run(trouble.dividedBy(3));
      move.change(change);
      int firstLate = move.writes;
      Set<Key> backup = move.backUp();
      world.run(trouble.dividedBy(2));
      nemesis.heal();
      world.network().heal();
      assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofSeconds(90))).isTrue();
      world.run(Duration.ofSeconds(1));

      assertThat(move.acknowledged.keySet().stream().filter(key -> !backup.contains(key)))
          .as(LOST)
          .isEmpty();
      assertThat(move.acknowledged.values()).isNotEmpty().allMatch(number -> number < firstLate);
      assertThat(move.read().equals(new Outcome.Refused(Freeze.FROZEN)))
          .isEqualTo(change.equals(FREEZE));
      move.change(new FreezeChange(change.equals(FREEZE) ? Kind.THAW : Kind.UNPAUSE));
      int firstOpen = move.writes;
      world.run(Duration.ofSeconds(2));
      assertThat(move.acknowledged.values()).anyMatch(number -> number >= firstOpen);
      assertThat(withFaults || move.lastFailed < firstOpen).as("all later writes succeed").isTrue();
    }
  }

  /** The clients and the operator. */
  private static final class Move {
    final Cluster cluster;
    final Map<Key, Integer> acknowledged = new TreeMap<>(); // with the number of the write
    int writes;
    int unanswered;
    int lastFailed = -1;
    private final World world;
    private final RandomGenerator random;
    private final boolean acksEarly;

    Move(World world, Scenario scenario, boolean acksEarly) {
      this.world = world;
      this.acksEarly = acksEarly;
      this.random = world.random().split();
      Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      this.cluster = new Cluster(world, scenario, watchers);
      cluster.remind();
      assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofSeconds(60))).isTrue();
      world.run(Duration.ofSeconds(1));
    }

    private Router anyRouter() {
      List<Cluster.Life> lives = List.copyOf(cluster.lives());
      return lives.get(random.nextInt(lives.size())).routers().byDefault();
    }

    void play() {
      if (!cluster.lives().isEmpty()) {
        write();
      }
      world.schedule(Duration.ofMillis(random.nextInt(acksEarly ? 20 : 100)), this::play);
    }

    void write() {
      int number = writes++;
      int kind = random.nextInt(acksEarly ? 6 : 5);
      String name = List.of("set", "run", "script", "multi", "blind", "early").get(kind) + number;
      Key key = Key.utf8(name);
      Operation.Set set = Operation.Set.of(key, key.bytes());
      List<Step> two =
          List.of(
              new Step.Make(set),
              new Step.Make(Operation.Set.of(Key.utf8(name + "b"), key.bytes())));
      Operation operation =
          switch (kind) {
            case 1 -> runOf(key);
            case 2 ->
                TransactionClients.script("return redis.call('set', KEYS[1], 1)", List.of(key), "");
            case 3, 4 -> new Operation.Exec(new Operation.Steps(List.of(), two), false);
            default -> set;
          };
      Ack ack = kind == 5 ? Ack.LEADER : Ack.QUORUM;
      Request request = new Request(operation, ack, Consistency.LINEARIZABLE, TIMEOUT).patiently();
      unanswered++;
      Consumer<Outcome> whenDone =
          outcome -> {
            unanswered--;
            if (outcome instanceof Outcome.Done) {
              acknowledged.put(key, number);
            } else {
              lastFailed = Math.max(lastFailed, number);
            }
          };
      Router router = anyRouter();
      if (operation instanceof SetRun) {
        router.submit(router.shardOf(key), request, whenDone);
      } else if (kind == 4) {
        router.submit(new Submission(request, whenDone).with(new ControlRequest.BlindSets()));
      } else {
        router.submit(request, whenDone);
      }
    }

    private static SetRun runOf(Key key) {
      SetRun.Builder builder = new SetRun.Builder();
      byte[] name = key.bytes().array();
      builder.add(Bytes.EMPTY, name, 0, name.length, 0, name.length);
      return builder.build();
    }

    Outcome read() {
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      var get = new Operation.Get(Key.utf8("any"));
      anyRouter()
          .submit(
              new Request(get, Ack.QUORUM, Consistency.LINEARIZABLE, TIMEOUT), outcome::complete);
      assertThat(world.runUntil(outcome::isDone, TIMEOUT.multipliedBy(2))).isTrue();
      return outcome.resultNow();
    }

    void change(FreezeChange change) {
      var _ =
          repeat((Router router, Consumer<Optional<Outcome>> end) ->
              router.freeze(
                  change,
                  TIMEOUT,
                  outcome ->
                      end.accept(Optional.of(outcome).filter(Outcome.Done.class::isInstance))));
    }

    Set<Key> backUp() {
      return repeat((router, end) ->
          router.copyAll(
              TIMEOUT,
              copies -> read(new ArrayDeque<>(copies), new HashSet<>(), end),
              _ -> end.accept(Optional.empty())));
    }

    private static void read(
        Deque<ShardCopy> copies, Set<Key> keys, Consumer<Optional<Set<Key>>> end) {
      if (copies.isEmpty()) {
        end.accept(Optional.of(keys));
        return;
      }
      copies
          .getFirst()
          .next(next -> {
            if (next instanceof ShardCopy.Next.Page page) {
              page.entries().forEach(entry -> keys.add(entry.key()));
              if (page.last()) {
                copies.removeFirst().close();
              }
              read(copies, keys, end);
            } else {
              copies.forEach(ShardCopy::close);
              end.accept(Optional.empty());
            }
          });
    }

    /** Retries an operator's command at any node until it succeeds. A node may die meanwhile. */
    private <T> T repeat(BiConsumer<Router, Consumer<Optional<T>>> command) {
      for (int attempt = 0; attempt < 100; attempt++) {
        CompletableFuture<Optional<T>> end = new CompletableFuture<>();
        if (!cluster.lives().isEmpty()) {
          command.accept(anyRouter(), end::complete);
        }
        if (world.runUntil(end::isDone, TIMEOUT.plusSeconds(1)) && end.resultNow().isPresent()) {
          return end.resultNow().get();
        }
        world.run(Duration.ofMillis(500));
      }
      throw new AssertionError("an operator's command never succeeds\n" + cluster.describe());
    }
  }
}
