package dev.memdi.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartupReportTest {
  @Test
  void firstMinuteIsProgressAndLaterAnswersArePrintedOnce() {
    StartupReport start = new StartupReport(3);
    List<String> said = new ArrayList<>();

    for (int second = 0; second <= 180; second++) {
      List<String> answers = List.of(second < 75 ? "a waits" : "a has no leader");
      said.addAll(start.lines(Duration.ofSeconds(second), answers));
    }

    assertThat(said)
        .containsExactly(
            "still starting after 10 s: 2 of 3 ready",
            "still starting after 20 s: 2 of 3 ready",
            "still starting after 30 s: 2 of 3 ready",
            "still starting after 40 s: 2 of 3 ready",
            "still starting after 50 s: 2 of 3 ready",
            "not ready after 60 s:",
            "a waits",
            "not ready after 75 s:",
            "a has no leader",
            "no change after 150 s");
  }
}
