package dev.memdi.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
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
        "57m ago",
        "57 minutes ago",
        "-57m",
        "1799157780",
        "@1799157780",
        "1799157780000");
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
    means("2026-07-01T12:00:00Z", "2026-07-01 14:00 CET", "2026-07-01 05:00 PST");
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
