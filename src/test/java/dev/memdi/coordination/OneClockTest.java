package dev.memdi.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Consistency;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.LocalScripts;
import dev.memdi.command.ScriptKeys;
import dev.memdi.sim.CommitBugs;
import dev.memdi.sim.TransactionClients;
import dev.memdi.store.StoreRules;
import dev.memdi.testing.PlantedBug;
import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Times, TTLs and flushes in the {@link CommitModel}. The shards' clocks are milliseconds apart
 * with even seeds, and hours with odd ones. They lose time, as they do with each new leader.
 */
class OneClockTest {
  private static final String CAUGHT =
      """
      a script ignores the time of earlier scripts | TimeRises | 0
      a batch does not wait for a slow clock | NeverReturns | 0
      recovery unlocks a home that has not flushed | DecisionsAreCompleted | 21
      a read ignores a lock | FlushIsAtomic | 0
      """;

  static Stream<PlantedBug> bugs() {
    return CAUGHT.lines().map(PlantedBug::parse);
  }

  @Test
  void scriptsSeeOneClockAndFlushesAreAtomic() {
    long first = Long.getLong("model.seed", TestProfile.firstSeed());
    int seeds = Integer.getInteger("model.seeds", TestProfile.count(2, 200));
    Map<String, Integer> checks = new TreeMap<>();
    for (long seed = first; seed < first + seeds; seed++) {
      try {
        new Clients(seed, StoreRules.SOUND, checks).run();
      } catch (AssertionError | RuntimeException failure) {
        throw new AssertionError("seed " + seed + ": " + failure, failure);
      }
    }
    assertThat(checks)
        .containsKeys("TimeRises", "AllOrNone", "NotEarly", "NeverReturns", "FlushIsAtomic");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void isCaught(PlantedBug bug) {
    StoreRules rules = CommitBugs.all().get(bug.name());
    bug.assertCaught(300, seed -> new Clients(seed, rules, new TreeMap<>()).run());
  }

  /** Flushes a prefix, or stores its time in keys and returns the least step from theirs. */
  private static Outcome script(Step.Script script, ScriptKeys keys) {
    long min = Long.MAX_VALUE;
    if (script.words().getFirst().utf8().equals("flush")) {
      keys.flush(List.of(script.words().getLast()));
    } else {
      long now = keys.epochMicros();
      for (Bytes name : script.words().subList(1, script.words().size())) {
        if (keys.run(new Step.Look(new Key(name))) instanceof Outcome.Done(Result.Found last, _)) {
          min = Math.min(min, now - Long.parseLong(last.value().utf8()));
        }
        var _ = keys.run(new Step.Make(Operation.Set.of(new Key(name), Bytes.utf8("" + now))));
      }
    }
    return new Outcome.Done(
        new Result.Replied(ReplyValue.integer(min)), new Assurance.Linearizable());
  }

  private static final class Clients {
    private static final int SKEW_MILLIS = 30;

    private final CommitModel model;
    private final RandomGenerator random;
    private final Map<String, Integer> checks;
    private final List<Key> times = inEachShard("time");
    private int tasksLeft = 40;
    private int running = 5;

    Clients(long seed, StoreRules rules, Map<String, Integer> checks) {
      this.model =
          new CommitModel(
              seed, rules, TransactionClients.Checked.ALL, new LocalScripts(OneClockTest::script));
      this.random = new SplittableRandom(seed);
      this.checks = checks;
      for (int shard = 0; shard < CommitModel.SHARDS; shard++) {
        long base = seed % 2 == 0 ? 500_000 : model.shard(shard).clockOffset;
        model.shard(shard).clockOffset = base + random.nextInt(SKEW_MILLIS);
      }
    }

    void run() {
      // A slow first lock would measure a skew badly, and a later one would correct it.
      send(peek(times), _ -> IntStream.range(0, running).forEach(_ -> next()));
      model.runWithFaults(100, () -> running == 0);
    }

    private void next() {
      if (--tasksLeft < 0) {
        running--;
        return;
      }
      model.shard(random.nextInt(CommitModel.SHARDS)).clockOffset -= random.nextInt(2);
      switch (random.nextInt(4)) {
        case 0 -> storeTime(5);
        case 1 -> flush(tasksLeft + ":flushed");
        default -> expire(inEachShard(tasksLeft + ":expiring"), 20 + random.nextInt(100));
      }
    }

    /** The second key is not declared. */
    private void storeTime(int left) {
      Key key = times.get(random.nextInt(times.size()));
      Key other = random.nextBoolean() ? key : times.get(random.nextInt(times.size()));
      List<Bytes> arguments =
          Stream.of(Bytes.utf8("time"), key.bytes(), other.bytes()).distinct().toList();
      send(
          exec(List.of(new Step.Script(arguments, List.of(key), 0, 0, 0))),
          outcome -> {
            for (Result result : results(outcome)) {
              require(
                  "TimeRises",
                  result instanceof Result.Replied(ReplyValue.Int(long step)) && step > 0,
                  result);
            }
            (left == 1 ? (Runnable) this::next : (Runnable) () -> storeTime(left - 1)).run();
          });
    }

    private void expire(List<Key> keys, int ttl) {
      long earliest = model.nanos() / 1_000_000 + ttl;
      set(keys, new Expiry.After(Duration.ofMillis(ttl)), () -> pollUntilGone(keys, earliest));
    }

    private void pollUntilGone(List<Key> keys, long earliest) {
      send(
          peek(keys),
          outcome -> {
            long missing =
                results(outcome).stream().filter(Result.Missing.class::isInstance).count();
            require("AllOrNone", missing == 0 || missing == keys.size(), outcome);
            if (missing == 0) {
              model.schedule(
                  Duration.ofMillis(random.nextInt(10)), () -> pollUntilGone(keys, earliest));
            } else {
              // The skew's estimate may be wrong by that much when the TTL begins.
              require("NotEarly", model.nanos() / 1_000_000 >= earliest - SKEW_MILLIS, keys);
              requireMissing("NeverReturns", keys, this::next);
            }
          });
    }

    /**
     * A reader polls one shard while the flush runs. All keys are gone once it or the flush says
     * so.
     */
    private void flush(String prefix) {
      List<Key> keys = inEachShard(prefix);
      Step flush =
          new Step.Script(List.of(Bytes.utf8("flush"), Bytes.utf8(prefix)), List.of(), 0, 0, 0);
      set(
          keys,
          Expiry.NEVER,
          () -> {
            boolean[] over = {false};
            pollDuringFlush(keys, over);
            send(
                exec(List.of(flush)),
                outcome -> {
                  over[0] = true;
                  requireMissing(
                      "FlushIsAtomic",
                      outcome instanceof Outcome.Done ? keys : List.of(),
                      this::next);
                });
          });
    }

    private void pollDuringFlush(List<Key> keys, boolean[] over) {
      send(
          new Operation.Get(keys.get(random.nextInt(keys.size()))),
          outcome -> {
            if (outcome instanceof Outcome.Done(Result.Missing _, _)) {
              requireMissing("FlushIsAtomic", keys, () -> {});
            } else if (!over[0]) {
              model.schedule(Duration.ofMillis(5), () -> pollDuringFlush(keys, over));
            }
          });
    }

    private void requireMissing(String check, List<Key> keys, Runnable then) {
      for (Key key : keys) {
        send(
            new Operation.Get(key),
            got -> require(check, !(got instanceof Outcome.Done(Result.Found _, _)), key));
      }
      then.run();
    }

    private void set(List<Key> keys, Expiry expiry, Runnable whenDone) {
      Stream<Step> sets =
          keys.stream()
              .map(key ->
                  new Step.Make(new Operation.Set(key, Bytes.EMPTY, expiry, Condition.ALWAYS)));
      send(
          exec(sets.toList()),
          outcome -> (outcome instanceof Outcome.Done ? whenDone : (Runnable) this::next).run());
    }

    private void require(String check, boolean holds, Object seen) {
      checks.merge(check, 1, Integer::sum);
      if (!holds) {
        throw new AssertionError(check + ": " + seen);
      }
    }

    private void send(Operation operation, Consumer<Outcome> then) {
      model.submit(
          0,
          new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(4)),
          then);
    }
  }

  private static List<Key> inEachShard(String prefix) {
    return IntStream.range(0, CommitModel.SHARDS)
        .mapToObj(shard -> TransactionClients.keyIn(prefix, shard, CommitModel.SHARDS))
        .toList();
  }

  private static Operation peek(List<Key> keys) {
    return exec(keys.stream().<Step>map(Step.Peek::new).toList());
  }

  private static Operation exec(List<Step> steps) {
    return new Operation.Exec(new Operation.Steps(List.of(), steps), false);
  }

  private static List<Result> results(Outcome outcome) {
    return outcome instanceof Outcome.Done(Result.Many many, _) ? many.results() : List.of();
  }
}
