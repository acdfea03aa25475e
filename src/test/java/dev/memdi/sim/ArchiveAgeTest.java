package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.cli.archive.ArchiveCommand;
import dev.memdi.recovery.archive.ArchivePolicy;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The loss that docs/recovery.md promises for an archiver with default options. */
@Tag("long")
class ArchiveAgeTest {
  private static final Duration MAX_AGE = Duration.ofSeconds(15);

  @Test
  void lastPointIsAtMostFifteenSecondsOldUnderWrites() throws IOException {
    try (ArchiveRun run = new ArchiveRun(1, Scenario.threeNodes().ofShards(Bank.SHARDS), "")) {
      run.policy = ArchivePolicy.of(defaultInterval(), Duration.ofDays(1));
      run.awaitCover(run.startArchiver());
      long end = run.now() + 2 * MAX_AGE.toMillis();
      while (run.now() < end) {
        run.bank.submit(new Operation.Increment(Key.utf8("#count"), 1), () -> {});
        run.world.run(Duration.ofMillis(250));
        assertThat(Duration.ofMillis(run.now() - run.points().getLast().millis()))
            .isLessThanOrEqualTo(MAX_AGE);
      }
      run.check();
    }
  }

  private static Duration defaultInterval() {
    String every =
        new CommandLine(new ArchiveCommand()).getCommandSpec().findOption("--every").getValue();
    return ConfigFactory.parseString("every = " + every).getDuration("every");
  }
}
