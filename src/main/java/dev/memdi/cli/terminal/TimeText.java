package dev.memdi.cli.terminal;

import dev.memdi.config.Durations;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads a time in the past as people type it, or paste it from a log. It takes the time of day, the
 * date and the zone out of the text, in any order. Nothing else may be left.
 */
public final class TimeText {
  public static final String EXAMPLES =
      "2027-01-05T14:03:00Z, '2027-01-05 15:03 Europe/Berlin', 14:03, 'yesterday 14:03', '10m ago'";

  private static final DateTimeFormatter PRINTED =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT);
  private static final Pattern AGO = Pattern.compile("(?:now ?)?- ?(.+)|(.+) ago");
  private static final Pattern CAPITAL_M = Pattern.compile("\\d\\h*M(?![A-Za-z])");

  /** Seconds, with a fraction or as milliseconds, microseconds or nanoseconds. */
  private static final Pattern EPOCH =
      Pattern.compile("@?(\\d{10})(?:\\.(\\d{3})\\d*|(\\d{3})(?:\\d{3}){0,2})?");

  /** As in the names of files: {@code 20270105T140300}, {@code 2027-01-05-14-03}. */
  private static final Pattern COMPACT =
      Pattern.compile(
          "^(2\\d{3})-?(\\d\\d)-?(\\d\\d)[t_ -]?(\\d\\d)([:-]?)(\\d\\d)(?:\\5(\\d\\d))?(?!\\d)");

  /** As in the logs of web servers: {@code [05/Jan/2027:14:03:00 +0000]}. */
  private static final Pattern COMMON_LOG =
      Pattern.compile("^\\[?(\\d{1,2})[/-]([a-z]{3})[/-](\\d{4}):?([^\\]]*)\\]?$");

  private static final Pattern OFFSET =
      Pattern.compile("z|utc|gmt|(utc|gmt)?[+-]\\d{1,2}(:?\\d\\d)?");
  private static final Pattern TIME =
      Pattern.compile(
          "(?<![\\d:+-])t?(\\d{1,2})(?::(\\d\\d)(?::(\\d\\d)(?:[.,](\\d{1,9}))?)?|(?= ?[ap]m\\b))(?: ?([ap])m\\b)?");
  private static final Pattern YEAR_FIRST =
      Pattern.compile("(\\d{4})[-/.](\\d{1,2})[-/.](\\d{1,2})t?");
  private static final Pattern DAY_FIRST = Pattern.compile("(\\d{1,2})\\.(\\d{1,2})\\.(\\d{4})");
  private static final String MONTH = "(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\\.?";
  private static final Pattern DAY_AND_MONTH =
      Pattern.compile("(?<![\\d:])(\\d{1,2})\\.? " + MONTH);
  private static final Pattern MONTH_AND_DAY = Pattern.compile("\\b" + MONTH + " (\\d{1,2})\\b");
  private static final Pattern YEAR = Pattern.compile("(?<![\\d+-])(2\\d{3})\\b");
  private static final Pattern DAY_WORD = Pattern.compile("\\b(today|yesterday)\\b");
  private static final Pattern FILLER = Pattern.compile(",|\\bat\\b");
  private static final Pattern WEEKDAY =
      Pattern.compile("^(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*\\b(?!/)");
  private static final Pattern ZONE_IN_BRACKETS =
      Pattern.compile("(?<=[+-]\\d\\d:?\\d\\d|\\dz|utc) *[\\[(][^\\[(]+[\\])]$");

  private String rest;

  private TimeText(String text) {
    this.rest = text;
  }

  /** As in {@code 2027-01-05 15:03:00.000 +01:00 (Europe/Berlin)}. {@link #parse} reads it. */
  public static String format(long millis, ZoneId zone) {
    return format(Instant.ofEpochMilli(millis), zone);
  }

  /** The same, with microseconds if the time has any. */
  public static String format(Instant instant, ZoneId zone) {
    ZonedDateTime time = instant.atZone(zone);
    int micros = time.getNano() / 1000 % 1000;
    String offset = time.getOffset().equals(ZoneOffset.UTC) ? "UTC" : time.getOffset().getId();
    boolean isNamed = !zone.normalized().equals(time.getOffset());
    return PRINTED.format(time)
        + (micros == 0 ? " " : String.format(Locale.ROOT, "%03d ", micros))
        + offset
        + (isNamed ? " (" + zone + ")" : "");
  }

  /**
   * Reads a time. Without a date, it is the last such time of day.
   *
   * @param now its zone holds for a text without one
   * @throws DateTimeException with a message for the user
   */
  public static ZonedDateTime parse(String text, ZonedDateTime now) {
    String plain = text.strip().replaceAll("[\\s\\h]+", " ").toLowerCase(Locale.ROOT);
    Matcher ago = AGO.matcher(plain);
    Matcher epoch = EPOCH.matcher(plain);
    if (ago.matches()) {
      if (CAPITAL_M.matcher(text).find()) {
        throw new DateTimeException("M may mean minutes or months: write min, or give a date");
      }
      String amount =
          (ago.group(1) == null ? ago.group(2) : ago.group(1)).replaceFirst("^an? ", "1 ");
      return now.minus(Durations.parse(amount, ChronoUnit.WEEKS).orElseThrow(TimeText::unreadable));
    } else if (epoch.matches()) {
      long millis = Long.parseLong(epoch.group(1)) * 1_000 + number(epoch, 2) + number(epoch, 3);
      return Instant.ofEpochMilli(millis).atZone(now.getZone());
    }
    plain =
        COMPACT
            .matcher(plain)
            .replaceFirst(it -> "$1-$2-$3 $4:$6" + (it.group(7) == null ? "" : ":$7"));
    plain = COMMON_LOG.matcher(plain).replaceFirst("$1 $2 $3 $4");
    return new TimeText(plain.replaceFirst("([ap])\\.m\\.?", "$1m")).read(now);
  }

  private ZonedDateTime read(ZonedDateTime now) {
    var _ = take(ZONE_IN_BRACKETS); // the offset before it is exact
    Optional<LocalDate> numeric =
        take(YEAR_FIRST)
            .map(it -> date(it, 1, 2, 3))
            .or(() -> take(DAY_FIRST).map(it -> date(it, 3, 2, 1)));
    Optional<LocalTime> time = take(TIME).map(TimeText::time);
    boolean hasWeekday = take(WEEKDAY).isPresent();
    rest = FILLER.matcher(rest).replaceAll(" ").strip().replaceAll(" +", " ");
    Optional<LocalDate> date = numeric.or(() -> namedDate(now.toLocalDate()));
    Optional<Integer> daysAgo = take(DAY_WORD).map(word -> word.group().equals("today") ? 0 : 1);
    if ((hasWeekday && date.isEmpty())
        || (date.isPresent() && daysAgo.isPresent())
        || (date.isEmpty() && daysAgo.isEmpty() && time.isEmpty())) {
      throw unreadable();
    }
    if (time.isEmpty() && rest.strip().startsWith("-")) {
      throw unreadable(); // in 5.1.2027-14:03, the end is no offset
    }
    Function<ZoneId, List<ZonedDateTime>> inZone =
        zone -> {
          LocalDate today = now.withZoneSameInstant(zone).toLocalDate();
          LocalDateTime local =
              date.orElse(today.minusDays(daysAgo.orElse(0)))
                  .atTime(time.orElse(LocalTime.MIDNIGHT));
          if (date.isEmpty()
              && daysAgo.isEmpty()
              && local.atZone(zone).isAfter(now.plusHours(12))) {
            local = local.minusDays(1); // a nearer future is more likely a wrong zone
          }
          return List.of(local.atZone(zone), local.atZone(zone).withLaterOffsetAtOverlap());
        };
    return only(readings(rest.strip(), now.getZone(), inZone));
  }

  private static ZonedDateTime only(List<ZonedDateTime> readings) {
    Map<ZoneOffset, ZoneId> examples = new TreeMap<>();
    readings.forEach(time -> examples.putIfAbsent(time.getOffset(), time.getZone()));
    if (examples.size() > 1) {
      throw new DateTimeException(
          "that time is ambiguous: give its offset, which may be "
              + examples.entrySet().stream()
                  .map(it -> "%s (%s)".formatted(it.getKey(), it.getValue()))
                  .collect(Collectors.joining(" or ")));
    }
    return readings.getFirst();
  }

  private Optional<MatchResult> take(Pattern part) {
    Matcher matcher = part.matcher(rest);
    if (!matcher.find()) {
      return Optional.empty();
    }
    rest = rest.substring(0, matcher.start()) + " " + rest.substring(matcher.end());
    return Optional.of(matcher.toMatchResult());
  }

  private static LocalDate date(MatchResult match, int year, int month, int day) {
    return LocalDate.of(number(match, year), number(match, month), number(match, day));
  }

  private Optional<LocalDate> namedDate(LocalDate today) {
    return take(DAY_AND_MONTH)
        .map(it -> inYear(it.group(2), number(it, 1), today))
        .or(() -> take(MONTH_AND_DAY).map(it -> inYear(it.group(1), number(it, 2), today)));
  }

  private LocalDate inYear(String name, int day, LocalDate today) {
    Month month =
        Stream.of(Month.values())
            .filter(it -> it.name().startsWith(name.toUpperCase(Locale.ROOT)))
            .findFirst()
            .orElseThrow();
    int lastSuchYear = today.getYear() - (month.compareTo(today.getMonth()) > 0 ? 1 : 0);
    return LocalDate.of(take(YEAR).map(it -> number(it, 1)).orElse(lastSuchYear), month, day);
  }

  private static LocalTime time(MatchResult match) {
    int hour = number(match, 1);
    if (match.group(5) != null && (hour < 1 || hour > 12)) {
      throw unreadable();
    } else if (match.group(5) != null) {
      hour = hour % 12 + (match.group(5).equals("p") ? 12 : 0);
    }
    String nanos = ((match.group(4) == null ? "" : match.group(4)) + "000000000").substring(0, 9);
    return LocalTime.of(hour, number(match, 2), number(match, 3), Integer.parseInt(nanos));
  }

  private static int number(MatchResult match, int group) {
    return match.group(group) == null ? 0 : Integer.parseInt(match.group(group));
  }

  /** Returns each time that the text may mean, with that description of its zone. */
  private static List<ZonedDateTime> readings(
      String text, ZoneId own, Function<ZoneId, List<ZonedDateTime>> inZone) {
    String name =
        text.replaceFirst("^\\((.+)\\)$", "$1")
            .replaceFirst("^([+-]\\d{4}) ([a-z]+|[+-]\\d+)$", "$1"); // as Go prints it
    if (name.isEmpty()) {
      return inZone.apply(own);
    } else if (OFFSET.matcher(name).matches()) {
      return inZone.apply(offset(name));
    }
    List<ZonedDateTime> abbreviated =
        name.matches("[a-z]{2,5}") ? ZoneAbbreviations.readings(name, own, inZone) : List.of();
    if (!abbreviated.isEmpty()) {
      return abbreviated;
    }
    return ZoneId.getAvailableZoneIds().stream()
        .filter(name::equalsIgnoreCase)
        .findFirst()
        .map(ZoneId::of)
        .map(inZone)
        .orElseThrow(() ->
            new DateTimeException(
                "'%s' is neither a date such as 2027-01-05, nor a zone such as UTC, +01:00 or Europe/Berlin"
                    .formatted(name)));
  }

  /** Accepts only the offsets that zones have, since {@code 14:03-14:10} is a range. */
  private static ZoneOffset offset(String name) {
    ZoneOffset offset = (ZoneOffset) ZoneId.of(name.toUpperCase(Locale.ROOT)).normalized();
    int minutes = offset.getTotalSeconds() / 60;
    if (minutes % 15 != 0 || minutes < -12 * 60 || minutes > 14 * 60) {
      throw new DateTimeException("no zone has the offset " + offset);
    }
    return offset;
  }

  private static DateTimeException unreadable() {
    return new DateTimeException("it is no time; write it like " + EXAMPLES);
  }
}
