package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.command.RandomCalls;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Under any limits, a transaction has the effect that it has without limits, or none. */
class WholeTransactionsTest {
  private static final List<String> FURTHER =
      List.of(
          "DEL {t}l",
          "COPY {t}l {t}m REPLACE",
          "COPY {t}z {t}m REPLACE",
          "SETRANGE {t}b 3000 x",
          "APPEND {t}b tail",
          "GETDEL {t}b",
          "INCR {t}l",
          "SPOP {t}s 3");

  private int refused;
  private int done;

  @Test
  void transactionHasItsWholeEffectOrNone() {
    long first = TestProfile.firstSeed();
    assertThat(
            LongStream.range(first, first + TestProfile.count(20, 300))
                .filter(seed -> tears(seed, true)))
        .as("seeds with half a transaction")
        .isEmpty();
    assertThat(refused).isGreaterThan(20);
    assertThat(done).isGreaterThan(20);
  }

  @Test
  void checkFindsTheHalfTransactionsOfEarlierReleases() {
    assertThat(LongStream.range(0, 5)).allMatch(seed -> tears(seed, false));
  }

  @Test
  void logOfAnEarlierReleaseKeepsItsHalfTransaction() {
    TestShard shard = new TestShard();
    Operation.Steps write =
        transaction(
            Stream.of("INCR n", "SETRANGE b 100 x", "INCR n").<Step>map(RandomCalls::of).toList());

    assertThat(apply(shard, write, new WriteBounds(50, 50), false))
        .isInstanceOf(Outcome.Done.class);
    assertThat(apply(shard, write, new WriteBounds(50, 50), true))
        .isInstanceOf(Outcome.Refused.class);
    assertThat(shard.get("n")).isEqualTo("2");
  }

  @Test
  void writeWhoseAnswerIsOverItsAllowanceHasNoEffect() {
    TestShard shard = new TestShard();
    Operation.Steps pop =
        transaction(
            Stream.of("INCR n", "RPUSH l " + "v".repeat(5000), "LPOP l")
                .<Step>map(RandomCalls::of)
                .toList());
    Operation.Steps many = transaction(Collections.nCopies(1000, RandomCalls.of("INCR n")));

    Refusal.TooLarge excess = Allowance.excess(apply(shard, pop, WriteBounds.WIDEST, true, 4096));
    assertThat(excess.size()).isBetween(5000L, 5100L);
    apply(shard, pop, WriteBounds.WIDEST, true, 2 * excess.size());
    apply(shard, many, WriteBounds.WIDEST, true, 4096);
    assertThat(shard.get("n")).as("small answers do not count").isEqualTo("1001");
  }

  private boolean tears(long seed, boolean whole) {
    Random random = new Random(seed);
    TestShard limited = new TestShard();
    TestShard unlimited = new TestShard();
    for (int round = 0; round < 40; round++) {
      Operation.Steps write =
          transaction(Stream.generate(() -> step(random)).limit(1 + random.nextInt(8)).toList());
      Outcome outcome = apply(limited, write, bounds(random), whole, 1L << random.nextInt(7, 20));
      if (outcome instanceof Outcome.Refused) {
        refused++;
        unlimited.entry(); // keeps the revisions equal
      } else {
        done++;
        if (!outcome.equals(apply(unlimited, write, WriteBounds.WIDEST, whole))) {
          return true;
        }
      }
      if (!contents(limited).equals(contents(unlimited))) {
        return true;
      }
    }
    return false;
  }

  private static WriteBounds bounds(Random random) {
    long value = 1L << random.nextInt(4, 17);
    WriteBounds.Room[] rooms = WriteBounds.Room.values();
    return new WriteBounds(
        value,
        value << random.nextInt(8),
        random.nextInt(5) == 0 ? rooms[random.nextInt(rooms.length)] : WriteBounds.Room.FREE);
  }

  private static Step step(Random random) {
    return switch (random.nextInt(4)) {
      case 0 -> new Step.Call(RandomCalls.read(random).call(), false);
      case 1 -> RandomCalls.of(FURTHER.get(random.nextInt(FURTHER.size())));
      default -> RandomCalls.write(random);
    };
  }

  private static Operation.Steps transaction(List<Step> steps) {
    return new Operation.Steps(
        List.of(new Operation.Check(RandomCalls.KEYS.getFirst(), Condition.ALWAYS)), steps);
  }

  private static Outcome apply(
      TestShard shard, Operation.Steps write, WriteBounds bounds, boolean whole) {
    return apply(shard, write, bounds, whole, Allowance.ANY);
  }

  private static Outcome apply(
      TestShard shard, Operation.Steps write, WriteBounds bounds, boolean whole, long allowance) {
    long sequence = shard.state.appliedIndex() + 1;
    BurstEncoder encoder = new BurstEncoder(TestShard.EDGE, bounds);
    if (whole) {
      encoder.markWhole();
    }
    encoder.add(sequence, write, allowance);
    return shard.entry(encoder.build(sequence)).getFirst();
  }

  /** The data of all keys, and the events of the last entry. */
  private static List<Object> contents(TestShard shard) {
    List<Object> contents = new ArrayList<>(shard.causes(shard.state.appliedIndex()));
    for (Key key : RandomCalls.KEYS) {
      contents.add(shard.state.read(new Operation.Call(RandomCalls.of("DUMP " + key).call()), 0));
    }
    return contents;
  }
}
