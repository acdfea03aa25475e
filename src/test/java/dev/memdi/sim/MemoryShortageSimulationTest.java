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
import dev.memdi.api.Result;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three replicas of a shard, while something else holds a part of one node's account. */
class MemoryShortageSimulationTest {
  private static final int LARGE = 16 << 10;
  private static final int KEYS = 20;
  private static final String SETTINGS =
      """
      memdi.limits.memory = 4MiB
      memdi.cluster.rebalance-after = 1h
      memdi.raft.snapshot { log-entries = 10, chunk-bytes = 32KiB }
      """;

  private final World world = new World(1, RunTrace.ofHash());
  private final List<Outcome> outcomes = new ArrayList<>();
  private Cluster cluster;
  private SimNode leader;
  private SimNode follower;

  @BeforeEach
  void start() {
    Scenario scenario = Scenario.threeNodes().ofOneShard();
    Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
    cluster = new Cluster(world, scenario, watchers, false, ConfigFactory.parseString(SETTINGS));
    cluster.remind();
    await(() -> cluster.isWhole(3));
    world.run(Duration.ofSeconds(1));
    leader = cluster.leaderOf(0).orElseThrow();
    follower = world.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void leaderDelaysALargeWriteUntilItHasMemory() {
    Reservation others = Accounts.fill(account(leader), Use.REPLICATION);
    submit(leader, set(0, 10), Consistency.LINEARIZABLE);
    await(() -> outcomes.size() == 1);

    submit(follower, set(0, LARGE), Consistency.LINEARIZABLE);
    world.run(Duration.ofSeconds(2));
    assertThat(outcomes).hasSize(1);
    assertThat(others.child().waits()).isPositive();
    others.close();

    await(() -> outcomes.size() == 2);
    assertThat(outcomes).allMatch(Outcome.Done.class::isInstance);
  }

  @Test
  void followerAppliesCommittedWritesWithoutFreeMemory() {
    for (Use use : Use.values()) {
      var _ = Accounts.fill(account(follower), use);
    }

    writeAll(LARGE);

    assertHasAll(follower, LARGE);
  }

  @Test
  void followerWithMemoryForBothTablesKeepsItsReplica() {
    var before = cluster.replicaOn(0, follower.name());

    letFollowerMissWrites();

    assertHasAll(follower, LARGE + 1);
    assertThat(cluster.replicaOn(0, follower.name())).isEqualTo(before);
  }

  @Test
  void followerWithoutMemoryForBothTablesStartsAgainEmpty() {
    var before = cluster.replicaOn(0, follower.name());
    var _ = exhaustSnapshots();

    letFollowerMissWrites();

    assertHasAll(follower, LARGE + 1);
    assertThat(cluster.replicaOn(0, follower.name())).isNotEqualTo(before);
  }

  @Test
  void followerThatTheMajorityNeedsKeepsItsReplica() {
    var before = cluster.replicaOn(0, follower.name());
    Reservation others = exhaustSnapshots();
    letFollowerMissWrites();
    await(() -> others.child().used() > others.bytes()); // the snapshot has begun to arrive

    world.nodes().stream().filter(it -> it != leader && it != follower).forEach(SimNode::pause);
    world.run(Duration.ofSeconds(20));
    writeAll(10);

    assertThat(cluster.replicaOn(0, follower.name())).isEqualTo(before);
  }

  @Test
  void followerRecallsALoanAndKeepsItsReplicaIfThatFreesEnough() {
    var before = cluster.replicaOn(0, follower.name());
    MemoryAccount account = account(follower);
    account.countLoan(account.rules()::total, () -> 0);
    letFollowerMissWrites();
    await(() -> account.child(Use.RESHARDING).limit() == 0);
    account.countLoan(() -> 0, () -> 0);

    assertHasAll(follower, LARGE + 1);
    assertThat(cluster.replicaOn(0, follower.name())).isEqualTo(before);
  }

  private Reservation exhaustSnapshots() {
    Reservation others = account(follower).reserve(Use.SNAPSHOTS);
    others.set(account(follower).rules().total());
    return others;
  }

  private void letFollowerMissWrites() {
    writeAll(LARGE);
    var _ = world.network().split(List.of(follower));
    world.run(Duration.ofSeconds(3));
    for (int i = 0; i < 5; i++) {
      writeAll(LARGE + 1);
    }
    world.network().heal();
  }

  private void writeAll(int length) {
    outcomes.clear();
    for (int key = 0; key < KEYS; key++) {
      int written = key + 1;
      submit(leader, set(key, length), Consistency.LINEARIZABLE);
      await(() -> outcomes.size() == written);
    }
    assertThat(outcomes).allMatch(Outcome.Done.class::isInstance);
  }

  private void assertHasAll(SimNode node, int length) {
    world.run(Duration.ofSeconds(20));
    await(() -> cluster.isWhole(3));
    outcomes.clear();
    for (int key = 0; key < KEYS; key++) {
      submit(node, new Operation.Get(Key.utf8("k" + key)), Consistency.LOCAL);
    }
    await(() -> outcomes.size() == KEYS);
    assertThat(outcomes).allSatisfy(outcome -> assertThat(lengthOf(outcome)).isEqualTo(length));
  }

  private static int lengthOf(Outcome outcome) {
    return ((Result.Found) ((Outcome.Done) outcome).result()).value().length();
  }

  private static Operation set(int key, int length) {
    return Operation.Set.of(Key.utf8("k" + key), Bytes.wrap(new byte[length]));
  }

  private MemoryAccount account(SimNode node) {
    return MemoryAccount.of(node.system());
  }

  private void submit(SimNode node, Operation operation, Consistency consistency) {
    var request = new Request(operation, Ack.QUORUM, consistency, Duration.ofSeconds(5));
    cluster.life(node).orElseThrow().router(Key.utf8("k0")).submit(request, outcomes::add);
  }

  private void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, Duration.ofMinutes(1))).as(cluster::describe).isTrue();
  }
}
