package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Leaderless writes that other nodes can't take at once. */
class WriteWindowTest {
  /** Less than a round of anti-entropy. */
  private static final Duration AT_ONCE = Duration.ofMillis(100);

  private final SequencedCluster cluster = new SequencedCluster(1, LeaderlessRules.SOUND);
  private final World world = cluster.world();
  private final SimNode first = world.nodes().getFirst();
  private final List<Outcome> outcomes = new ArrayList<>();

  @BeforeEach
  void start() {
    world.run(Duration.ofSeconds(5));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static Operation set(String key, int length, Condition condition) {
    return new Operation.Set(Key.utf8(key), Bytes.wrap(new byte[length]), Expiry.NEVER, condition);
  }

  @Test
  void smallWritesPassLargeOnesThatWaitForTheTransport() {
    cluster.hasLargeMessages(true);
    cluster.submit(first, set("large", 100_000, Condition.ALWAYS), Ack.ALL, outcomes::add);
    cluster.submit(first, set("small", 10, Condition.ALWAYS), Ack.ALL, outcomes::add);
    cluster.submit(first, set("lock", 10, Condition.ABSENT), Ack.ALL, outcomes::add);
    world.run(AT_ONCE);
    assertThat(outcomes).hasSize(2);

    cluster.hasLargeMessages(false);
    world.run(AT_ONCE);
    assertThat(outcomes).hasSize(3).hasOnlyElementsOfType(Outcome.Done.class);
  }

  @Test
  void conditionalWriteIsSentAsSoonAsNodesTakeIt() {
    cluster.ask(first, set("first", 10, Condition.ABSENT), Ack.ALL); // stores the secret
    cluster.hasLargeMessages(true);
    cluster.submit(first, set("large", 100_000, Condition.ABSENT), Ack.ALL, outcomes::add);
    world.run(AT_ONCE);
    assertThat(outcomes).isEmpty();

    cluster.hasLargeMessages(false);
    world.run(AT_ONCE);
    assertThat(outcomes).singleElement().isInstanceOf(Outcome.Done.class);
  }

  @Test
  void stoppingNodeSendsWhatSilentNodesHaveMissed() {
    cluster.sendBy((_, _) -> {});
    for (int i = 1; i <= 15; i++) { // more than the window
      assertThat(cluster.ask(first, set("k" + i, 100_000, Condition.ALWAYS), Ack.ONE))
          .isInstanceOf(Outcome.Done.class);
    }
    world.run(Duration.ofSeconds(2));

    cluster.sendBy((_, send) -> send.run());
    cluster.shutDown(first);

    Operation get = new Operation.Get(Key.utf8("k15"));
    assertThat(cluster.ask(world.nodes().getLast(), get, Ack.ONE))
        .isInstanceOfSatisfying(
            Outcome.Done.class, done -> assertThat(done.result()).isInstanceOf(Result.Found.class));
  }
}
