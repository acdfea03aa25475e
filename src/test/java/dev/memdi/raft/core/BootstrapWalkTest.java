package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Random walks through bootstraps of a shard among five nodes, of which each proposal sees some.
 */
class BootstrapWalkTest {
  private static final int WALKS = TestProfile.count(400, 4_000);
  private static final int STEPS = 150;

  @Test
  void twoBootstrapsNeverBothSucceed() {
    int bootstrapped = 0;
    for (long seed = 0; seed < WALKS; seed++) {
      BlankReplicas blanks = new BlankReplicas();
      walk(new Random(seed), blanks, seed);
      bootstrapped += blanks.living().size();
    }
    assertThat(bootstrapped).as("walks that led to a bootstrap").isGreaterThan(WALKS / 10);
  }

  private static void walk(Random random, BlankReplicas blanks, long seed) {
    blanks.start("v", "w", "x", "y", "z");
    List<NodeId> all = List.copyOf(blanks.blank.keySet());
    for (int step = 0; step < STEPS; step++) {
      if (random.nextInt(8) == 0) {
        List<NodeId> some = new ArrayList<>(all);
        Collections.shuffle(some, random);
        List<NodeId> seen = some.subList(0, 3 + random.nextInt(3));
        blanks.see(seen);
        NodeId first = Collections.min(seen);
        blanks.preVote((random.nextBoolean() ? first : seen.getFirst()).name());
      } else if (!blanks.network.isEmpty()) {
        int any = random.nextInt(blanks.network.size());
        ShardBootstrap.Send next =
            random.nextInt(5) == 0 ? blanks.network.get(any) : blanks.network.remove(any);
        if (random.nextInt(6) != 0) {
          blanks.deliver(next);
        }
      }
      if (blanks.living().size() > 1) {
        throw new AssertionError("seed %d, step %d: %s".formatted(seed, step, blanks.bootstrapped));
      }
    }
  }
}
