package dev.memdi.node.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Finding;
import dev.memdi.node.readiness.ReadinessMonitor.FindingLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FindingLogTest {
  private static final Finding FULL = new Finding(Finding.Kind.MEMORY_FULL, "memory is full");
  private static final Finding ALONE = new Finding(Finding.Kind.NO_QUORUM, "no quorum");

  private final List<String> lines = new ArrayList<>();
  private final FindingLog log =
      new FindingLog(text -> lines.add("WARN " + text), text -> lines.add("INFO " + text));

  @Test
  void findingIsLoggedWhenItBeginsAndWhenItEnds() {
    log.seen(List.of(FULL));
    log.seen(List.of(FULL));
    log.seen(List.of());

    assertThat(lines).containsExactly("WARN memory is full", "INFO resolved: memory is full");
  }

  @Test
  void missingQuorumIsLoggedOnlyIfItLasts() {
    log.seen(List.of(ALONE));
    log.seen(List.of());
    log.seen(List.of(ALONE));
    assertThat(lines).isEmpty();

    log.seen(List.of(ALONE));

    assertThat(lines).containsExactly("WARN no quorum");
  }
}
