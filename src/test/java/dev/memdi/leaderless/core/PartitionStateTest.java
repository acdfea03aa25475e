package dev.memdi.leaderless.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.replication.TreeKeyTable;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.testing.PlantedBug;
import dev.memdi.testing.TestProfile;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares random writes, lost and late messages, and replicas that lose their data with a model.
 */
class PartitionStateTest {
  private static final int SEEDS =
      Integer.getInteger("leaderless.seeds", TestProfile.count(10, 400));
  private static final int MAX_SEEDS_FOR_A_BUG = 400;

  static LongStream seeds() {
    return LongStream.range(0, SEEDS);
  }

  @Test
  void replicasShowWhatTheHistorySays() {
    seeds().forEach(seed -> new Replicas(seed, LeaderlessRules.SOUND).run());
  }

  /** Open context of many keys would take more memory than the keys. */
  @Test
  void whoTakesInManyWritesInTurnNeedsNoOpenContext() {
    PartitionState writer =
        new PartitionState(1, () -> 7_000, new TreeKeyTable(), LeaderlessRules.SOUND);
    PartitionState other =
        new PartitionState(2, () -> 7_000, new TreeKeyTable(), LeaderlessRules.SOUND);
    int without = other.openHash();
    SplittableRandom random = new SplittableRandom(1);
    Map<Key, DotSet> writes = new TreeMap<>();
    for (int i = 0; i < 5_000; i++) {
      Key key = Key.utf8("key " + random.nextInt());
      Dot dot = TestValues.set(writer, key, i, Version.NO_DEADLINE, Bytes.wrap(new byte[100]));
      writes.put(key, DotSet.of(dot));
    }
    List<Put> puts = writer.statesOf(writes);
    assertThat(puts).hasSizeGreaterThan(3);
    for (Put put : puts) {
      other.merge(put);
      assertThat(other.openHash()).isEqualTo(without);
    }
    assertThat(other.versionVector()).isEqualTo(writer.versionVector());
  }

  static List<Arguments> bugs() {
    return List.of(
        Arguments.of(
            new PlantedBug("takes over the sender's whole version vector", "TableIsItsHistory", 0),
            new LeaderlessRules() {
              @Override
              public DotSet learned(DotSet brings, DotSet theirVector) {
                return theirVector;
              }
            }),
        Arguments.of(
            new PlantedBug(
                "forgets what a key's versions take into account", "TableIsItsHistory", 0),
            new LeaderlessRules() {
              @Override
              public DotSet stillOpen(DotSet seen, DotSet vector) {
                return DotSet.NONE;
              }
            }),
        Arguments.of(
            new PlantedBug(
                "forgets what the deletion of a collection has seen", "TableIsItsHistory", 4),
            new LeaderlessRules() {
              @Override
              public DotSet countsForElements(DotSet seen) {
                return DotSet.NONE;
              }
            }),
        Arguments.of(
            new PlantedBug(
                "sends a part of a state with the whole version vector", "TableIsItsHistory", 0),
            new LeaderlessRules() {
              @Override
              public KeyVersions sent(KeyVersions whole) {
                return whole.versions().size() < 2
                    ? whole
                    : new KeyVersions(whole.versions().subList(0, 1), whole.open());
              }
            }),
        Arguments.of(
            new PlantedBug(
                "forgets a delete after a time, and does no full sync", "ReplicasAgree", 0),
            new LeaderlessRules() {
              @Override
              public boolean syncsAllIfForgotten() {
                return false;
              }
            }),
        Arguments.of(
            new PlantedBug(
                "forgets what was taken from a counter while increments are on their way",
                "TableIsItsHistory",
                65),
            new LeaderlessRules() {
              @Override
              public boolean mayForgetCancelled(boolean known, boolean complete) {
                return known;
              }
            }));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bugs")
  void brokenRuleIsNoticed(PlantedBug bug, LeaderlessRules broken) {
    bug.assertCaught(MAX_SEEDS_FOR_A_BUG, seed -> new Replicas(seed, broken).run());
  }

  @Test
  void restartedReplicaMustNotCountFromOneAgain() {
    new PlantedBug("counts from one again after a restart", "TableIsItsHistory", 0)
        .assertCaught(
            MAX_SEEDS_FOR_A_BUG,
            seed -> new Replicas(seed, LeaderlessRules.SOUND).keepingWriters().run());
  }

  @Test
  void writerHearsOnceThatItsWriteIsHidden() {
    Key key = Key.utf8("k");
    PartitionState early =
        new PartitionState(1, () -> 700, new TreeKeyTable(), LeaderlessRules.SOUND);
    PartitionState late =
        new PartitionState(2, () -> 700, new TreeKeyTable(), LeaderlessRules.SOUND);
    TestValues.set(early, key, 1, Version.NO_DEADLINE, key.bytes());
    TestValues.set(late, key, 2, Version.NO_DEADLINE, Bytes.utf8("another value"));
    Put ofEarly = early.statesOf(List.of(key));
    Put ofLate = late.statesOf(List.of(key));
    assertThat(late.merge(ofEarly)).isEmpty();
    assertThat(early.merge(ofLate)).containsOnlyKeys(key);
    assertThat(early.merge(ofLate)).isEmpty();

    TestValues.set(early, key, 3, Version.NO_DEADLINE, key.bytes());
    assertThat(late.merge(early.statesOf(List.of(key)))).as("was seen").isEmpty();
  }

  @Test
  void writesAreForgottenWhenThereIsLessMemory() {
    long[] room = {100_000};
    PartitionState state =
        new PartitionState(1, () -> room[0], new TreeKeyTable(), LeaderlessRules.SOUND);
    for (int i = 0; i < 1_000; i++) {
      TestValues.set(state, Key.utf8("k" + i), i, Version.NO_DEADLINE, Bytes.EMPTY);
    }
    assertThat(state.recentWrites()).isEqualTo(1_000);
    room[0] = 10_000;
    state.heldByAll(DotSet.NONE, DotSet.NONE, DotSet.NONE);
    assertThat(state.recentWrites()).isBetween(1, 150);
  }

  @Test
  void stateOfAKeyIsEmptyAfterItsDeletion() {
    PartitionState state =
        new PartitionState(1, () -> 700, new TreeKeyTable(), LeaderlessRules.SOUND);
    Key key = Key.utf8("k");
    TestValues.set(state, key, 1, Version.NO_DEADLINE, key.bytes());
    assertThatCode(() -> state.delete(key, Replaced.of(state.seen(key))))
        .doesNotThrowAnyException();
    assertThat(state.get(key).equals(TestValues.ABSENT)).isTrue();
  }

  /** A quorum read has brought one replica a write that was then lost with its node. */
  private static boolean converges(LeaderlessRules rules) {
    Key key = Key.utf8("k");
    PartitionState a = new PartitionState(1, () -> 700, new TreeKeyTable(), rules);
    PartitionState b = new PartitionState(2, () -> 700, new TreeKeyTable(), rules);
    PartitionState lost = new PartitionState(3, () -> 700, new TreeKeyTable(), rules);
    TestValues.set(lost, Key.utf8("lost"), 1, Version.NO_DEADLINE, key.bytes());
    a.merge(lost.statesOf(List.of(key)));
    for (int i = 0; i < 100 && a.openHash() != b.openHash(); i++) {
      a.lackedBy(b.versionVector(), b.openHash(), 10).ifPresent(b::merge);
    }
    return a.openHash() == b.openHash();
  }

  @Test
  void sameKeyIsNotRepairedForEver() {
    assertThat(converges(LeaderlessRules.SOUND)).isTrue();
    LeaderlessRules broken =
        new LeaderlessRules() {
          @Override
          public boolean sharesOpenContext() {
            return false;
          }
        };
    assertThat(converges(broken)).isFalse();
  }
}
