package dev.memdi.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          250ms        | PT0.25S
          0s           | PT0S
          1h30m        | PT1H30M
          1h 30min     | PT1H30M
          1.5h         | PT1H30M
          30min        | PT30M
          23h44m43s    | PT23H44M43S
          1d2h3m4s5ms  | PT26H3M4.005S
          876000h      | P36500D
          0.3 ms       | PT0.0003S
          4 min        | PT4M
          3,650 days   | P3650D
          1 minute     | PT1M
          """)
  void numbersWithUnitsAreAdded(String text, Duration expected) {
    assertThat(Durations.parse(text)).contains(expected);
  }

  /** A comma before fewer than three digits is the decimal mark of other languages. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "30",
        "s",
        "-5s",
        "1h30",
        "1m1h",
        "1s1s",
        "1M",
        "1w",
        "1,5h",
        "0,500s",
        "1.h",
        "1e3s",
        "999999999999999d",
        "5s;"
      })
  void anythingElseIsNoDuration(String text) {
    assertThat(Durations.parse(text)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "1y6mo,552 days",
    "2w 1d,15 days",
    "1hr,1 hour",
    "1.5h,90 minutes",
    "1.5s,1500 milliseconds"
  })
  void largerUnitsAreReadOnRequestAndPrintedInWords(String text, String words) {
    assertThat(Durations.parse(text, ChronoUnit.YEARS).map(Durations::inWords)).contains(words);
  }

  @Test
  void settingsTakeTheseFormsAndThoseOfHocon() {
    assertThat(timeout("0.5min")).hasSeconds(30);
    assertThat(timeout("2s500ms")).hasMillis(2500);
    assertThat(timeout("2500")).hasMillis(2500);
    assertThat(timeout("2.5 seconds")).hasMillis(2500);
  }

  @Test
  void liveSettingsTakeTheseForms() {
    LiveSettings live = LiveSettings.of(ConfigFactory.empty());

    assertThat(live.problem("memdi.cluster.rebalance-after", "1m30s")).isEmpty();
    assertThat(live.problem("memdi.requests.timeout", "0s50ms").orElseThrow())
        .contains("must be at least 100ms");
  }

  private static Duration timeout(String value) {
    return Settings.from(ConfigFactory.parseString("memdi.requests.timeout = " + value))
        .requests()
        .timeout();
  }
}
