package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Sickness;
import dev.memdi.raft.core.Effect;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.StepResult;
import dev.memdi.sim.engine.Disturbance;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.sim.invariant.NoTransferToSickNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Three nodes on disk with one shard, whose clients keep the disks busy. While at most one node is
 * sick, each other one must complete writes without a pause above {@link #SERVES_WITHIN}.
 */
final class SickRun implements AutoCloseable {
  static final Duration SERVES_WITHIN = Duration.ofSeconds(3);
  private static final Duration STEP = Duration.ofMillis(50);
  private static final int CLIENTS_PER_NODE = 2;
  private static final Bytes VALUE = Bytes.wrap(new byte[2_000]);

  /** A leader whose disk hangs exhausts its pending bytes within a second. */
  private static final String SETTINGS =
      """
      memdi-journal.segment-bytes = 256KiB
      memdi.limits { value = 4KiB, key = 1KiB }
      memdi.raft { pending-bytes = 96KiB, batch-bytes = 16KiB, window-bytes = 64KiB }
      memdi.raft.snapshot { log-entries = 500, chunk-bytes = 16KiB, log-bytes = 1MiB }
      memdi.cluster.leaders = %s
      """;

  final World world;
  final Cluster cluster;
  private final Watchers watchers;
  private final SickNodes sickNodes;
  private final Set<String> sick = new TreeSet<>();
  private final Map<String, Long> servedAt = new TreeMap<>();
  private final Map<String, Long> judgedWellAt = new TreeMap<>();
  private Duration between = Duration.ZERO;
  private long longestPause;
  private int done;
  private int moves;

  SickRun(long seed, Bug bug, String leaders) {
    Scenario scenario = Scenario.threeNodes().ofOneShard().onDisk().withoutClients().with(bug);
    world = new World(seed, RunTrace.ofHash());
    watchers = new Watchers(world, new Coverage(), bug.lossRules());
    cluster =
        new Cluster(
            world,
            scenario,
            watchers,
            true,
            ConfigFactory.parseString(SETTINGS.formatted(leaders)));
    sickNodes = new SickNodes(world, cluster);
    cluster.requireCatalog();
    cluster.remind();
    assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofSeconds(30))).isTrue();
    world.run(Duration.ofSeconds(6));
    sickNodes.limitBandwidth();
    for (Cluster.Life life : cluster.lives()) {
      servedAt.put(life.id().name(), world.nanos());
      for (int i = 0; i < CLIENTS_PER_NODE; i++) {
        write(life, Key.utf8(life.id().name() + i));
      }
    }
    watchVerdicts();
    cluster.checkAlso(new NoTransferToSickNode(this::isKnownAsSick));
    cluster.checkAlso(
        new Invariant() {
          @Override
          public void stepped(int shard, RaftCore core, Input in, StepResult step, Replicas all) {
            if (shard == 0 && step.now().stream().anyMatch(Effect.BecameLeader.class::isInstance)) {
              moves++;
            }
          }
        });
  }

  private boolean isKnownAsSick(String node) {
    return cluster.verdicts().containsKey(node)
        && world.nanos() - judgedWellAt.getOrDefault(node, world.nanos()) > 4 * STEP.toNanos();
  }

  private void watchVerdicts() {
    world.nodes().stream()
        .filter(node -> !isJudgedSick(node))
        .forEach(node -> judgedWellAt.put(node.name(), world.nanos()));
    world.schedule(STEP, this::watchVerdicts);
  }

  /** The clients of a node that is judged sick move to another one. */
  private void write(Cluster.Life home, Key key) {
    Cluster.Life at =
        isJudgedSick(home.machine())
            ? cluster.lives().stream()
                .filter(it -> !isJudgedSick(it.machine()))
                .findFirst()
                .orElse(home)
            : home;
    Request request =
        new Request(
            Operation.Set.of(key, VALUE),
            Ack.QUORUM,
            Consistency.LINEARIZABLE,
            Duration.ofSeconds(5));
    at.router(key)
        .submit(
            request,
            outcome -> {
              boolean isDone = outcome instanceof Outcome.Done;
              if (isDone) {
                done++;
                servedAt.put(home.id().name(), world.nanos());
              }
              world.schedule(isDone ? between : STEP, () -> write(home, key));
            });
  }

  /** From now on the clients pause after each write, so the disks have bandwidth to spare. */
  void slowDownClients(Duration pause) {
    between = pause;
  }

  boolean isJudgedSick(SimNode node) {
    return cluster.verdicts().containsKey(node.name());
  }

  Disturbance inflict(SimNode node, Sickness sickness) {
    sick.add(node.name());
    Disturbance fault = sickNodes.inflict(node, sickness);
    return () -> {
      fault.heal();
      sick.remove(node.name());
    };
  }

  /** Lets time pass, and returns the writes per second. */
  long run(Duration time) {
    long before = done;
    for (long i = time.dividedBy(STEP); i > 0; i--) {
      step();
    }
    return (done - before) * 1000 / time.toMillis();
  }

  /** Returns how long it took. */
  Duration await(String what, Duration within, BooleanSupplier condition) {
    long start = world.nanos();
    while (!condition.getAsBoolean()) {
      assertThat(world.nanos() - start)
          .as(() -> what + " in time" + describe())
          .isLessThan(within.toNanos());
      step();
    }
    return Duration.ofNanos(world.nanos() - start);
  }

  private void step() {
    world.run(STEP);
    for (SimNode node : world.nodes()) {
      if (sick.contains(node.name()) || sick.size() > 1) {
        servedAt.put(node.name(), world.nanos());
      }
      longestPause = Math.max(longestPause, world.nanos() - servedAt.get(node.name()));
      assertThat(longestPause())
          .as(() -> "SoundMajorityServes: the pause of writes at " + node + describe())
          .isLessThanOrEqualTo(SERVES_WITHIN);
    }
  }

  private String describe() {
    return " at %d ms; sick %s, verdicts %s%n%s"
        .formatted(world.nanos() / 1_000_000, sick, cluster.verdicts(), cluster.describe());
  }

  /** The longest time in which the clients of a sound node completed no write. */
  Duration longestPause() {
    return Duration.ofNanos(longestPause);
  }

  /** How often the shard has got a leader since the start. */
  int moves() {
    return moves;
  }

  SimNode leader() {
    return cluster.leaderOf(0).orElseThrow();
  }

  /** Whether the leader has told another node to campaign. */
  boolean hasToldSuccessor() {
    for (Invariant.Replica replica : watchers.of(0)) {
      if (replica.core().role() instanceof Role.Leader leader
          && leader.transfer().filter(transfer -> transfer.told()).isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Whether another node leads the shard, and the others name it as the primary. */
  boolean hasGivenWay(SimNode former) {
    Optional<String> leader = cluster.leaderOf(0).filter(it -> it != former).map(SimNode::name);
    List<Optional<String>> named =
        cluster.lives().stream()
            .filter(life -> life.machine() != former)
            .map(life -> life.catalog().orElseThrow().primary().name())
            .toList();
    return leader.isPresent() && named.stream().allMatch(leader::equals);
  }

  @Override
  public void close() {
    world.close();
  }
}
