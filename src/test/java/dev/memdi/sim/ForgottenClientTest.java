package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.ClientSession;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.WriteNumber;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.store.StoreRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A client's write comes a second time when no shard remembers the client any more. */
@Tag("long")
class ForgottenClientTest {
  private static final Key KEY = Key.utf8("visits");
  private static final Duration LONG = ClientSession.USED_FOR.multipliedBy(3);

  private static final Bug FORGETS_TOO_MUCH =
      Bug.of(
          "forgets a client, and does not close its session",
          new StoreRules() {
            @Override
            public boolean closesForgotten() {
              return false;
            }
          });

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void lateCopyOfAWriteDoesNothing(long seed) {
    ScriptedRun.run(
        Scenario.threeNodes().withoutClients(), seed, ForgottenClientTest::writeComesAgain);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void itIsNoticedIfAShardForgetsTooMuch(long seed) {
    assertThatThrownBy(() ->
            ScriptedRun.run(
                Scenario.threeNodes().withoutClients().with(FORGETS_TOO_MUCH),
                seed,
                ForgottenClientTest::writeComesAgain))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("done twice");
  }

  private static void writeComesAgain(ScriptedRun it) {
    long session = ClientSession.first(it.world.random());
    long before = value(it);
    assertThat(increment(it, 1, session)).isInstanceOf(Outcome.Done.class);
    SimNode leader = it.cluster.leaderOf(0).orElseThrow();
    it.world.run(LONG.dividedBy(2));
    leader.kill(); // the next one has to close the session
    it.cluster.start(leader);
    it.world.run(LONG);

    Outcome late = increment(it, 1, session);

    assertThat(value(it)).as("done twice").isEqualTo(before + 1);
    assertThat(late).isInstanceOf(Outcome.Unknown.class);
  }

  private static Outcome increment(ScriptedRun it, long sequence, long session) {
    return ask(
        it,
        request(new Operation.Increment(KEY, 1))
            .with(new WriteNumber(session, sequence, sequence)));
  }

  private static long value(ScriptedRun it) {
    return ask(it, request(new Operation.Get(KEY)))
            instanceof Outcome.Done(Result.Found found, var assurance)
        ? Long.parseLong(found.value().utf8())
        : 0;
  }

  private static Request request(Operation operation) {
    return new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5));
  }

  private static Outcome ask(ScriptedRun it, Request request) {
    List<Outcome> outcomes = new ArrayList<>();
    it.cluster.lives().iterator().next().router(KEY).submit(request, outcomes::add);
    assertThat(it.world.runUntil(() -> !outcomes.isEmpty(), Duration.ofSeconds(10))).isTrue();
    return outcomes.getFirst();
  }
}
