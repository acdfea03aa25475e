package dev.memdi.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class TimeTextTest {
  private static final ZonedDateTime NOW =
      ZonedDateTime.parse("2027-01-05T16:00+01:00[Europe/Berlin]");

  private static void means(String instant, String... texts) {
    for (String text : texts) {
      assertThat(TimeText.parse(text, NOW).toInstant()).as(text).isEqualTo(Instant.parse(instant));
    }
  }

  @Test
  void readsTimesAsPeopleTypeAndPasteThem() {
    means(
        "2027-01-05T14:03:00Z",
        "2027-01-05T14:03:00Z",
        "2027-01-05t14:03z",
        "2027-01-05T15:03",
        " 2027-01-05  15:03:00 ",
        "2027-01-05 14:03 UTC",
        "2027-01-05 09:03:00-05:00",
        "2027-01-05 19:33 +0530",
        "2027-01-05 15:03:00+01",
        "2027-01-05 16:03 GMT+2",
        "2027-01-05 15:03 CET",
        "2027-01-05 23:03 asia/tokyo",
        "2027-01-05T15:03+01:00[Europe/Berlin]",
        "2027/1/5 15:03",
        "5.1.2027 15:03",
        "20270105T140300Z",
        "15:03",
        "14:03 UTC",
        "3:03pm",
        "3:03 PM",
        "today 15:03",
        "Tue Jan  5 14:03:00 UTC 2027",
        "Tue, 05 Jan 2027 14:03:00 GMT",
        "Tue 2027-01-05 15:03:00 CET",
        "January 5, 2027 at 3:03 pm",
        "Jan 05 15:03:00",
        "2027-01-05 14:03:00 +0000 UTC",
        "2027-01-05 17:03:00 +0300 +03",
        "2027-01-05-15:03",
        "2027-01-05-1503",
        "2027-01-05_15-03-00",
        "20270105150300",
        "202701051503",
        "20270105-150300",
        "20270105T0903-05",
        "January 5, 2027, 15:03:00 (UTC+01:00)",
        "Tue Jan 05 2027 15:03:00 GMT+0100 (Central European Standard Time)",
        "05/Jan/2027:14:03:00 +0000",
        "[05/Jan/2027:14:03:00 +0000]",
        "05-Jan-2027 15:03",
        "Tue 05 Jan 2027 03:03:00 PM CET",
        "3:03 p.m.",
        "9:03 EST",
        "9:03 ET",
        "6:03 PT",
        "23:03 JST",
        "now-57m",
        "now - 57 min",
        "57m ago",
        "57 minutes ago",
        "-57m",
        "1799157780",
        "@1799157780",
        "1799157780000");
  }

  @Test
  void readsFractionsRelativeTimesAndSummerTime() {
    means(
        "2027-01-05T14:03:00.250Z",
        "05 Jan 2027 15:03:00.250",
        "2027-01-05 15:03:00,250",
        "1799157780.250123",
        "15:03:00.25");
    means("2027-01-04T21:00:00Z", "yesterday 22:00", "yesterday at 10pm", "18h ago");
    means("2027-01-04T23:00:00Z", "2027-01-05", "today", "12am");
    means("2026-12-31T22:00:00Z", "Dec 31 23:00");
    means("2027-01-05T14:00:00Z", "an hour ago");
    means("2027-01-05T13:00:00Z", "2 hrs ago");
    means("2026-12-29T15:00:00Z", "1 week ago", "now-1w");
    means(
        "2026-07-01T12:00:00Z",
        "2026-07-01 14:00 CET",
        "2026-07-01 05:00 PDT",
        "2026-07-01 08:00 ET");
    means("2026-10-25T00:30:00Z", "2026-10-25 02:30 CEST");
    means("2026-10-25T01:30:00Z", "2026-10-25 02:30 CET");
  }

  private record DateOutput(String text, String abbreviation, ZonedDateTime time) {}

  private static List<DateOutput> dateInAllZones() throws IOException {
    var format = DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss '%s' uuuu", Locale.US);
    List<DateOutput> outputs = new ArrayList<>();
    try (InputStream in = TimeTextTest.class.getResourceAsStream("zone-abbreviations.txt")) {
      for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
        String[] words = line.split(" ");
        for (int half = 1; half <= 2 && !line.startsWith("#"); half++) {
          var time =
              Instant.parse(half == 1 ? "2025-01-15T14:03:00Z" : "2025-07-15T14:03:00Z")
                  .atZone(ZoneId.of(words[0]));
          outputs.add(
              new DateOutput(format.format(time).formatted(words[half]), words[half], time));
        }
      }
    }
    assertThat(outputs).hasSizeGreaterThan(800);
    return outputs;
  }

  @Test
  void readsTheOutputOfDateOnAMachineInEachZone() throws IOException {
    for (DateOutput date : dateInAllZones()) {
      assertThat(TimeText.parse(date.text, date.time.plusDays(1)))
          .as("%s", date)
          .isEqualTo(date.time);
    }
  }

  @Test
  void abbreviationOfAnotherZoneIsReadRightOrRefusedAsAmbiguous() throws IOException {
    Set<String> refused = new TreeSet<>();
    Set<String> seen = new TreeSet<>();
    for (DateOutput date : dateInAllZones()) {
      if (seen.add(date.text)) {
        try {
          assertThat(TimeText.parse(date.text, NOW.withZoneSameInstant(ZoneOffset.UTC)))
              .as("%s", date)
              .isEqualTo(date.time);
        } catch (DateTimeException e) {
          assertThat(e).hasMessageContaining(date.time.getOffset().getId());
          refused.add(date.abbreviation + " " + date.time.getMonthValue());
        }
      }
    }
    // Several regions use the name, or only some of its regions have summer time.
    assertThat(String.join(", ", refused))
        .isEqualTo(
            "ACST 1, AEST 1, AST 7, CDT 7, CET 7, CST 1, CST 7, EET 7, EST 7, HST 7, IST 1, IST 7,"
                + " MST 7, PST 1, PST 7");
  }

  @Test
  void aTimeOfDayLongAfterNowIsYesterdays() {
    ZonedDateTime night = NOW.withHour(0).withMinute(20);
    assertThat(TimeText.parse("23:50", night)).isEqualTo(night.minusMinutes(30));
    assertThat(TimeText.parse("1:10", night)).as("more likely a wrong zone").isAfter(night);
  }

  @Test
  void refusesWhatIsAmbiguousOrNoTime() {
    for (String text :
        List.of(
            "",
            "soon",
            "monday 14:03",
            "10",
            "10m",
            "01/05/2027 14:03",
            "2027-02-30",
            "25:00",
            "13pm",
            "14:03 IST",
            "14:03 15:03",
            "today 2027-01-05",
            "2026-10-25 02:30",
            "1M ago",
            "now-1M",
            "1 month ago",
            "2027-01-05-14",
            "5.1.2027-14:03",
            "yesterday-10:00",
            "14:03-14:10",
            "14:03-15:00",
            "20270105140300250",
            "2026-07-01 05:00 PST",
            "x ago")) {
      assertThatThrownBy(() -> TimeText.parse(text, NOW), text)
          .isInstanceOf(DateTimeException.class);
    }
  }

  @Test
  void readsWhatItPrints() {
    long millis = Instant.parse("2026-10-25T01:30:00.007Z").toEpochMilli();
    assertThat(TimeText.format(millis, NOW.getZone()))
        .isEqualTo("2026-10-25 02:30:00.007 +01:00 (Europe/Berlin)");
    assertThat(TimeText.format(millis, ZoneId.of("Etc/UTC")))
        .isEqualTo("2026-10-25 01:30:00.007 UTC");
    for (String zone :
        List.of("UTC", "Europe/Berlin", "Europe/London", "America/St_Johns", "-03:00")) {
      String text = TimeText.format(millis, ZoneId.of(zone));
      assertThat(TimeText.parse(text, NOW).toInstant().toEpochMilli()).as(text).isEqualTo(millis);
    }
  }
}
