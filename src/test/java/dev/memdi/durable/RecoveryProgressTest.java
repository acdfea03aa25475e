package dev.memdi.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.LogOnDisk;
import dev.memdi.durable.disk.RecoveryProgress;
import dev.memdi.durable.disk.RecoveryProgress.Phase;
import dev.memdi.durable.disk.RecoveryProgress.Step;
import dev.memdi.raft.core.DurableChange;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryProgressTest {
  private static final DurableChange TERM = new DurableChange.TermAdvanced(1, Optional.empty());

  @TempDir private Path directory;

  @Test
  void snapshotStoreAndJournalReportWhatTheyRead() {
    LogOnDisk first = new LogOnDisk(directory);
    first.append(1, TERM, TERM, TERM);
    first.keep(2, TERM);
    first.end();
    LogOnDisk second = new LogOnDisk(directory);
    Step afterSnapshot = second.progress();
    second.append(3, TERM);
    second.end();
    LogOnDisk third = new LogOnDisk(directory);
    Step afterEvent = third.progress();
    third.end();

    assertThat(afterSnapshot).isEqualTo(new Step("", Phase.CHECKING, 99));
    assertThat(afterEvent).isEqualTo(new Step("", Phase.READING, 99));
  }

  /** An application may have millions of persistence ids. */
  @Test
  void progressThatNobodyFollowsIsNotKept() {
    LogOnDisk log = new LogOnDisk(directory);
    RecoveryProgress.of("cart-1", log.system()).at(Phase.READING, 1, 2);
    Set<String> kept = Set.copyOf(RecoveryProgress.followed(log.system()).keySet());
    log.end();

    assertThat(kept).as("also that of the recovered log").isEmpty();
  }
}
