package dev.memdi.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.command.Scripts;
import dev.memdi.lua.LuaLimits;
import dev.memdi.store.BatchExecutor;
import dev.memdi.store.StoreRules;
import dev.memdi.store.transaction.CommitRules;
import dev.memdi.store.transaction.LocalShards;
import dev.memdi.store.transaction.MergedTable;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.Table;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The work of scripts is counted where a coordinator runs them. */
class ScriptWorkTest implements LocalShards {
  private WriteBounds bounds = new WriteBounds(1 << 20, 32 << 20);
  private final Table shard = new MemoryTable();
  private final MergedTable table = new MergedTable(this);

  @Test
  void workOfCommandsCountsAsSteps() {
    BatchExecutor executor = executor(1_000_000);
    String fill = "for i = 1, 1000 do redis.call('rpush', 'l', 'a') redis.call('set', i, 1) end";
    assertThat(run(executor, fill, 1)).singleElement().isInstanceOf(Result.Replied.class);
    String loop = "for i = 1, 1000 do redis.pcall(%s) end";
    assertThat(run(executor, loop.formatted("'llen', 'l'"), 1))
        .singleElement()
        .isInstanceOf(Result.Replied.class);
    for (String heavy : List.of("'lpos', 'l', 'x'", "'sort', 'l'", "'keys', '*none'")) {
      assertThat(run(executor, loop.formatted(heavy), 1).toString())
          .as(heavy)
          .contains("more than 1000000 steps");
    }
  }

  @Test
  void memoryOfTheRequestBoundsWhatAScriptKeepsAndNotItsGarbage() {
    bounds = new WriteBounds(1 << 10, 1 << 20, 1 << 20, WriteBounds.Room.FREE);
    BatchExecutor executor = executor(LuaLimits.DEFAULT.steps());
    String loop = "local s = ('x'):rep(1000) local all = {} for i = 1, 2000 do %s end";
    for (String garbage :
        List.of("local copy = s .. i", "redis.call('del', s)", "redis.call('srem', 'none', s)")) {
      assertThat(run(executor, loop.formatted(garbage), 1))
          .as(garbage)
          .singleElement()
          .isInstanceOf(Result.Replied.class);
    }
    for (String kept :
        List.of("all[i] = s .. i", "redis.call('get', s .. i)", "redis.call('publish', 'c', s)")) {
      assertThat(run(executor, loop.formatted(kept), 1).toString())
          .as(kept)
          .contains("1048576 bytes of memory", "memdi.limits.command-memory");
    }
  }

  @Test
  void overwritesKeepNoOldValuesButAllCausesAndCanBeUndone() {
    bounds = new WriteBounds(1 << 10, 1 << 20, 1 << 20, WriteBounds.Room.FREE);
    BatchExecutor executor = executor(LuaLimits.DEFAULT.steps());
    String loop =
        """
        local s = ('x'):rep(1000)
        for i = 1, 5000 do
          redis.call('incr', 'n') redis.call('set', 's', s) redis.pcall('incr', 's')
          if i % 2 == 1 then redis.call('del', 's') end
          if i % 1000 == 0 then redis.call('rpush', 'l', i) end
        end
        """;
    String state =
        "return redis.call('get', 'n') .. redis.call('llen', 'l') .. redis.call('strlen', 's')";
    assertThat(run(executor, loop, 1)).singleElement().isInstanceOf(Result.Replied.class);
    assertThat(run(executor, loop + "redis.call('lolwut')", 1).toString()).contains("lolwut");

    assertThat(run(executor, state, 1))
        .containsExactly(new Result.Replied(ReplyValue.text("5000" + "5" + "1000")));
    assertThat(executor.writes(_ -> {}).get(0).getFirst().causes()).hasSize(5000);
  }

  @Test
  void scriptsOfOneRequestShareALimit() {
    BatchExecutor executor = executor(LuaLimits.DEFAULT.steps());
    String usesAllSteps = "local s = ('x'):rep(1e6) while s == s do end";
    assertThat(run(executor, usesAllSteps, 4).get(3).toString())
        .contains("the script needs more than");
    assertThat(outcome(executor, 5, "eval", usesAllSteps, "0"))
        .as("the edge sends such a pipeline again in halves")
        .isInstanceOf(Outcome.Refused.class)
        .asString()
        .contains("earlier scripts of this request");
    assertThat(run(executor, "return 1", 1)).singleElement().isInstanceOf(Result.Replied.class);
  }

  @Test
  void scriptsOnAnEventLoopShareFewSteps() {
    BatchExecutor executor = executor(LuaLimits.DEFAULT.steps());
    String script = "redis.call('incr', 'n') local s = ('x'):rep(2e6)";
    executor.limitTo(100_000, /* onEventLoop= */ true);
    assertThat(outcome(executor, 1, "eval", script, "0")).isInstanceOf(Outcome.Done.class);
    assertThat(outcome(executor, 1, "eval", script, "0")).isInstanceOf(Outcome.Refused.class);
  }

  @Test
  void anEventLoopCompilesNoStoredTextAndManagesNone() {
    BatchExecutor loader = executor(LuaLimits.DEFAULT.steps());
    String sha = LuaScripts.sha(Bytes.utf8("return 1"));
    assertThat(run(loader, "return 1", 1)).singleElement().isInstanceOf(Result.Replied.class);
    loader.limitTo(100_000, /* onEventLoop= */ true);
    assertThat(outcome(loader, 1, "evalsha", sha, "0")).isInstanceOf(Outcome.Done.class);
    assertThat(outcome(loader, 1, "script", "flush")).isInstanceOf(Outcome.Refused.class);

    BatchExecutor withoutCache = executor(LuaLimits.DEFAULT.steps());
    withoutCache.limitTo(100_000, /* onEventLoop= */ true);
    assertThat(outcome(withoutCache, 1, "evalsha", sha, "0")).isInstanceOf(Outcome.Refused.class);
  }

  private BatchExecutor executor(long steps) {
    LuaLimits limits = new LuaLimits(steps, 16 << 20, 1 << 20);
    Scripts scripts = new KeyspaceScripts(new LuaScripts(limits, 1 << 20, new ScriptedShard()), 1);
    return new BatchExecutor(table, scripts, () -> false);
  }

  private List<Result> run(BatchExecutor executor, String text, int times) {
    Outcome outcome = outcome(executor, times, "eval", text, "0");
    return ((Result.Many) ((Outcome.Done) outcome).result()).results();
  }

  private Outcome outcome(BatchExecutor executor, int times, String... command) {
    List<Bytes> arguments = Stream.of(command).map(Bytes::utf8).toList();
    Step script = new Step.Script(arguments, List.of(), 0, 1, 1);
    return executor.execute(
        new Operation.Steps(List.of(), Collections.nCopies(times, script)), bounds, Allowance.ANY);
  }

  @Override
  public long epochMicros() {
    return 1;
  }

  @Override
  public CommitRules rules() {
    return StoreRules.SOUND;
  }

  @Override
  public int count() {
    return 1;
  }

  @Override
  public Table copy(int index) {
    return shard;
  }

  @Override
  public long shardTime(int index) {
    return 1;
  }
}
