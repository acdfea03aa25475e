package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import dev.memdi.linearizability.HistoryRecorder;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.NodeWithoutDataHoldsNoReplica;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes with data, and one without. */
class WithoutDataSimulationTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofOneShard();
  private static final Config KEYSPACES =
      ConfigFactory.parseString(
          """
          memdi.keyspaces = [
            { name = default }
            { name = everywhere, mode = leaderless, durability = sync }
            { name = spread, mode = leaderless, durability = sync, copies = 2 }
          ]
          """);
  private static final Key KEY = Key.utf8("k");
  private static final Bytes VALUE = Bytes.utf8("v");

  private static final class Run implements AutoCloseable {
    final World world;
    final Cluster cluster;
    final SimNode edge;

    /** Its name decides whether the node without data would be the first to propose a shard. */
    Run(long seed, Scenario scenario, Config settings, String name, boolean isKnown) {
      world = new World(seed, RunTrace.ofHash());
      Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      watchers.checkAlso(new NodeWithoutDataHoldsNoReplica(name, isKnown));
      cluster = new Cluster(world, scenario, watchers, true, settings);
      edge = cluster.addWithoutData(name, isKnown);
      if (isKnown) {
        cluster.start(edge);
      }
      cluster.remind();
      await("three voters", () -> cluster.isWhole(3));
      if (!isKnown) {
        cluster.start(edge); // it would not answer a bootstrap
      }
    }

    void await(String what, BooleanSupplier condition) {
      assertThat(world.runUntil(condition, Duration.ofSeconds(30)))
          .as("%s%n%s", what, cluster.describe())
          .isTrue();
    }

    Outcome ask(SimNode node, String keyspace, Operation operation, Ack ack, Consistency read) {
      await(node + " runs", () -> cluster.life(node).isPresent());
      Cluster.Life life = cluster.life(node).orElseThrow();
      CompletableFuture<Outcome> answer = new CompletableFuture<>();
      Request request = new Request(operation, ack, read, Duration.ofSeconds(10));
      node.schedule(
          Duration.ZERO, () -> life.routers().home(keyspace).submit(request, answer::complete));
      await("an answer", answer::isDone);
      return answer.resultNow();
    }

    Outcome set(String keyspace, Ack ack) {
      return ask(edge, keyspace, Operation.Set.of(KEY, VALUE), ack, Consistency.LINEARIZABLE);
    }

    /** The shard lacks a replica, and the node without data is the only other one. */
    void removeVoter() {
      cluster.unwant(cluster.life(world.node("n3")).orElseThrow().id());
      await("n3 is removed", () -> cluster.voters(0).size() == 2);
      world.run(Duration.ofSeconds(3));
    }

    @Override
    public void close() {
      world.close();
    }
  }

  static LongStream seeds() {
    return Seeds.fixed(2, 12);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nodeServesAndGetsNoReplicaWhileNodesDie(long seed) {
    Scenario scenario = seed % 2 == 0 ? SCENARIO : SCENARIO.onDisk();
    try (Run run = new Run(seed, scenario, ConfigFactory.empty(), "a", true)) {
      Workload workload =
          new Workload(
              run.world,
              run.cluster,
              scenario,
              HistoryRecorder.plain(run.world::nanos),
              new Coverage());
      for (int round = 0; round < 3; round++) {
        SimNode victim =
            run.world.node(List.of("a", "n1", "n2", "n3").get(run.world.random().nextInt(4)));
        run.await("a node may die", () -> run.cluster.mayDie(victim));
        victim.kill();
        run.world.run(Duration.ofMillis(run.world.random().nextInt(3_000)));
        run.cluster.start(victim);
        run.await("it runs", () -> run.cluster.life(victim).isPresent());
        run.await("three voters", () -> run.cluster.isWhole(3));
      }
      workload.stop();
      run.removeVoter();
      run.cluster.assign(0, new TreeSet<>(List.of("a", "n1", "n2")));
      run.world.run(Duration.ofSeconds(3));

      assertThat(run.set("default", Ack.QUORUM)).isInstanceOf(Outcome.Done.class);
    }
  }

  private static void invite(Bug bug) {
    try (Run run = new Run(1, SCENARIO.with(bug), ConfigFactory.empty(), "z", false)) {
      run.removeVoter();
      assertThat(run.set("default", Ack.QUORUM)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void nodeIgnoresLeaderThatTakesItForOneWithData() {
    invite(Bug.NONE);
  }

  @Test
  void nodeThatAcceptsAnInvitationIsCaught() {
    SafetyRules accepts =
        new SafetyRules() {
          @Override
          public boolean mayHoldReplica(boolean holdsData) {
            return true;
          }
        };
    assertThatThrownBy(() -> invite(Bug.of("accepts invitations", accepts)))
        .hasStackTraceContaining("NodeWithoutDataHoldsNoReplica: z holds shard");
  }

  @ParameterizedTest
  @ValueSource(strings = {"everywhere", "spread"})
  void leaderlessWriteIsAcknowledgedOnlyByNodesWithData(String keyspace) {
    try (Run run = new Run(1, SCENARIO.onDisk(), KEYSPACES, "a", true)) {
      run.world.run(Duration.ofSeconds(5));
      assertThat(run.set(keyspace, Ack.ALL)).isInstanceOf(Outcome.Done.class);
      run.edge.kill();
      Operation get = new Operation.Get(KEY);
      assertThat(run.ask(run.world.node("n1"), keyspace, get, Ack.ALL, Consistency.ALL))
          .as("no quorum counts the dead node")
          .matches(read -> read instanceof Outcome.Done(Result.Found _, _));

      run.cluster.start(run.edge);
      run.world.run(Duration.ofSeconds(3));
      List.of("n1", "n2", "n3").forEach(name -> run.world.node(name).kill());
      assertThat(run.set(keyspace, Ack.ONE)).isInstanceOf(Outcome.Unknown.class);
      run.world.run(Duration.ofSeconds(6));
      assertThat(run.set(keyspace, Ack.ONE))
          .as("it keeps no hint")
          .isInstanceOf(Outcome.Refused.class);
    }
  }
}
