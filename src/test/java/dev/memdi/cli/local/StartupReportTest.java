package dev.memdi.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartupReportTest {
  @Test
  void unchangedAnswersArePrintedOnce() {
    StartupReport start = new StartupReport();
    List<String> said = new ArrayList<>();

    for (int second = 0; second <= 180; second++) {
      List<String> answers = List.of(second < 75 ? "a waits" : "a has no leader");
      said.addAll(start.lines(Duration.ofSeconds(second), answers));
    }

    assertThat(said)
        .containsExactly(
            "not ready after 10 s:",
            "a waits",
            "no change after 20 s",
            "no change after 40 s",
            "not ready after 75 s:",
            "a has no leader",
            "no change after 150 s");
  }
}
