package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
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
import dev.memdi.raft.core.StepResult;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client writes through a node whose disk hangs, far more than the leader's log holds. */
class HungFollowerTest {
  private static final Key KEY = Key.utf8("k");
  private static final Operation SET = Operation.Set.of(KEY, Bytes.wrap(new byte[4 << 10]));
  private static final String SETTINGS =
      """
      memdi.limits.memory = 1MiB
      memdi.cluster.rebalance-after = 1h
      memdi.raft {
        batch-bytes = 16KiB, window-bytes = 32KiB, defer-for = 50ms
        snapshot { log-bytes = 128KiB, memory-log-bytes = 64KiB, chunk-bytes = 32KiB }
      }
      """;

  private final World world = new World(1, RunTrace.ofHash());
  private final Cluster cluster;
  private int snapshots;
  private long longestLog;

  HungFollowerTest() {
    Scenario scenario = Scenario.threeNodes().ofOneShard().onDisk();
    Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
    watchers.checkOnly(new Meter());
    cluster = new Cluster(world, scenario, watchers, false, ConfigFactory.parseString(SETTINGS));
    world.network().profile(LinkProfile.PERFECT);
    world.nodes().forEach(node -> node.disks().troubles().delays(Duration.ZERO, Duration.ZERO));
    cluster.remind();
    assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofSeconds(30))).isTrue();
    world.run(Duration.ofSeconds(1));
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @ParameterizedTest(name = "it has led: {0}")
  @ValueSource(booleans = {false, true})
  void nodeServesItsClientsInBoundedMemoryAndReturnsWhenItIsWell(boolean hasLed) {
    SimNode leader = cluster.leaderOf(0).orElseThrow();
    SimNode hung =
        world.nodes().stream().filter(node -> (node == leader) == hasLed).findFirst().orElseThrow();
    hang(hung, true);
    assertThat(cluster.leaderOf(0)).isPresent().get().isNotSameAs(hung);

    for (int i = 0; i < 300; i++) {
      assertThat(within(Duration.ofMillis(20), hung, SET, Consistency.LINEARIZABLE))
          .as("write %d, which must not wait for deferred entries", i)
          .isInstanceOf(Outcome.Done.class);
    }

    assertThat(snapshots).as("snapshots that wait for the disk").isLessThan(2);
    assertThat(longestLog).as("the longest log").isLessThan(1 << 20);
    assertThat(stalenessAt(hung)).isGreaterThan(Duration.ofSeconds(1));

    hang(hung, false);
    world.run(Duration.ofSeconds(2));
    assertThat(stalenessAt(hung)).isLessThan(Duration.ofSeconds(1));
    SimNode successor = cluster.leaderOf(0).orElseThrow();
    world.nodes().stream().filter(it -> it != hung && it != successor).forEach(SimNode::kill);
    assertThat(within(Duration.ofSeconds(1), hung, SET, Consistency.LINEARIZABLE))
        .isInstanceOf(Outcome.Done.class);
  }

  private void hang(SimNode node, boolean now) {
    node.disks().troubles().hang(now);
    Map<String, Sickness> verdicts = now ? Map.of(node.name(), Sickness.HUNG_DISK) : Map.of();
    world.nodes().forEach(observer -> cluster.claimSick(observer, verdicts));
    world.run(Duration.ofMillis(500));
  }

  private Duration stalenessAt(SimNode node) {
    Outcome read = within(Duration.ofMillis(20), node, new Operation.Get(KEY), Consistency.LOCAL);
    return ((Assurance.Stale) ((Outcome.Done) read).assurance()).staleness();
  }

  private Outcome within(Duration time, SimNode node, Operation operation, Consistency reads) {
    var outcome = new CompletableFuture<Outcome>();
    var request = new Request(operation, Ack.QUORUM, reads, Duration.ofSeconds(5));
    cluster.life(node).orElseThrow().router(KEY).submit(request, outcome::complete);
    world.run(time);
    assertThat(outcome).isDone();
    return outcome.join();
  }

  private final class Meter implements Invariant {
    @Override
    public void stepped(int shard, RaftCore before, Input input, StepResult step, Replicas all) {
      longestLog = Math.max(longestLog, step.next().log().bytes());
      snapshots += step.now().stream().anyMatch(Effect.InstallSnapshot.class::isInstance) ? 1 : 0;
    }
  }
}
