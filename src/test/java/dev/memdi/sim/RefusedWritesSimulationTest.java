package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Quota;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.feature.OldestRelease;
import dev.memdi.node.NodeGuardian;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader without room for more data keeps the values of refused writes out of its log. */
class RefusedWritesSimulationTest {
  private static final int VALUE = 8 << 10;
  private static final Outcome REFUSED = new Outcome.Refused(Refusal.Busy.QUOTA);

  private final QuietRun run = new QuietRun(Scenario.threeNodes().ofOneShard().withoutClients());

  @BeforeEach
  void fill() {
    run.result(run.ask(run.leader, set("large")));
    var quotas = new NodeGuardian.QuotasChanged(Map.of("default", new Quota(0, 2, 0)));
    run.cluster.lives().forEach(life -> life.guardian().tell(quotas));
    run.world.run(Duration.ofMillis(5));
    assertThat(outcome(run.ask(run.follower, set("new")))).isEqualTo(REFUSED);
  }

  @AfterEach
  void stop() {
    run.close();
  }

  @Test
  void logsTakeOnlyTheValuesOfAcceptedWrites() {
    long before = run.leading().log().bytes();

    for (int i = 0; i < 20; i++) {
      assertThat(outcome(run.ask(run.follower, set("new" + i)))).isEqualTo(REFUSED);
    }

    assertThat(run.leading().log().bytes() - before).isLessThan(VALUE);
    assertThat(run.result(run.ask(run.follower, set("large")))).isInstanceOf(Result.Written.class);
  }

  @Test
  void writeAfterADeleteThatMadeRoomIsAccepted() {
    run.result(run.ask(run.follower, new Operation.Delete(QuietRun.OLD, Condition.ALWAYS)));

    assertThat(run.result(run.ask(run.follower, set("new")))).isInstanceOf(Result.Written.class);
  }

  @Test
  void logsTakeAllValuesWhileANodeOfTheLastReleaseIsAMember() {
    run.cluster.setLevel(run.third, OldestRelease.LEVEL);
    run.world.run(Duration.ofSeconds(1));
    long before = run.leading().log().bytes();

    assertThat(outcome(run.ask(run.follower, set("new")))).isEqualTo(REFUSED);

    assertThat(run.leading().log().bytes() - before).isGreaterThan(VALUE);
  }

  private Outcome outcome(CompletableFuture<Outcome> asked) {
    run.await(asked::isDone);
    return asked.resultNow();
  }

  private static Operation set(String key) {
    return Operation.Set.of(Key.utf8(key), Bytes.utf8("v".repeat(VALUE)));
  }
}
