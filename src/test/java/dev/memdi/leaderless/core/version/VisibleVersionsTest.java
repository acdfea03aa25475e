package dev.memdi.leaderless.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.Merge;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Replicas that have the same versions, in any order, show the same at the same time. */
class VisibleVersionsTest {
  private static final int SEEDS = TestProfile.count(500, 5_000);

  /** Many stamps and deadlines are equal. */
  private static List<Version> versions(Random random) {
    List<Version> versions = new ArrayList<>();
    for (int writer = 1; writer <= 2 + random.nextInt(4); writer++) {
      Dot dot = new Dot(writer, 1 + random.nextInt(3));
      long stamp = Version.stampAt(random.nextInt(3));
      long deadline = random.nextBoolean() ? Version.NO_DEADLINE : random.nextInt(3);
      if (random.nextInt(3) > 0) {
        versions.add(new Version(dot, stamp, deadline, Bytes.utf8("" + random.nextInt(3))));
      } else {
        long timedAt = deadline == Version.NO_DEADLINE ? 0 : Version.stampAt(random.nextInt(2));
        CounterEntry counter = CounterEntry.from(1).plus(random.nextInt(5), timedAt);
        versions.add(new Version(dot, stamp, deadline, counter));
      }
    }
    return versions;
  }

  @Test
  void equalStampsAndDeadlinesAreJudgedAlikeEverywhere() {
    int decidedByDot = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      List<Version> one = versions(random);
      List<Version> other = new ArrayList<>(one);
      Collections.shuffle(other, random);
      for (long now = 0; now < 4; now++) {
        for (boolean siblings : List.of(true, false)) {
          assertThat(VisibleVersions.of(other, now, siblings))
              .as("seed %d at %d", seed, now)
              .isEqualTo(VisibleVersions.of(one, now, siblings));
        }
        assertThat(VisibleVersions.timing(other, now)).isEqualTo(VisibleVersions.timing(one, now));
        assertThat(Merge.versions(other, DotSet.NONE, one, DotSet.NONE, LeaderlessRules.SOUND))
            .containsExactlyInAnyOrderElementsOf(one);
      }
      assertThat(VisibleVersions.deadline(other)).isEqualTo(VisibleVersions.deadline(one));
      Comparator<Version> byStampAlone = Comparator.comparingLong(Version::stamp);
      decidedByDot +=
          Collections.max(one, byStampAlone).equals(Collections.max(other, byStampAlone)) ? 0 : 1;
    }
    assertThat(decidedByDot).as("cases that stamps alone don't decide").isGreaterThan(SEEDS / 10);
  }
}
