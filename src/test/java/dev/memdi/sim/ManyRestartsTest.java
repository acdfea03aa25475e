package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each restart adds a writer to the version vectors of all replicas, for good. */
@Tag("long")
class ManyRestartsTest {
  private static final Key KEY = Key.utf8("k");
  private static final int RESTARTS = 60;

  /**
   * @param write the bytes on the network for one write that all replicas have
   * @param context the length of the causal context that a read returns
   */
  private record Sizes(long write, int context) {}

  private static Sizes afterManyRestarts(LeaderlessRules rules) {
    LeaderlessRun run = LeaderlessRun.of(2).rules(rules).checkedAtItsEnd();
    try (LeaderlessCluster cluster = new LeaderlessCluster(run)) {
      World world = cluster.world();
      world.run(Duration.ofSeconds(2));
      for (int i = 0; i < RESTARTS; i++) {
        SimNode node = world.nodes().get(i % 3);
        cluster.ask(node, Operation.Set.of(KEY, Bytes.utf8("value " + i)), Ack.ALL);
        cluster.restart(node);
        world.run(Duration.ofSeconds(5));
      }
      SimNode node = world.nodes().getFirst();
      cluster.ask(node, Operation.Set.of(KEY, Bytes.EMPTY), Ack.ALL);
      world.run(Duration.ofSeconds(5));
      assertThat(cluster.checks().states().values())
          .extracting(PartitionState::versionVector)
          .hasSize(3)
          .allSatisfy(vector -> assertThat(TestValues.count(vector)).isEqualTo(RESTARTS + 1))
          .containsOnly(cluster.checks().states().get("n1").versionVector());
      long before = world.network().bytes();
      cluster.ask(node, Operation.Set.of(KEY, Bytes.EMPTY), Ack.ALL);
      world.run(Duration.ofSeconds(5));
      long write = world.network().bytes() - before;
      Result read = cluster.ask(node, new Operation.GetVersions(KEY), Ack.ONE);
      return new Sizes(write, ((Result.Versions) read).context().text().length());
    }
  }

  @Test
  void messagesAndContextsStaySmall() {
    Sizes small = afterManyRestarts(LeaderlessRules.SOUND);
    LeaderlessRules whole =
        new LeaderlessRules() {
          @Override
          public int compressesFrom(int writers) {
            return Integer.MAX_VALUE;
          }
        };
    Sizes large = afterManyRestarts(whole);
    assertThat(small.context()).isLessThan(200);
    assertThat(large.context()).isGreaterThan(700);
    assertThat(small.write()).isLessThan(large.write() / 2);
  }
}
