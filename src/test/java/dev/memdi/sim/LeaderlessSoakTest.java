package dev.memdi.sim;

import dev.memdi.api.Durability;
import dev.memdi.testing.TestProfile;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replicas of a partition without a leader, through a long time of faults: {@code mvn test
 * -Dtest=LeaderlessSoakTest -Dleaderless.minutes=60 -Dleaderless.seed=1}. The minutes are
 * simulated. A minute after the last fault, all replicas are alike, remember no recent writes, and
 * are silent.
 */
class LeaderlessSoakTest {
  private static LeaderlessRun run() {
    Duration length =
        Duration.ofMinutes(Long.getLong("leaderless.minutes", TestProfile.count(1, 5)));
    return LeaderlessRun.of(Long.getLong("leaderless.seed", 1))
        .lasting(length, Duration.ofSeconds(1))
        .checkedAtItsEnd();
  }

  private static void comesToRest(LeaderlessRun run) {
    try (LeaderlessCluster cluster = new LeaderlessCluster(run)) {
      cluster.run();
    }
  }

  @Test
  void replicasOnAllNodesComeToRest() {
    comesToRest(run());
  }

  @Test
  @Tag("long")
  void replicasThatMoveComeToRest() {
    comesToRest(run().nodes(5).copies(3));
  }

  @Test
  @Tag("long")
  void replicasOnDiskComeToRest() {
    comesToRest(run().on(new LeaderlessDisks(Durability.SYNC)));
  }

  @Test
  @Tag("long")
  void replicasOnDiskThatMoveComeToRest() {
    comesToRest(run().nodes(5).copies(3).on(new LeaderlessDisks(Durability.SYNC)));
  }
}
