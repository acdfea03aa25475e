package dev.memdi.sim;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StoreRules;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.ParticipantState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Large commands and scripts over shards, wherever their data are. The keys {@code high} and {@code
 * low} are in shards 1 and 2. The limits are so low that the fetched rows do not fit.
 */
@Tag("long")
class LargeTransactionsSimulationTest {
  private static final int MEMBERS = 6_000;
  private static final Duration LONG = Duration.ofSeconds(120);
  private static final String SETTINGS =
      """
      memdi.limits { key = 1KiB, value = 64KiB, session-pending-bytes = 128KiB, message = 8MiB }
      memdi.raft { batch-bytes = 64KiB, window-bytes = 1MiB, snapshot.chunk-bytes = 64KiB }
      """;

  /** Each read depends on the one before, and visits another member, far from that one. */
  private static final String WALK =
      """
      local at, sum = 0, 0
      for i = 1, tonumber(ARGV[1]) do
        at = tonumber(redis.call('zscore', 'low', 'member:' .. at))
        sum = sum + at
      end
      redis.call('set', 'high', sum)
      return sum
      """;

  @ParameterizedTest
  @ValueSource(strings = {"three", "engine", "six"})
  void theResultsDoNotDependOnWhereTheDataAre(String kind) {
    try (Run run = new Run(kind, 1, StoreRules.SOUND)) {
      assertThat(run.call("rename high low")).isEqualTo(ReplyValue.OK);
      assertThat(run.reply(TransactionClients.script(WALK, List.of(), "" + MEMBERS)))
          .isEqualTo(ReplyValue.integer(MEMBERS * (MEMBERS - 1L) / 2));
      assertThat(run.call("zunionstore high 2 low low")).isEqualTo(ReplyValue.integer(MEMBERS));
      assertThat(run.call("zinter 2 high low")).isEqualTo(run.call("zrange low 0 -1"));
      assertThat(run.call("sort high alpha store low")).isEqualTo(ReplyValue.integer(MEMBERS));
      assertThat(run.call("lindex low -1")).isEqualTo(ReplyValue.text("member:999"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"three", "engine", "six"})
  void aScriptCountsListsAndDeletesIdleKeys(String kind) {
    String fill = "for i = 1, 300 do redis.call('set', 'k' .. i, i) end return 1";
    String clean =
        """
        local before = redis.call('dbsize')
        for _, key in ipairs(redis.call('keys', '*')) do
          if #key > 3 or redis.call('object', 'idletime', key) >= 10 then
            redis.call('unlink', key)
          end
        end
        return before .. ' ' .. redis.call('dbsize')
        """;
    try (Run run = new Run(kind, 1, StoreRules.SOUND)) {
      run.reply(TransactionClients.script(fill, List.of(), ""));
      run.world.run(Duration.ofSeconds(12));
      run.call("get k1");
      run.call("set k2 new");
      assertThat(run.reply(TransactionClients.script(clean, List.of(), "")))
          .isEqualTo(ReplyValue.text("301 2"));
      assertThat(run.call("exists k1 k2 k3 high")).isEqualTo(ReplyValue.integer(2));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"engine", "six"})
  void aScriptThatPausesScansWithCursors(String kind) {
    String scan =
        """
        local cursor, count = 0, 0
        for i = 1, 30 do redis.call('set', 'k' .. i, i) end
        for _, words in ipairs({{'scan'}, {'zscan', 'high'}}) do
          repeat
            local call = {unpack(words)}
            for _, word in ipairs({cursor, 'count', #words == 1 and 7 or 500}) do
              call[#call + 1] = word
            end
            local page = redis.call(unpack(call))
            cursor, count = page[1], count + #page[2]
          until cursor == '0'
        end
        return count
        """;
    try (Run run = new Run(kind, 1, StoreRules.SOUND)) {
      assertThat(run.reply(TransactionClients.script(scan, List.of(), "")))
          .isEqualTo(ReplyValue.integer(31 + 2 * MEMBERS));
    }
  }

  @ParameterizedTest(name = "{0}, the leader of shard {1}")
  @CsvSource({"three, 0", "engine, 2", "six, 0", "six, 1"})
  void aKillInTheMiddleLeavesAllOrNothing(String kind, int shard) {
    try (Run run = new Run(kind, shard, StoreRules.SOUND)) {
      run.renameWithKills(shard);
    }
  }

  @Test
  void aDecisionThatIsNotCompletedIsNoticed() {
    StoreRules bug =
        new StoreRules() {
          @Override
          public boolean completesLastDecision() {
            return false;
          }
        };
    try (Run run = new Run("six", 0, bug)) {
      assertThatThrownBy(() -> run.renameWithKills(0))
          .hasStackTraceContaining("has not applied the decision");
    }
  }

  private static final class Run implements AutoCloseable {
    private final World world;
    private final Cluster cluster;
    private final SimNode edge;
    private Predicate<ParticipantState> awaited = _ -> false;
    private boolean reached; // by the first replica
    private BatchId decided; // since the last kill

    Run(String kind, long seed, StoreRules rules) {
      boolean six = kind.equals("six");
      var scenario =
          new Scenario(
                  six ? 6 : 3,
                  3,
                  3,
                  0,
                  Duration.ZERO,
                  Durability.SYNC,
                  Optional.empty(),
                  Bug.of("", rules))
              .with(kind.equals("engine") ? Scenario.Tables.IN_ENGINE : Scenario.Tables.IN_MEMORY);
      world = new World(seed, RunTrace.ofHash());
      var watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      watchers.checkAlso(
          new Invariant() {
            @Override
            public void applied(int shard, String node, long index, StateMachine state) {
              state
                  .transactions()
                  .decision()
                  .filter(last -> !last.effects().isEmpty())
                  .ifPresent(last -> decided = last.id());
              reached |= awaited.test(state.transactions());
            }
          });
      cluster = new Cluster(world, scenario, watchers, false, ConfigFactory.parseString(SETTINGS));
      edge = cluster.addWithoutData("gateway", true);
      cluster.start(edge);
      cluster.remind();
      await(() -> cluster.lives().size() == scenario.nodes() + 1 && cluster.isWhole(3));
      if (six) {
        cluster.assign(0, new TreeSet<>(List.of("n1", "n2", "n3")));
        cluster.assign(1, new TreeSet<>(List.of("n4", "n5", "n6")));
        cluster.assign(2, new TreeSet<>(List.of("n4", "n5", "n6")));
        await(cluster::matchesAssignments);
      }
      world.run(Duration.ofSeconds(5));
      for (int from = 0; from < MEMBERS; from += 1000) {
        call(
            IntStream.range(from, from + 1000)
                .mapToObj(n -> (n + 1777) % MEMBERS + " member:" + n)
                .collect(joining(" ", "zadd high ", "")));
      }
    }

    /** Kills a leader after each step of a rename, which goes back and forth. */
    void renameWithKills(int shard) {
      ReplyValue all = call("zrange high 0 -1 withscores");
      List<String> keys = List.of("high", "low");
      List<Predicate<ParticipantState>> steps =
          List.of(
              state -> state.lock().isPresent(),
              state -> state.decision().filter(last -> !last.effects().isEmpty()).isPresent(),
              state -> state.released().filter(last -> last.id().equals(decided)).isPresent());
      for (int step = 0; step <= steps.size(); step++) {
        world.run(Duration.ofSeconds(1));
        reached = false;
        decided = null;
        var renamed = submit(operation("rename " + String.join(" ", keys)));
        if (step < steps.size()) {
          awaited = steps.get(step);
          await(() -> reached);
        } else {
          world.run(Duration.ofMillis(5)); // on six nodes, it fetches rows
        }
        SimNode leader = cluster.leaderOf(shard).orElseThrow();
        leader.kill();
        await(renamed::isDone);
        cluster.start(leader);
        await(() -> cluster.isWhole(3));
        if (renamed.resultNow() instanceof Outcome.Done
            || call("exists " + keys.getFirst()).equals(ReplyValue.integer(0))) {
          keys = keys.reversed();
        }
        assertThat(
                call("exists high low").equals(ReplyValue.integer(1))
                    && call("zrange " + keys.getFirst() + " 0 -1 withscores").equals(all))
            .as("all or nothing, after %s", renamed.resultNow())
            .isTrue();
      }
    }

    private static Operation operation(String command) {
      return DataCommands.operation(
          DataCommands.step(Stream.of(command.split(" ")).map(Bytes::utf8).toList(), 0, 1, 1));
    }

    ReplyValue call(String command) {
      return reply(operation(command));
    }

    ReplyValue reply(Operation operation) {
      CompletableFuture<Outcome> outcome = submit(operation);
      await(outcome::isDone);
      return QueueClients.reply(outcome.resultNow());
    }

    private CompletableFuture<Outcome> submit(Operation operation) {
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      var request = new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, LONG.dividedBy(2));
      cluster
          .life(edge)
          .orElseThrow()
          .routers()
          .byDefault()
          .submit(request, done -> outcome.complete(DataCommands.outcome(done)));
      return outcome;
    }

    private void await(BooleanSupplier condition) {
      assertThat(world.runUntil(condition, LONG)).as(cluster::describe).isTrue();
    }

    @Override
    public void close() {
      world.close();
    }
  }
}
