package dev.memdi.leaderless.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.replication.TreeKeyTable;
import dev.memdi.leaderless.core.version.Timing;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.ddata.ORSet;
import org.apache.pekko.cluster.ddata.PNCounter;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.junit.jupiter.api.Test;

/**
 * Applies the same operations to a partition's replicas and to the CRDTs of Pekko Distributed Data.
 */
class PekkoTypesTest {
  private static final int SEEDS = TestProfile.count(30, 300);
  private static final int COUNT = 3;
  private static final List<String> MEMBERS = List.of("a", "b", "c", "d");

  private static SelfUniqueAddress address(int replica) {
    return new SelfUniqueAddress(
        UniqueAddress.apply(Address.apply("pekko", "test", "host", replica), replica + 1L));
  }

  private static List<PartitionState> replicas() {
    List<PartitionState> replicas = new ArrayList<>();
    for (int i = 0; i < COUNT; i++) {
      replicas.add(
          new PartitionState(i + 1, () -> 70_000, new TreeKeyTable(), LeaderlessRules.SOUND));
    }
    return replicas;
  }

  /** Sends all that the receiver lacks, in pieces. */
  private static void repair(PartitionState from, PartitionState to) {
    while (!to.versionVector().containsAll(from.versionVector())) {
      to.merge(from.lackedBy(to.versionVector(), to.openHash(), 2).orElseThrow());
    }
  }

  /** A member of a set is a key of its own. */
  @Test
  void membersAreThoseOfAnOrSet() {
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<PartitionState> ours = replicas();
      List<ORSet<String>> theirs =
          new ArrayList<>(List.of(ORSet.create(), ORSet.create(), ORSet.create()));
      for (int step = 0; step < 60; step++) {
        int at = random.nextInt(COUNT);
        String member = MEMBERS.get(random.nextInt(MEMBERS.size()));
        Key key = Key.utf8(member);
        switch (random.nextInt(4)) {
          case 0, 1 -> {
            TestValues.set(ours.get(at), key, 0, Version.NO_DEADLINE, Bytes.EMPTY);
            theirs.set(at, theirs.get(at).add(address(at), member));
          }
          case 2 -> {
            ours.get(at).delete(key, Replaced.of(ours.get(at).seen(key)));
            theirs.set(at, theirs.get(at).remove(address(at), member));
          }
          default -> {
            int to = (at + 1 + random.nextInt(COUNT - 1)) % COUNT;
            repair(ours.get(at), ours.get(to));
            theirs.set(to, theirs.get(to).merge(theirs.get(at)));
          }
        }
        for (int i = 0; i < COUNT; i++) {
          assertThat(members(ours.get(i)))
              .as("seed %d, step %d", seed, step)
              .isEqualTo(theirs.get(i).getElements());
        }
      }
    }
  }

  private static Set<String> members(PartitionState replica) {
    Set<String> members = new TreeSet<>();
    for (String member : MEMBERS) {
      if (!replica.get(Key.utf8(member)).versions().isEmpty()) {
        members.add(member);
      }
    }
    return members;
  }

  @Test
  void sumIsThatOfAPnCounter() {
    Key key = Key.utf8("counter");
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<PartitionState> ours = replicas();
      List<PNCounter> theirs =
          new ArrayList<>(List.of(PNCounter.create(), PNCounter.create(), PNCounter.create()));
      for (int step = 0; step < 60; step++) {
        int at = random.nextInt(COUNT);
        if (random.nextInt(3) > 0) {
          long by = random.nextInt(-5, 6);
          ours.get(at).add(key, 0, Timing.NONE, by);
          theirs.set(at, theirs.get(at).increment(address(at), by));
        } else {
          int to = (at + 1 + random.nextInt(COUNT - 1)) % COUNT;
          repair(ours.get(at), ours.get(to));
          theirs.set(to, theirs.get(to).merge(theirs.get(at)));
        }
        for (int i = 0; i < COUNT; i++) {
          List<Version> all = ours.get(i).get(key).versions();
          long sum =
              VisibleVersions.of(all, 0, false).stream()
                  .mapToLong(version -> version.number().orElseThrow())
                  .sum();
          assertThat(sum)
              .as("seed %d, step %d", seed, step)
              .isEqualTo(theirs.get(i).getValue().longValue());
        }
      }
    }
  }
}
