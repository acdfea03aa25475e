package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StoreRules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A key that a linearizable read has found expired stays absent for all later reads, whichever
 * leader answers them. Here all nodes crash right after such a read, and restart with clocks that
 * are an hour behind.
 */
class ExpiredKeysTest {
  private static final Scenario SCENARIO = Scenario.threeNodes().ofOneShard().onDisk();
  private static final String STAYS_ABSENT = "an expired key stays absent";
  private static final Duration TTL = Duration.ofSeconds(20);
  private static final Key LAST = Key.utf8("last");
  private static final Operation GET = new Operation.Get(LAST);

  private long stored; // by the replica that is furthest ahead
  private long applied;

  @ParameterizedTest
  @EnumSource(names = {"IN_MEMORY", "IN_ENGINE"})
  void expiredKeyStaysAbsentAlthoughItIsStillStored(Scenario.Tables tables) {
    try (ReshardingRun run = new ReshardingRun(1, SCENARIO.with(tables))) {
      run.watchers.checkAlso(
          new Invariant() {
            @Override
            public void applied(int shard, String node, long index, StateMachine state) {
              if (shard == 0 && index > applied) {
                applied = index;
                stored = state.keys();
              }
            }
          });
      Cluster.Life leader = run.leaderOf(0);
      runToDeadline(run, leader, 17_000);
      assertThat(run.result(run.submit(leader, GET))).isEqualTo(new Result.Missing());
      assertThat(stored).as("keys that the read has not waited for").isGreaterThan(8_000);
      String script = "return redis.call('exists', 'k9999') + redis.call('dbsize')";
      assertThat(run.call(TransactionClients.script(script, List.of(), "")))
          .isEqualTo(new Result.Many(List.of(new Result.Replied(ReplyValue.integer(0)))));

      assertThat(stored).as("keys that the next leader has to hide").isGreaterThan(4_096);
      restartBehind(run, leader);

      assertThat(run.call(GET)).as(STAYS_ABSENT).isEqualTo(new Result.Missing());
      assertThat(run.call(new Operation.Count(Bytes.EMPTY))).isEqualTo(new Result.Counted(0));
      assertThat(run.call(new Operation.Names(Bytes.EMPTY, Optional.empty(), 1)))
          .isEqualTo(new Result.Page(List.of(), false));
    }
  }

  @ParameterizedTest(name = "by a script: {0}")
  @ValueSource(booleans = {false, true})
  void isolatedLeaderReportsNoExpiry(boolean byScript) {
    readAtIsolatedLeader(SCENARIO, byScript);
  }

  @ParameterizedTest(name = "by a script: {0}")
  @ValueSource(booleans = {false, true})
  void readThatTrustsTheClockIsCaught(boolean byScript) {
    Bug hasty =
        Bug.of(
            "hides a key before the log has reached its deadline",
            new StoreRules() {
              @Override
              public boolean readsWaitForStamp() {
                return false;
              }
            });
    assertThatThrownBy(() -> readAtIsolatedLeader(SCENARIO.with(hasty), byScript))
        .hasMessageContaining(STAYS_ABSENT);
  }

  private static void readAtIsolatedLeader(Scenario scenario, boolean byScript) {
    try (ReshardingRun run = new ReshardingRun(1, scenario)) {
      Operation exists =
          TransactionClients.script("return redis.call('exists', KEYS[1])", List.of(LAST), "");
      Result absent = byScript ? run.call(exists) : new Result.Missing();
      Cluster.Life leader = run.leaderOf(0);
      runToDeadline(run, leader, 0);
      run.world.network().split(Set.of(leader.machine()));
      CompletableFuture<Outcome> read = run.submit(leader, byScript ? exists : GET);
      run.runMillis(50);
      boolean wasAbsent =
          read.getNow(null) instanceof Outcome.Done(Result it, _) && it.equals(absent);

      restartBehind(run, leader);

      Result again = run.call(GET);
      assertThat(wasAbsent && again instanceof Result.Found).as(STAYS_ABSENT).isFalse();
      assertThat(again).as("the new leader's clock is behind").isInstanceOf(Result.Found.class);
    }
  }

  /** Gives {@link #LAST} and that many other keys one deadline, and runs until just after it. */
  private static void runToDeadline(ReshardingRun run, Cluster.Life leader, int others) {
    List<Operation.Set> sets =
        IntStream.rangeClosed(0, others)
            .mapToObj(i -> i == others ? LAST : Key.utf8("k" + i))
            .map(
                key -> new Operation.Set(key, Bytes.EMPTY, new Expiry.After(TTL), Condition.ALWAYS))
            .toList();
    var _ = run.result(run.submit(leader, new Operation.SetMany(sets)));
    Duration left = TTL;
    while (left.toMillis() > 1) { // each read renews the lease
      run.world.run(left.dividedBy(2));
      left = ((Result.Found) run.result(run.submit(leader, GET))).ttl().orElseThrow();
    }
    run.runMillis(1);
  }

  /** The old leader stays down, since its log may have an uncommitted entry with a later time. */
  private static void restartBehind(ReshardingRun run, Cluster.Life leader) {
    run.world.nodes().forEach(SimNode::kill);
    run.world.network().heal();
    for (SimNode node : run.world.nodes()) {
      node.clock().skew(Duration.ofHours(-1));
      if (node != leader.machine()) {
        run.cluster.start(node);
      }
    }
  }
}
