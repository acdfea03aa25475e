package dev.memdi.node.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.node.erasure.ErasureReports.Report;
import dev.memdi.node.erasure.ErasureReports.Stage;
import dev.memdi.statistics.ErasureStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ErasureReportsTest {
  private static final Report DONE = new Report(Stage.DONE, "is done");

  private final ErasureReports reports = new ErasureReports(List.of("a", "b"));

  private void pollOnlyA(int times) {
    for (int i = 0; i < times; i++) {
      reports.polled(Map.of("a", DONE));
    }
  }

  @Test
  void aNodeThatNeverAnswersMakesItFail() {
    pollOnlyA(ErasureReports.MAX_SILENCE);
    assertThat(reports.status().state()).isEqualTo(ErasureStatus.State.RUNNING);

    pollOnlyA(1);
    assertThat(reports.status().state()).isEqualTo(ErasureStatus.State.FAILED);
    assertThat(reports.status().nodes()).singleElement().asString().startsWith("node b is down");
  }

  @Test
  void aNodeMayStopWhenItIsDone() {
    reports.polled(Map.of("b", Report.decode(DONE.encode())));
    pollOnlyA(2 * ErasureReports.MAX_SILENCE);

    assertThat(reports.status()).isEqualTo(new ErasureStatus(ErasureStatus.State.DONE, List.of()));
  }

  @Test
  void anOlderReleaseMakesItFail() {
    reports.polled(Map.of("a", DONE, "b", Report.decode(Bytes.EMPTY)));

    assertThat(reports.status().nodes()).singleElement().asString().contains("upgrade it");
  }
}
