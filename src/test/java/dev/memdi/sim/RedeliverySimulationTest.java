package dev.memdi.sim;

import static dev.memdi.sim.JobWorkers.report;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Popped;
import dev.memdi.node.NodeGuardian;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Delivery;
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
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Workers pop jobs, and their connections close. No acknowledged job is lost, and without a fault
 * none is doubled. A dead node repeats only the jobs whose receipts it had no time to commit, and
 * no returned element outlives the deadline of a key that it creates. The keys {@code stream},
 * {@code high} and {@code low} are in shards 0, 1 and 2.
 */
@Tag("long")
class RedeliverySimulationTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofShards(3);

  private enum Faults {
    NONE,
    /** The workers use a node that never dies, and their pops have no tickets. */
    WITHOUT_REDELIVER,
    WITH_REDELIVER
  }

  private World world;
  private Cluster cluster;
  private QueueClients clients;
  private JobWorkers workers;
  private Cluster.Life gateway;
  private RandomGenerator random;
  private boolean reportsFailures = true;
  private int count;

  static LongStream seeds() {
    return Seeds.any(1, 1);
  }

  private void start(long seed, Scenario scenario) {
    world = new World(seed, RunTrace.ofHash());
    cluster =
        new Cluster(
            world, scenario, new Watchers(world, new Coverage(), scenario.bug().lossRules()));
    clients = new QueueClients(world);
    random = world.random().split();
    SimNode machine = cluster.addWithoutData("gateway", true);
    cluster.start(machine);
    cluster.remind();
    awaitWhole();
    gateway = cluster.life(machine).orElseThrow();
  }

  private void awaitWhole() {
    assertThat(
            world.runUntil(
                () -> cluster.lives().size() == 4 && cluster.isWhole(3), Duration.ofSeconds(60)))
        .as(cluster.describe())
        .isTrue();
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void withoutAFaultEachJobIsDoneOnce(long seed) {
    run(seed, SCENARIO, Faults.NONE);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void whileItsNodeLivesEachJobIsDoneOnce(long seed) {
    run(seed, SCENARIO, Faults.WITHOUT_REDELIVER);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void withRedeliverNoJobIsLost(long seed) {
    run(seed, seed % 2 == 1 ? SCENARIO.onDisk() : SCENARIO, Faults.WITH_REDELIVER);
  }

  @Test
  void edgeThatKeepsTheElementsOfClosedConnectionsIsNoticed() {
    reportsFailures = false;
    assertThatThrownBy(() -> run(1, SCENARIO, Faults.NONE)).hasMessageContaining("is lost");
  }

  @Test
  void shardThatKeepsNoPopsIsNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean keepsUnconfirmedPops() {
            return false;
          }
        };
    assertCaught(bent, Faults.WITH_REDELIVER, "is lost");
  }

  @Test
  void shardThatIgnoresRenewalsIsNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean renewsPops() {
            return false;
          }
        };
    assertCaught(bent, Faults.NONE, "is doubled");
  }

  @Test
  void shardThatIgnoresConfirmationsIsNoticed() {
    StoreRules bent =
        new StoreRules() {
          @Override
          public boolean forgetsConfirmedPops() {
            return false;
          }
        };
    assertCaught(bent, Faults.NONE, "is doubled");
  }

  private void assertCaught(StoreRules bent, Faults faults, String check) {
    assertThatThrownBy(() -> run(1, SCENARIO.with(Bug.of(check, bent)), faults))
        .hasMessageContaining(check);
  }

  private void run(long seed, Scenario scenario, Faults faults) {
    start(seed, scenario);
    workers = new JobWorkers(world, cluster, random, () -> Optional.of(gateway));
    workers.tickets = faults != Faults.WITHOUT_REDELIVER;
    workers.reportsFailures = reportsFailures;
    workers.play();
    if (faults == Faults.NONE) {
      world.run(Duration.ofSeconds(5));
    } else {
      injectFaults(scenario);
    }
    workers.finish();
    assertThat(workers.acknowledged).hasSizeGreaterThan(30);
    if (faults != Faults.WITH_REDELIVER) {
      workers.assertNoneDoubled();
    }
  }

  private void injectFaults(Scenario scenario) {
    Nemesis nemesis =
        new Nemesis(world, cluster::start)
            .target(() -> cluster.leaderOf(random.nextInt(scenario.shards())))
            .mayCrash(node -> node != gateway.machine() && cluster.mayDie(node));
    FaultPlan plan =
        FaultPlan.of(scenario.trouble())
            .clockRateBound(Scenario.DRIFT)
            .lasting(Duration.ofMillis(10), Duration.ofSeconds(4))
            .without(FaultKind.CLOCK_STEP);
    nemesis.play(
        FaultScript.draw(
            plan, world.nodes().stream().map(SimNode::name).toList(), world.random().split()));
    for (int kills = 0; kills < 2 || workers.acknowledged.size() < 100; ) {
      world.run(Duration.ofSeconds(5));
      SimNode leader = cluster.leaderOf(kills % 3).filter(cluster::mayDie).orElse(null);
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
    awaitWhole();
  }

  private Popped popAt(Cluster.Life life, String pop) {
    List<Popped> taken = new ArrayList<>();
    clients.pop(life, pop, 2L * ++count + 1, (_, popped) -> taken.add(popped));
    assertThat(world.runUntil(() -> !taken.isEmpty(), Duration.ofSeconds(5))).isTrue();
    return taken.getFirst();
  }

  private List<String> list(String key) {
    return QueueClients.elements(clients.call(gateway, "LRANGE " + key + " 0 -1"));
  }

  private Cluster.Life leaderOf(int shard) {
    return cluster.life(cluster.leaderOf(shard).orElseThrow()).orElseThrow();
  }

  @ParameterizedTest(name = "cut off: {0}")
  @ValueSource(booleans = {false, true})
  void jobsOfASilentNodeReturnOnceWithinSecondsAndInOrder(boolean isCut) {
    start(1, SCENARIO);
    Cluster.Life node = leaderOf(0);
    clients.call(gateway, "RPUSH low #1 #2 #3 #4");
    report(node, popAt(node, "BLPOP high low 0"), Delivery.RECEIVED);
    popAt(node, "BLPOP high low 0");
    popAt(node, "BLPOP high low 0");
    world.run(Duration.ofMillis(200));

    if (isCut) {
      world.network().split(List.of(node.machine()));
    } else {
      node.machine().kill();
    }
    world.run(Duration.ofSeconds(isCut ? 11 : 7)); // with the election

    assertThat(list("low")).containsExactly("#2", "#3", "#4");
    world.run(Duration.ofSeconds(20));
    assertThat(list("low")).containsExactly("#2", "#3", "#4");
  }

  @Test
  void deadNodeRepeatsNoJobThatWorkersInStepHaveJustReceived() {
    start(1, SCENARIO);
    Cluster.Life node = leaderOf(0);
    clients.call(gateway, "RPUSH low" + " #job".repeat(75) + " #last");
    for (int round = 0; round < 3; round++) {
      world.run(Duration.ofSeconds(1));
      List<Popped> pops = Stream.generate(() -> popAt(node, "LPOP low")).limit(25).toList();
      pops.forEach(popped -> report(node, popped, Delivery.RECEIVED));
    }
    world.run(Duration.ofMillis(20));

    node.machine().kill();

    world.run(Duration.ofSeconds(12));
    assertThat(list("low")).containsExactly("#last");
  }

  @Test
  void elementsOfADeadNodeReturnWithTheirDeadlineOrNotAtAll() {
    start(1, SCENARIO);
    Cluster.Life node = leaderOf(0);
    for (String command :
        List.of(
            "RPUSH low #1",
            "EXPIRE low 99",
            "ZADD stream 1 #2",
            "EXPIRE stream 88",
            "RPUSH {low}code #3",
            "EXPIRE {low}code 3",
            "RPUSH {low}new #4",
            "EXPIRE {low}new 3")) {
      clients.call(gateway, command);
    }
    List.of("BLPOP high low 0", "ZPOPMIN stream", "LPOP {low}code", "LPOP {low}new")
        .forEach(pop -> popAt(node, pop));
    clients.call(gateway, "RPUSH {low}new #5");

    node.machine().kill();
    world.run(Duration.ofSeconds(12));

    assertThat(list("low")).containsExactly("#1");
    assertThat(((ReplyValue.Int) clients.call(gateway, "TTL low")).value()).isBetween(85L, 87L);
    assertThat(((ReplyValue.Int) clients.call(gateway, "TTL stream")).value()).isBetween(74L, 76L);
    assertThat(list("{low}code")).isEmpty();
    assertThat(list("{low}new")).containsExactly("#5");
  }

  @Test
  void nodeThatStopsDoublesAndLosesNothing() {
    start(1, SCENARIO);
    Cluster.Life node = leaderOf(1);
    clients.call(gateway, "RPUSH low #1 #2 #3");
    report(node, popAt(node, "BLPOP high low 0"), Delivery.SENT);
    report(node, popAt(node, "BLPOP high low 0"), Delivery.FAILED);

    AtomicBoolean settled = new AtomicBoolean();
    node.guardian().tell(new NodeGuardian.SettlePops(() -> settled.set(true)));
    assertThat(world.runUntil(settled::get, Duration.ofMillis(500))).isTrue();
    node.machine().kill();

    world.run(Duration.ofSeconds(12));
    assertThat(list("low")).containsExactly("#2", "#3");
  }

  @Test
  void popWhoseOutcomeComesAfterItsTimeoutIsReturnedAndWakesAWaiter() {
    start(1, SCENARIO);
    clients.call(gateway, "RPUSH low #1");
    List<Outcome> outcomes = new ArrayList<>();
    world.network().deafen(gateway.machine());
    clients.pop(gateway, "LPOP low", Popped.NO_TICKET, (outcome, _) -> outcomes.add(outcome));
    world.run(QueueClients.REQUEST_TIMEOUT.plusSeconds(1));
    BlockingCall waiter = clients.block(leaderOf(0), "BLPOP low 0", outcomes::add);
    world.run(Duration.ofSeconds(1));
    assertThat(waiter.isWaiting()).isTrue();

    world.network().heal();
    world.run(Duration.ofSeconds(8));

    assertThat(outcomes.getFirst()).isInstanceOf(Outcome.Unknown.class);
    assertThat(QueueClients.elements(QueueClients.reply(outcomes.getLast()))).containsExactly("#1");
  }

  @Test
  void elementsReturnToAKeyThatIsGoneButNotToOneOfAnotherType() {
    start(1, SCENARIO);
    List<Popped> pops = new ArrayList<>();
    for (String key : List.of("{low}deleted", "{low}string", "{low}expired")) {
      clients.call(gateway, "RPUSH " + key + " #1 #2");
      pops.add(popAt(gateway, "LPOP " + key));
    }
    clients.call(gateway, "LTRIM {low}deleted 1 0");
    clients.call(gateway, "SET {low}string text");
    clients.call(gateway, "PEXPIRE {low}expired 10");
    world.run(Duration.ofMillis(100));

    gateway.routers().byDefault().report(pops, Delivery.FAILED);
    world.run(Duration.ofSeconds(1));

    assertThat(list("{low}deleted")).containsExactly("#1");
    assertThat(list("{low}expired")).containsExactly("#1");
    assertThat(clients.call(gateway, "GET {low}string")).isEqualTo(ReplyValue.text("text"));
    clients.call(gateway, "DEL {low}string");
    world.run(Duration.ofSeconds(10));
    assertThat(list("{low}string")).isEmpty();
  }

  @Test
  void busyClientSharesReceiptsAlsoAtASlowPace() {
    start(1, SCENARIO);
    Cluster.Life node = leaderOf(0);
    clients.call(gateway, "RPUSH stream" + " #job".repeat(50));
    long before = cluster.committed(0);
    for (int i = 0; i < 50; i++) {
      report(node, popAt(node, "LPOP stream"), Delivery.RECEIVED_BY_BUSY_CLIENT);
      world.run(Duration.ofMillis(60));
    }
    world.run(Duration.ofMillis(550));

    assertThat(cluster.committed(0) - before).isBetween(51L, 60L);
    node.machine().kill();
    world.run(Duration.ofSeconds(9));
    assertThat(list("stream")).isEmpty();
  }

  @Test
  void busyQueueConfirmsManyPopsAtOnce() {
    start(1, SCENARIO);
    Cluster.Life node = leaderOf(0);
    clients.call(gateway, "RPUSH low" + " #job".repeat(500));
    long before = cluster.committed(0);
    for (int i = 0; i < 500; i++) {
      report(node, popAt(node, "BLPOP {high}none low 0"), Delivery.RECEIVED);
    }

    assertThat(cluster.committed(0) - before).isBetween(501L, 600L); // each pop is one commit
  }
}
