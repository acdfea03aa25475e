package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.sim.ReshardingRun.Phase;
import dev.memdi.sim.engine.LinkProfile;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What only real coordinators and logs do to a copy. Each switch also compares all rows. */
@Tag("long")
class CopySimulationTest {
  private static final Scenario TWO_SHARDS = Scenario.threeNodes().withoutClients();

  @Test
  void flushesAndEffectsOfTransactionsReachTheNewShards() {
    try (ReshardingRun run =
        new ReshardingRun(1, TWO_SHARDS.onDisk().with(Scenario.Tables.MIXED))) {
      run.call("SADD {a}flushed x");
      run.call("RPUSH {b}list x");
      run.reshard(3);
      run.runTo(Phase.READY);
      for (String commands :
          List.of(
              "flushall; rpush {b}list a b c d; hset {a}hash f 1 g 2; sadd {a}set x y",
              "lmove {b}list {a}list left left; hpexpire {a}hash 60000 fields 1 f",
              "rename {a}hash {b}hash; smove {a}set {b}set x; setrange {a}long 300000 x",
              "hpersist {b}hash fields 1 f; ltrim {b}list 1 1; setrange {a}long 7 y",
              "rename {b}list {b}moved; xadd {a}log 1-1 f v; xgroup create {a}log g 0",
              "xreadgroup group g c streams {a}log >; mset a 1 b 2")) {
        String calls = commands.replace("; ", "');redis.call('").replace(" ", "','");
        assertThat(script(run, "EVAL", "redis.call('" + calls + "') return 'done'", "0"))
            .isEqualTo("done");
        run.runMillis(60);
      }
      run.runTo(Phase.RECORDED);

      assertThat(run.call(new Operation.Count(Bytes.EMPTY))).isEqualTo(new Result.Counted(9));
    }
  }

  @Test
  void scriptsAndFunctionsSurviveSplitsAndMerges() {
    String ownSha = "return redis.sha1hex(ARGV[1])";
    String library = "#!lua name=l\nredis.register_function('f', function() return '%s' end)";
    try (ReshardingRun run = new ReshardingRun(1, TWO_SHARDS)) {
      String loaded = script(run, "SCRIPT", "LOAD", "return 'loaded'");
      for (int shards : List.of(3, 1, 2)) {
        String text = ownSha + " -- " + shards;
        String recent = script(run, "EVAL", text, "1", "a", text);
        script(run, "FUNCTION", "LOAD", "REPLACE", library.formatted(shards));
        script(run, "FCALL", "f", "1", "a");
        run.reshard(shards);
        run.runTo(Phase.RECORDED);

        for (String key : List.of("a", "b", "c")) {
          assertThat(script(run, "EVALSHA", recent, "1", key, text)).isEqualTo(recent);
          assertThat(script(run, "EVALSHA", loaded, "1", key)).isEqualTo("loaded");
          assertThat(script(run, "FCALL", "f", "1", key)).isEqualTo("" + shards);
        }
      }
    }
  }

  @Test
  void keyspaceSwitchesBetweenDistantRegions() {
    try (ReshardingRun run = new ReshardingRun(1, TWO_SHARDS, "memdi.cluster.leaders = spread")) {
      script(
          run,
          "EVAL",
          "redis.call('setex', 'a', 9000, 1) redis.call('setex', 'b', 9000, 1) return ''",
          "0");
      run.world
          .network()
          .profile(LinkProfile.PERFECT.withDelay(Duration.ofMillis(70), Duration.ofMillis(100)));
      run.reshard(3);
      run.runTo(Phase.RECORDED);
    }
  }

  /** Runs a command of scripting whose reply is a string. It may have one key. */
  private static String script(ReshardingRun run, String... words) {
    List<Key> keys = words[2].equals("1") ? List.of(Key.utf8(words[3])) : List.of();
    Step step = new Step.Script(Stream.of(words).map(Bytes::utf8).toList(), keys, 0, 1, 1);
    Result all = run.call(new Operation.Exec(new Operation.Steps(List.of(), List.of(step)), false));
    if (((Result.Many) all).results().getFirst()
        instanceof Result.Replied(ReplyValue.Bulk(Bytes reply))) {
      return reply.utf8();
    }
    throw new AssertionError(List.of(words) + " returns " + all);
  }
}
