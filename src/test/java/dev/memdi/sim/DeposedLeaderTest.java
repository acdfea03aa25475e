package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.sim.engine.SimNode;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A leader is isolated, and the others elect a new one, which accepts a write. A client reads from
 * the old leader before it has noticed.
 */
class DeposedLeaderTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofOneShard().withoutClients();
  private static final Key KEY = Key.utf8("a");

  private static final Bug READS_WITHOUT_LEASE =
      Bug.of(
          "lets its table be read without a lease",
          new SafetyRules() {
            @Override
            public boolean mayReadDirectly(long appliedIndex, long commit, boolean holdsLease) {
              return appliedIndex >= commit;
            }
          });

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void itDoesNotAnswerFromItsTable(long seed) {
    assertThat(ScriptedRun.run(SCENARIO, seed, DeposedLeaderTest::course)).isPositive();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.memdi.sim.ScriptedRun#seeds")
  void itIsNoticedIfItDoes(long seed) {
    assertThatThrownBy(() ->
            ScriptedRun.run(SCENARIO.with(READS_WITHOUT_LEASE), seed, DeposedLeaderTest::course))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("the last write is read");
  }

  private static void course(ScriptedRun it) {
    SimNode old = it.cluster.leaderOf(0).orElseThrow();
    result(it, ask(it, old, Operation.Set.of(KEY, Bytes.utf8("before"))));
    it.await("it answers from its table", () -> ask(it, old, new Operation.Get(KEY)).isDone());
    it.world.network().split(Set.of(old));
    it.cluster.hangUp(old);
    it.await(() -> it.cluster.leaderOf(0).filter(leader -> leader != old).isPresent());
    Bytes last = Bytes.utf8("meanwhile");
    result(it, ask(it, it.cluster.leaderOf(0).orElseThrow(), Operation.Set.of(KEY, last)));

    CompletableFuture<Outcome> read = ask(it, old, new Operation.Get(KEY));
    it.world.network().heal();
    assertThat(((Result.Found) result(it, read)).value())
        .as("the last write is read")
        .isEqualTo(last);
  }

  private static CompletableFuture<Outcome> ask(ScriptedRun it, SimNode edge, Operation operation) {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    it.cluster
        .life(edge)
        .orElseThrow()
        .router(KEY)
        .submit(
            new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(20)),
            answer::complete);
    return answer;
  }

  private static Result result(ScriptedRun it, CompletableFuture<Outcome> answer) {
    it.await(answer::isDone);
    return ((Outcome.Done) answer.resultNow()).result();
  }
}
