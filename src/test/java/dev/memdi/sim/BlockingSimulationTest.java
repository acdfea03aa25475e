package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Router;
import dev.memdi.sim.engine.FaultKind;
import dev.memdi.sim.engine.FaultPlan;
import dev.memdi.sim.engine.FaultScript;
import dev.memdi.sim.engine.Nemesis;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.store.StoreRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Producers and blocking consumers under faults. No acknowledged element is lost or handed out
 * twice, and no consumer sleeps beside one. {@code -Dsim.seed=SEED} runs one seed alone.
 */
@Tag("long")
class BlockingSimulationTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofOneShard();
  private static final Scenario SEVERAL_SHARDS = Scenario.threeNodes().ofShards(3);

  static LongStream seeds() {
    return Seeds.any(1, 1, 3);
  }

  static LongStream fewSeeds() {
    return Seeds.any(1, 1);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void inMemory(long seed) {
    run(seed, SCENARIO, false);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void onDisk(long seed) {
    run(seed, SCENARIO.onDisk(), false);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewSeeds")
  void overSeveralShards(long seed) {
    run(seed, seed % 2 == 1 ? SEVERAL_SHARDS.onDisk() : SEVERAL_SHARDS, false);
  }

  @Test
  void aRetriedAttemptThatRunsAgainIsNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean answersRetriesFromStored(Outcome kept) {
            return false;
          }
        };
    assertCaught(SCENARIO.with(Bug.of("runs repeats", bent)), false, "handed out once");
  }

  @Test
  void aChangeBetweenAttemptAndPollThatWakesNobodyIsNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean pollsSeeEarlierChanges() {
            return false;
          }
        };
    assertCaught(SCENARIO.with(Bug.of("misses changes", bent)), false, "sleeps beside");
  }

  @Test
  void aTimeoutThatIgnoresTheAttemptInFlightIsNoticed() {
    assertCaught(SCENARIO, true, "is lost");
  }

  private static void assertCaught(Scenario scenario, boolean impatient, String check) {
    for (long seed = 1; seed <= 10; seed++) {
      try {
        run(seed, scenario, impatient);
      } catch (AssertionError e) {
        assertThat(e).hasMessageContaining(check);
        return;
      }
    }
    throw new AssertionError("no run has found the bug");
  }

  private static void run(long seed, Scenario scenario, boolean impatient) {
    try (World world = new World(seed, RunTrace.ofHash())) {
      Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      Cluster cluster = new Cluster(world, scenario, watchers);
      SimNode gateway = cluster.addWithoutData("gateway", true);
      cluster.start(gateway);
      cluster.remind();
      awaitWhole(world, cluster);
      Queues queues = new Queues(world, cluster, gateway, impatient);
      // With locks, an invariant would find a planted bug before the checks of this test do.
      queues.usesScripts = scenario.bug().equals(SCENARIO.bug());
      Nemesis nemesis =
          new Nemesis(world, cluster::start)
              .target(() -> cluster.leaderOf(world.random().nextInt(scenario.shards())))
              .mayCrash(node -> node != gateway && cluster.mayDie(node));
      List<String> names = world.nodes().stream().map(SimNode::name).toList();
      FaultPlan plan =
          FaultPlan.of(scenario.trouble())
              .clockRateBound(Scenario.DRIFT)
              .lasting(
                  Duration.ofMillis(10), Duration.ofMillis(300 + world.random().nextInt(4_000)));
      nemesis.play(
          FaultScript.draw(plan.without(FaultKind.CLOCK_STEP), names, world.random().split()));
      queues.play();
      for (int kills = 0; kills < 2 || queues.acknowledged.size() < 100; ) {
        world.run(Duration.ofSeconds(5));
        SimNode leader =
            cluster.leaderOf(kills % scenario.shards()).filter(cluster::mayDie).orElse(null);
        if (leader != null) {
          leader.kill();
          world.run(Duration.ofSeconds(2));
          if (!leader.alive()) {
            cluster.start(leader);
          }
          kills++;
        }
        assertThat(world.nanos()).isLessThan(Duration.ofMinutes(2).toNanos());
      }
      nemesis.heal();
      world.network().heal();
      awaitWhole(world, cluster);
      world.run(Duration.ofSeconds(3)); // no later failover makes up for these wake-ups
      queues.producing = false;
      world.run(Duration.ofSeconds(12)); // lost polls are retried
      queues.check();
    }
  }

  private static void awaitWhole(World world, Cluster cluster) {
    assertThat(
            world.runUntil(
                () -> cluster.lives().size() == 4 && cluster.isWhole(3), Duration.ofSeconds(60)))
        .as(cluster.describe())
        .isTrue();
  }

  /**
   * The clients. Plain pops use the gateway, which never dies, since they lose an element with
   * their node. Moves and groups use all nodes, and what a dead node's consumer has taken is
   * recovered.
   */
  private static final class Queues {
    private static final List<String> GROUPS = List.of("a", "b");
    private static final List<String> STREAMS = List.of("stream", "events");

    private final World world;
    private final Cluster cluster;
    private final Cluster.Life gateway;
    private final boolean impatient;
    private final QueueClients clients;
    private final RandomGenerator random;
    private final Set<String> acknowledged = new TreeSet<>();
    private final List<String> received = new ArrayList<>();
    private final List<Outcome> errors = new ArrayList<>();
    private final Map<String, Cluster.Life> consumers = new TreeMap<>();
    private final Map<String, Cluster.Life> sleepers = new TreeMap<>(); // each at its own key
    private int count;
    private boolean producing = true;
    private boolean usesScripts;

    Queues(World world, Cluster cluster, SimNode gateway, boolean impatient) {
      this.world = world;
      this.cluster = cluster;
      this.gateway = cluster.life(gateway).orElseThrow();
      this.impatient = impatient;
      this.clients = new QueueClients(world);
      this.random = world.random().split();
      Router router = this.gateway.routers().byDefault();
      for (List<String> pair : List.of(List.of("high", "low"), STREAMS)) {
        assertThat(pair.stream().map(key -> router.shardOf(new Key(Bytes.utf8(key)))).distinct())
            .hasSize(Math.min(2, router.shards()));
      }
      for (String group : GROUPS) {
        STREAMS.forEach(key ->
            clients.call(this.gateway, "XGROUP CREATE %s %s 0 MKSTREAM".formatted(key, group)));
      }
      consume(this.gateway, "", "BLPOP low 0.2");
      for (int i = 0; i < 2; i++) {
        consume(this.gateway, "", "BLPOP high low 0");
        consume(this.gateway, "", "BRPOP low high 0.05");
      }
    }

    void play() {
      cluster.lives().forEach(this::startConsumers);
      if (producing) {
        produce();
      }
      world.schedule(Duration.ofMillis(1 + random.nextInt(60)), this::play);
    }

    private void startConsumers(Cluster.Life life) {
      String name = "of-" + life.id().incarnation();
      if (consumers.putIfAbsent(name, life) == null) {
        consume(life, "", "BLMOVE jobs %s LEFT RIGHT 0".formatted(name));
        consume(life, "", "BLMOVE jobs %s LEFT RIGHT 0.3".formatted(name));
        for (String group : GROUPS) {
          String read = "XREADGROUP GROUP %s %s COUNT 2 BLOCK %d STREAMS stream events > >";
          consume(life, group, read.formatted(group, name, group.equals("a") ? 0 : 400));
        }
      }
    }

    private void consume(Cluster.Life life, String group, String command) {
      boolean[] gone = {false};
      BlockingCall call =
          clients.block(
              life,
              command,
              outcome -> {
                if (!gone[0]) {
                  receive(group, outcome);
                }
                world.schedule(
                    Duration.ofMillis(random.nextInt(50)),
                    () -> ifAlive(life, () -> consume(life, group, command)));
              });
      if (producing && random.nextInt(4) == 0) {
        world.schedule(
            Duration.ofMillis(random.nextInt(200)),
            () -> {
              gone[0] = impatient;
              ifAlive(life, call::cancel);
            });
      }
    }

    private void receive(String group, Outcome outcome) {
      if (outcome instanceof Outcome.Done) {
        QueueClients.elements(QueueClients.reply(outcome)).forEach(it -> received.add(it + group));
      } else if (!outcome.equals(new Outcome.Refused(BlockingCall.CANCELLED))) {
        errors.add(outcome); // an assertion here would only stop the session's actor
      }
    }

    private boolean isAlive(Cluster.Life life) {
      return cluster.lives().contains(life);
    }

    private void ifAlive(Cluster.Life life, Runnable task) {
      if (isAlive(life)) {
        task.run();
      }
    }

    private void produce() {
      String element = "#" + ++count;
      switch (random.nextInt(5)) {
        case 0 -> push("RPUSH high " + element, List.of(element));
        case 1 -> push("LPUSH low %s %1$s+".formatted(element), List.of(element, element + "+"));
        case 2 -> push("RPUSH jobs %s %1$s+".formatted(element), List.of(element, element + "+"));
        case 3 ->
            push(
                "XADD %s * f %s".formatted(STREAMS.get(count % 2), element),
                GROUPS.stream().map(element::concat).toList());
        default -> { // neither a timeout nor a later push hides a lost wake-up here
          String key = "reply" + count;
          Cluster.Life life = anyLife();
          sleepers.put(key, life);
          String keys = random.nextBoolean() ? key : "unused%d %s".formatted(count % 3, key);
          var _ = clients.block(life, "BLPOP " + keys + " 0", _ -> sleepers.remove(key));
          world.schedule(
              Duration.ofNanos(random.nextLong(1L << (20 + random.nextInt(12)))),
              () -> push("RPUSH " + key + " x", List.of()));
        }
      }
    }

    private void push(String command, List<String> elements) {
      Consumer<Outcome> note =
          outcome -> acknowledged.addAll(outcome instanceof Outcome.Done ? elements : List.of());
      if (!usesScripts || random.nextInt(3) > 0) {
        clients.submit(anyLife(), command, note);
        return;
      }
      // That node then diverts its attempts at this key to the coordinator.
      String script = "return redis.call('" + command.replace(" ", "','") + "')";
      Key key = Key.utf8(command.split(" ", -1)[1]);
      clients.submit(anyLife(), TransactionClients.script(script, List.of(key), ""), note);
    }

    private Cluster.Life anyLife() {
      List<Cluster.Life> lives = List.copyOf(cluster.lives());
      return lives.get(random.nextInt(lives.size()));
    }

    private List<String> read(String command) {
      return QueueClients.elements(clients.call(gateway, command));
    }

    void check() {
      assertThat(errors).as("consumers wait on through all faults").isEmpty();
      assertThat(received).as("each element is handed out once").doesNotHaveDuplicates();
      sleepers.values().removeIf(life -> !isAlive(life));
      List<String> waitedFor = new ArrayList<>(List.of("high", "low", "jobs"));
      waitedFor.addAll(sleepers.keySet());
      for (String key : waitedFor) {
        assertThat(clients.call(gateway, "LLEN " + key))
            .as("no consumer sleeps beside an element of %s", key)
            .isEqualTo(ReplyValue.integer(0));
      }
      List<String> kept = new ArrayList<>();
      Set<String> recovered = new TreeSet<>(received);
      consumers.forEach((name, life) -> {
        List<String> taken = new ArrayList<>(read("LRANGE " + name + " 0 -1"));
        for (String group : GROUPS) {
          read("XREADGROUP GROUP %s %s STREAMS stream events 0 0".formatted(group, name))
              .forEach(element -> taken.add(element + group));
        }
        kept.addAll(taken);
        recovered.addAll(isAlive(life) ? List.of() : taken);
      });
      assertThat(kept).as("each element is handed out once").doesNotHaveDuplicates();
      assertThat(recovered).as("no acknowledged element is lost").containsAll(acknowledged);
    }
  }
}
