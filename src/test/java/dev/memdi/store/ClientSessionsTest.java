package dev.memdi.store;

import static dev.memdi.store.TestShard.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClientSession;
import dev.memdi.api.Condition;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The sessions of clients, which come and go all the time. */
class ClientSessionsTest {
  private static final Operation.Write PLUS_ONE = new Operation.Increment(key("n"), 1);
  private static final long MINUTE = 60_000;

  private final long first = ClientSession.first(new SplittableRandom(1));
  private final long other = ClientSession.first(new SplittableRandom(2));
  private final TestShard shard = new TestShard();

  @Test
  void earlierSessionsOfTheSeriesAreClosedWithOne() {
    shard.apply(first, 1, 1, PLUS_ONE);
    shard.apply(first + 2, 1, 1, PLUS_ONE);
    shard.apply(first + 3, 1, 1, PLUS_ONE);
    shard.apply(other, 1, 1, PLUS_ONE);
    shard.forget(first + 2);
    assertThat(shard.get("n")).isEqualTo("4");

    for (long closed : new long[] {first, first + 1, first + 2}) {
      assertThat(shard.apply(closed, 1, 2, PLUS_ONE)).isInstanceOf(Outcome.Unknown.class);
      assertThat(shard.state.isSettled(closed, 3)).isTrue();
    }
    assertThat(shard.get("n")).isEqualTo("4");
    for (long open : new long[] {first + 3, first + 4, other}) {
      assertThat(shard.apply(open, 1, 2, PLUS_ONE)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void oneNumberIsKeptForEachSeriesHoweverManySessionsThereWere() {
    shard.forget(first);
    int size = shard.capture(1 << 20).chunk(0).length();
    for (int i = 1; i < 100; i++) {
      shard.apply(first + i, 1, 1, PLUS_ONE);
      shard.forget(first + i);
      shard.forget(first); // late
    }
    shard.apply(new Operation.Delete(key("n"), Condition.ALWAYS));
    shard.forget(TestShard.EDGE);
    assertThat(shard.capture(1 << 20).chunk(0).length()).isLessThan(size + 20);
  }

  @Test
  void idleSessionsAreClosedUpToTheFirstActiveOne() {
    shard.at(0).apply(first, 1, 1, PLUS_ONE);
    shard.apply(first + 1, 1, 1, PLUS_ONE);
    shard.apply(first + 3, 1, 1, PLUS_ONE);
    shard.apply(other, 1, 1, PLUS_ONE);
    shard.apply(5, 1, 1, PLUS_ONE); // a node
    shard.at(4 * MINUTE).apply(first + 2, 1, 1, PLUS_ONE);

    assertThat(shard.state.idleSessions(10 * MINUTE - 1)).isEmpty();
    assertThat(shard.state.idleSessions(10 * MINUTE)).containsExactlyInAnyOrder(first + 1, other);
    assertThat(shard.state.idleSessions(14 * MINUTE)).containsExactlyInAnyOrder(first + 3, other);
  }

  @Test
  void clientThatNeverChangesItsSessionLosesIt() {
    for (int minute = 0; minute <= 20; minute++) {
      shard.at(minute * MINUTE).apply(first, 1, 1 + minute, PLUS_ONE);
    }
    assertThat(shard.state.idleSessions(20 * MINUTE - 1)).isEmpty();
    assertThat(shard.state.idleSessions(20 * MINUTE)).containsExactly(first);
  }

  /** A client may never say that it has got them. */
  @Test
  void resultsOfTheClientsThatWaitedLongestAreDroppedFirst() {
    Operation.Write append = new Operation.Append(key("large"), Bytes.EMPTY);
    shard.apply(new Operation.Append(key("large"), Bytes.wrap(new byte[1 << 20])));
    for (int i = 1; i <= 20; i++) {
      shard.at(1).apply(other, 1, i, append);
    }
    for (int i = 1; i <= 15; i++) {
      assertThat(shard.at(2).apply(first, 1, i, append)).isInstanceOf(Outcome.Done.class);
    }
    for (TestShard replica : List.of(shard, shard.copy(StoreRules.SOUND))) {
      assertThat(replica.apply(first, 1, 1, append)).isInstanceOf(Outcome.Done.class);
      assertThat(replica.apply(other, 1, 1, append)).isInstanceOf(Outcome.Unknown.class);
    }
    assertThat(shard.apply(other, 21, 21, append)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void aSmallHeapKeepsFewerResultsAndCountsThem() {
    shard.state.limitMemory(64 << 20);
    Operation.Write append = new Operation.Append(key("large"), Bytes.EMPTY);
    shard.apply(new Operation.Append(key("large"), Bytes.wrap(new byte[3 << 20])));
    long before = shard.state.keptBytes();

    shard.apply(first, 1, 1, append);
    assertThat(shard.state.keptBytes() - before).isBetween(3L << 20, 4L << 20);
    assertThat(shard.apply(first, 1, 1, append)).isInstanceOf(Outcome.Done.class);
    assertThat(shard.copy(StoreRules.SOUND).apply(first, 1, 1, append))
        .as("the result is too large for a snapshot")
        .isInstanceOf(Outcome.Unknown.class);

    Outcome small = shard.apply(first, 1, 2, PLUS_ONE);
    shard.apply(other, 1, 1, append);
    shard.apply(other, 1, 2, append);
    assertThat(shard.apply(other, 1, 1, append)).isInstanceOf(Outcome.Unknown.class);
    assertThat(shard.apply(other, 1, 2, append)).isInstanceOf(Outcome.Done.class);
    assertThat(shard.state.keptBytes() - before).isBetween(3L << 20, 4L << 20);
    assertThat(shard.apply(first, 1, 2, PLUS_ONE)).isEqualTo(small);
    shard.forget(TestShard.EDGE);
    assertThat(shard.state.keptBytes()).isLessThan(5L << 20);
  }

  /** Whatever is retried, forgotten or restored, and when. */
  @Test
  void noWriteIsEverDoneTwice() {
    for (int seed = 0; seed < TestProfile.count(60, 300); seed++) {
      assertThat(doneTwice(seed, StoreRules.SOUND)).as("seed %d", seed).isFalse();
    }
  }

  @Test
  void aShardThatForgetsWithoutClosingDoesWritesTwice() {
    StoreRules forgetful =
        new StoreRules() {
          @Override
          public boolean closesForgotten() {
            return false;
          }
        };
    int noticed = 0;
    for (int seed = 0; seed < 100; seed++) {
      noticed += doneTwice(seed, forgetful) ? 1 : 0;
    }
    assertThat(noticed).isGreaterThan(90);
  }

  private record Sent(long session, long sequence, String key) {}

  private static boolean doneTwice(long seed, StoreRules rules) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Long> series = List.of(ClientSession.first(random), ClientSession.first(random), seed);
    TestShard shard = new TestShard(rules);
    List<Sent> all = new ArrayList<>();
    for (int step = 0; step < 200; step++) {
      long session = series.get(random.nextInt(3)) + random.nextInt(4);
      switch (random.nextInt(12)) {
        case 0 -> shard.forget(session);
        case 1 -> shard = shard.copy(rules);
        case 2, 3, 4, 5, 6 -> {
          int sequence = 1 + all.size();
          all.add(new Sent(session, sequence, session + "/" + sequence));
          write(shard, all.getLast());
        }
        default -> {
          if (!all.isEmpty()) {
            write(shard, all.get(random.nextInt(all.size()))); // again
          }
        }
      }
    }
    TestShard end = shard;
    return all.stream().map(sent -> end.get(sent.key())).anyMatch("2"::equals);
  }

  private static void write(TestShard shard, Sent sent) {
    var _ =
        shard.apply(
            sent.session(), 1, sent.sequence(), new Operation.Increment(key(sent.key()), 1));
  }
}
