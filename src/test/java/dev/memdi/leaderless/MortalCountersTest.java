package dev.memdi.leaderless;

import dev.memdi.leaderless.data.MortalCounter;
import dev.memdi.testing.TestProfile;
import org.junit.jupiter.api.Test;

class MortalCountersTest {
  private static final int SEEDS =
      Integer.getInteger("counter.seeds", TestProfile.count(500, 5_000));

  @Test
  void counterMayGetMoreTimeWhileItExpiresElsewhere() {
    new MortalCounter(0).runRace();
  }

  @Test
  void replicasAgreeWhateverTheOrder() {
    for (long seed = 0; seed < SEEDS; seed++) {
      new MortalCounter(seed).run();
    }
  }
}
