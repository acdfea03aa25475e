package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClientSession;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.command.Popped;
import dev.memdi.routing.BlockingCall;
import dev.memdi.sim.ReshardingRun.Phase;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.WithheldMessages;
import dev.memdi.sim.invariant.RevisionsOnlyGrow;
import dev.memdi.store.transaction.CommitMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes miss a resharding or its end, or have no memory for it. */
@Tag("long")
class ReshardingOutagesTest {
  private static final Scenario THREE = Scenario.threeNodes().withoutClients();
  private static final Key KEY = TransactionClients.keyIn("key", 1, 2);
  private static final Operation INCREMENT = new Operation.Increment(KEY, 1);

  static Stream<Scenario> scenarios() {
    return Stream.of(
        THREE, THREE.onDisk().with(Scenario.Tables.IN_ENGINE), Scenario.withSpares().onDisk());
  }

  private static ReshardingRun start(Scenario scenario) {
    var run =
        new ReshardingRun(
            Seeds.any(1, 1).findFirst().orElseThrow(), scenario, "memdi.cluster.leaders = primary");
    run.runMillis(3_000); // the leaders gather
    return run;
  }

  @ParameterizedTest(name = "scenario {index}")
  @MethodSource("scenarios")
  void nodeThatWasDownBeyondTheDropServesTheNewShards(Scenario scenario) {
    try (var run = start(scenario)) {
      run.call(INCREMENT);
      SimNode away = bystanderOfACopy(run).machine();
      away.kill();
      run.runTo(Phase.DROPPED);
      run.call(INCREMENT);
      run.cluster.start(away);
      run.await("the node runs", () -> run.cluster.life(away).isPresent());

      assertThat(valueAt(run, run.cluster.life(away).orElseThrow())).isEqualTo(2);
      awaitDeletion(run);
    }
  }

  /** Nodes that have seen the switch would otherwise wait for shards that the driver deletes. */
  @Test
  void switchSurvivesAnAcceptedLossOfRecentWrites() {
    String settings = "memdi { cluster.on-majority-loss = continue, raft.flush.after = 1s }";
    for (long seed = 1; seed <= 4; seed++) {
      try (var run = new ReshardingRun(seed, THREE.lagging(), settings)) {
        run.call(INCREMENT);
        run.reshard(3);
        run.runTo(Phase.COMMITTED);
        int successor = run.reshardings.live().first();
        run.watchers.checkOnly(new RevisionsOnlyGrow());

        run.world.nodes().forEach(SimNode::kill);
        run.world.nodes().forEach(run.cluster::start);

        run.runTo(Phase.RECORDED);
        assertThat(run.reshardings.inCatalog().serving().first()).isEqualTo(successor);
        assertThat(valueAt(run, run.anyNode())).isEqualTo(1);
      }
    }
  }

  @Test
  void catalogKeepsItsLeaderUntilTheCopyHasEnded() {
    try (var run = start(THREE.onDisk())) {
      run.call(INCREMENT);
      run.runMillis(30_000);
      SimNode preferred = run.leaderOf(Keyspaces.SYSTEM_SHARD).machine();
      run.reshard(3);
      run.runTo(Phase.COPYING);
      var paused = run.pauseDrivers();
      preferred.kill();
      SimNode successor = run.leaderOf(Keyspaces.SYSTEM_SHARD).machine();
      run.cluster.start(preferred);
      run.runMillis(60_000);

      assertThat(run.leaderOf(Keyspaces.SYSTEM_SHARD).machine()).isEqualTo(successor);

      paused.heal();
      run.runTo(Phase.RECORDED);
      run.await(
          "the preferred node leads again",
          () -> run.cluster.leaderOf(Keyspaces.SYSTEM_SHARD).equals(Optional.of(preferred)));
    }
  }

  /** Its write was applied, and the only shard that knows the outcome is gone. */
  @ParameterizedTest(name = "scenario {index}")
  @MethodSource("scenarios")
  void nodeThatWasCutOffBeyondTheDropRepeatsNoWriteAndKeepsItsWaiters(Scenario scenario) {
    try (var run = start(scenario)) {
      Cluster.Life away = bystanderOfACopy(run);
      CompletableFuture<Outcome> pop = new CompletableFuture<>();
      BlockingCall waiter = new QueueClients(run.world).block(away, "BLPOP jobs 0", pop::complete);
      run.result(run.submit(away, new Operation.Get(KEY)));
      run.await("the client waits", waiter::isWaiting);
      run.world.network().deafen(away.machine());
      var write =
          run.submit(away, TransactionClients.request(INCREMENT).within(Duration.ofHours(1)));
      run.cluster.fallsSilent(away.machine());
      run.runMillis(50);
      run.runTo(Phase.DROPPED);
      run.runMillis(1_000);
      run.world.network().heal();
      run.cluster.answersAgain(away.machine());
      run.await("the write ends", write::isDone);

      assertThat(write.resultNow()).isInstanceOf(Outcome.Unknown.class);
      assertThat(valueAt(run, away)).isEqualTo(1);
      run.call("RPUSH jobs #1");
      run.await("the pop ends", pop::isDone);
      assertThat(QueueClients.elements(QueueClients.reply(pop.resultNow()))).containsExactly("#1");
      awaitDeletion(run);
    }
  }

  @Test
  void leaderWithALeaseServesNoReadAfterASwitchThatItHasMissed() {
    try (var run = start(THREE)) {
      run.call(INCREMENT);
      Cluster.Life leader = run.leaderOf(1);
      Cluster.Life other = run.nodeOtherThan(leader);
      run.reshard(1);
      run.runTo(Phase.READY);
      run.pauseDrivers();
      valueAt(run, leader); // the store publishes its table for direct reads
      assertThat(run.submit(leader, new Operation.Get(KEY))).isDone();
      run.runTo(Phase.LOCKED);
      WithheldMessages releases = run.withhold(CommitMessage.Release.class);
      run.runTo(Phase.COMMITTED);
      run.result(run.submit(other, new Operation.Get(TransactionClients.keyIn("key", 0, 2))));
      run.result(run.submit(other, INCREMENT));

      var whileLocked = run.submit(leader, new Operation.Get(KEY));
      releases.heal();
      run.runTo(Phase.RETIRED);
      assertThat(valueAt(run, leader)).isEqualTo(2);
      assertThat(valueOf(run.result(whileLocked))).isEqualTo(2);
    }
  }

  @ParameterizedTest(name = "scenario {index}")
  @MethodSource("scenarios")
  void jobOfADeadNodeReturnsOnceToTheNewShards(Scenario scenario) {
    try (var run = start(scenario)) {
      run.call("RPUSH jobs #1 #2");
      Cluster.Life worker = bystanderOfACopy(run);
      CompletableFuture<Popped> popped = new CompletableFuture<>();
      new QueueClients(run.world).pop(worker, "LPOP jobs", 1, (_, pop) -> popped.complete(pop));
      run.await("the job is taken", popped::isDone);
      worker.machine().kill();
      run.runTo(Phase.DROPPED);

      assertThat(QueueClients.elements(run.call("LRANGE jobs 0 -1"))).containsExactly("#1", "#2");
    }
  }

  @Test
  void copyIsCancelledWhileMemoryIsFullAndRepeatedAfterwards() {
    try (var run = start(THREE)) {
      run.cluster.countTablesInMemory();
      run.call(INCREMENT);
      WithheldMessages loads = run.withhold(ReshardingMessage.Load.class);
      run.reshard(3);
      run.await("the copy has begun", loads::hasAny);
      run.world.nodes().forEach(node -> run.cluster.fillMemory(node, Duration.ofSeconds(5)));
      loads.heal();
      run.runMillis(4_000);

      assertThat(run.reshardings.live().shards()).isEqualTo(2);
      assertThat(run.reshardings.status(run.anyNode()).lastFailure()).contains("memory");
      run.runTo(Phase.RECORDED);
      assertThat(valueAt(run, run.anyNode())).isEqualTo(1);
    }
  }

  @Test
  void switchEndsAlthoughMemoryFillsAfterTheCommit() {
    try (var run = start(THREE)) {
      run.call(INCREMENT);
      run.reshard(3);
      run.runTo(Phase.COMMITTED);
      run.world.nodes().forEach(node -> run.cluster.fillMemory(node, Duration.ofHours(1)));

      assertThat(valueAt(run, run.anyNode())).isEqualTo(1);
      run.runTo(Phase.DROPPED);
    }
  }

  @Test
  void oldShardsStayUntilTheSessionOfAJavaClientHasEnded() {
    try (var run = start(THREE.ofOneShard())) {
      var number = new WriteNumber(ClientSession.first(run.world.random()), 1, 1);
      run.result(run.submit(run.anyNode(), TransactionClients.request(INCREMENT).with(number)));
      run.reshard(2);
      run.runTo(Phase.DROPPED);

      assertThat(Duration.ofNanos(run.world.nanos()))
          .isGreaterThan(ClientSession.USED_FOR.multipliedBy(2));
    }
  }

  /** Prepares a switch, and returns a node that neither drives nor copies. */
  private static Cluster.Life bystanderOfACopy(ReshardingRun run) {

    run.reshard(3);
    run.runTo(Phase.READY);
    run.awaitWhole();
    return run.nodeOtherThan(
        run.leaderOf(Keyspaces.SYSTEM_SHARD), run.leaderOf(0), run.leaderOf(1));
  }

  private static void awaitDeletion(ReshardingRun run) {
    run.awaitWhole();
    run.await(
        "all nodes drop the old shards",
        () ->
            run.cluster.lives().stream()
                .allMatch(life -> life.routers().byDefault().pinnedAt(0).isEmpty()));
    run.runMillis(2_000);
    for (Cluster.Life life : run.cluster.lives()) {

      assertThat(run.cluster.engines().of(life.machine()).names())
          .noneMatch(store -> store.matches("r[01]\\..*"));
    }
  }

  private static int valueAt(ReshardingRun run, Cluster.Life life) {
    return valueOf(run.result(run.submit(life, new Operation.Get(KEY))));
  }

  private static int valueOf(Result result) {
    return Integer.parseInt(((Result.Found) result).value().utf8());
  }
}
