package dev.memdi.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cli.admin.Ended;
import dev.memdi.recovery.archive.ArchivePolicy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArchiveOptionsTest {
  /** The target is refused after the options, so no archiver starts. */
  private static Ended withKeep(String keep) {
    return Ended.run(new ArchiveCommand(), "--keep", keep, "s3:/backups/shop");
  }

  @Test
  void keepRefusesMinutesThatMayMeanMonths() {
    for (String keep : List.of("1m", "6m", "6 m", "1.5m", "24m", "6M", "1y6m", "2 years 6m")) {
      Ended ended = withKeep(keep);
      assertThat(ended.code()).as(keep).isEqualTo(2);
      assertThat(ended.err()).contains("min", "mo");
    }
  }

  @Test
  void keepAcceptsClearUnitsAndAMistypedUrlIsNoDirectory() {
    for (String keep :
        List.of("6min", "30m", "1h6m", "6m30s", "2w", "6mo", "1y6mo", "1day6m", "1 month", "1y")) {
      Ended ended = withKeep(keep);
      assertThat(ended.code()).as(keep).isEqualTo(1);
      assertThat(ended.err()).contains("s3://BUCKET/PATH");
    }
  }

  @Test
  void shortRetentionAndSwappedOptionsAreWarnedOf() {
    Duration tenSeconds = Duration.ofSeconds(10);
    Duration week = Duration.ofDays(7);
    assertThat(ArchiveCommand.warning(ArchivePolicy.of(tenSeconds, week))).isEmpty();
    assertThat(ArchiveCommand.warning(ArchivePolicy.of(week, tenSeconds)).orElseThrow())
        .contains("swapped");
    assertThat(
            ArchiveCommand.warning(ArchivePolicy.of(tenSeconds, Duration.ofMinutes(36)))
                .orElseThrow())
        .contains("older than 36 minutes");
  }
}
