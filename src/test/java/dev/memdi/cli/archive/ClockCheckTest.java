package dev.memdi.cli.archive;

import static dev.memdi.cli.archive.ClockCheck.Verdict.ACCEPT;
import static dev.memdi.cli.archive.ClockCheck.Verdict.REFUSE;
import static dev.memdi.cli.archive.ClockCheck.Verdict.WARN;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.api.Test;

class ClockCheckTest {
  private static final URI A = URI.create("http://127.0.0.1:1");
  private static final URI B = URI.create("http://127.0.0.1:2");
  private static final long HOUR = 3_600_000;

  private final ClockCheck check = new ClockCheck();

  @Test
  void nodeWhoseClockIsAheadGivesNoPointHoweverOftenItIsAsked() {
    assertThat(check.judge(A, 59_000)).isEqualTo(WARN);
    for (long skew : new long[] {61_000, HOUR, HOUR, HOUR}) {
      assertThat(check.judge(A, skew)).isEqualTo(REFUSE);
    }
    assertThat(check.judge(B, -20_000)).isEqualTo(ACCEPT);
    assertThat(check.judge(A, HOUR)).isEqualTo(REFUSE);
  }

  @Test
  void twoNodesOutvoteTheClockOfTheArchiver() {
    assertThat(check.judge(A, HOUR)).isEqualTo(REFUSE);
    assertThat(check.judge(B, HOUR)).isEqualTo(WARN);
    assertThat(check.judge(B, HOUR)).isEqualTo(WARN);
  }

  @Test
  void singleNodeWhoseClockIsBehindGivesPointsWithAWarning() {
    assertThat(check.judge(A, -HOUR)).isEqualTo(REFUSE);
    assertThat(check.judge(A, -HOUR)).isEqualTo(WARN);
  }
}
