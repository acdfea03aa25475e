package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The one shard of {@code shards = auto} is in a later generation, but never gets loads. */
class UnusedShardTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Key KEY = Key.utf8("k");

  @AutoClose private final World world = new World(1, RunTrace.ofHash());

  @Test
  void localReadsNeedALeaderOnlyUntilTheFirstWrite() {
    Scenario scenario = Scenario.threeNodes().withoutClients();
    Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
    Cluster cluster =
        new Cluster(
            world,
            scenario,
            watchers,
            true,
            ConfigFactory.parseString("memdi.cluster.shards = auto"));
    cluster.requireCatalog();
    cluster.keepViewsInOrder();
    cluster.remind();
    assertThat(world.runUntil(() -> cluster.lives().size() == 3, TIMEOUT)).isTrue();
    cluster.lives().forEach(life -> assertDone(life, new Operation.Get(KEY)));

    Cluster.Life node = cluster.lives().iterator().next();
    assertThat(node.routers().byDefault().shards()).isOne();
    assertDone(node, Operation.Delete.of(KEY));
    world.run(Duration.ofSeconds(1));
    world.network().split(List.of(node.machine()));
    world.run(Duration.ofSeconds(2));
    assertDone(node, new Operation.Get(KEY));
  }

  private void assertDone(Cluster.Life life, Operation operation) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    life.routers()
        .byDefault()
        .submit(new Request(operation, Ack.QUORUM, Consistency.LOCAL, TIMEOUT), outcome::complete);
    assertThat(world.runUntil(outcome::isDone, TIMEOUT)).isTrue();
    assertThat(outcome.resultNow()).isInstanceOf(Outcome.Done.class);
  }
}
