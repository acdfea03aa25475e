package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import dev.memdi.search.SearchException;
import java.text.ParsePosition;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.WeekFields;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the formats of C's {@code strftime}. Times are in UTC, and names in English. */
final class TimeFormats {
  static final String DEFAULT = "%FT%TZ";

  /** A translated format takes many times its length. */
  private static final int MAX_LENGTH = 256;

  private static final Pattern SPACES = Pattern.compile("\\s+");
  private static final Pattern UP_TO_ZONE = Pattern.compile("(?:[^%]|%[^Z])*+(?=%Z)");
  private static final Pattern ZONE_NAME = Pattern.compile("^ ?[A-Za-z]+");
  private static final String ANY_SPACE = "[ ]";

  private TimeFormats() {}

  static Bytes format(LocalDateTime time, String format) {
    return Bytes.utf8(of(format, false).format(time.atZone(ZoneOffset.UTC)));
  }

  /** Unix seconds. What the text lacks is as at the start of 1970. */
  static long parse(String text, String format) {
    TemporalAccessor parsed =
        of(format, true)
            .parse(withoutZoneName(SPACES.matcher(text).replaceAll(" ").strip(), format));
    if (parsed.isSupported(ChronoField.INSTANT_SECONDS)) {
      return parsed.getLong(ChronoField.INSTANT_SECONDS);
    }
    LocalDateTime time = LocalDate.EPOCH.atStartOfDay();
    for (ChronoField field :
        List.of(
            ChronoField.YEAR,
            ChronoField.MONTH_OF_YEAR,
            ChronoField.DAY_OF_MONTH,
            ChronoField.HOUR_OF_AMPM,
            ChronoField.HOUR_OF_DAY,
            ChronoField.MINUTE_OF_HOUR,
            ChronoField.SECOND_OF_MINUTE)) {
      time = parsed.isSupported(field) ? time.with(field, parsed.getLong(field)) : time;
    }
    boolean hasOffset = parsed.isSupported(ChronoField.OFFSET_SECONDS);
    return time.toEpochSecond(hasOffset ? ZoneOffset.from(parsed) : ZoneOffset.UTC);
  }

  /** Like glibc, {@code %Z} skips a name: many abbreviations belong to several zones. */
  private static String withoutZoneName(String text, String format) {
    Matcher before = UP_TO_ZONE.matcher(format);
    var end = new ParsePosition(0);
    if (!before.lookingAt() || of(before.group(), true).parseUnresolved(text, end) == null) {
      return text;
    }
    return text.substring(0, end.getIndex())
        + ZONE_NAME.matcher(text.substring(end.getIndex())).replaceFirst("");
  }

  private static DateTimeFormatter of(String format, boolean parses) {
    if (format.length() > MAX_LENGTH) {
      throw new SearchException("A format of times is limited to " + MAX_LENGTH + " characters");
    }
    var builder = new DateTimeFormatterBuilder().parseCaseInsensitive().parseLenient();
    int at = 0;
    while (at < format.length()) {
      char letter = format.charAt(at++);
      if (parses && Character.isWhitespace(letter)) {
        builder.appendPattern(ANY_SPACE);
      } else if (letter != '%' || at == format.length()) {
        builder.appendLiteral(letter);
      } else {
        append(format.charAt(at++), parses, builder);
      }
    }
    return builder.toFormatter(Locale.US);
  }

  private static void append(char directive, boolean parses, DateTimeFormatterBuilder to) {
    switch (directive) {
      case '%' -> to.appendLiteral('%');
      case 'n' -> to.appendPattern(parses ? ANY_SPACE : "\n");
      case 't' -> to.appendPattern(parses ? ANY_SPACE : "\t");
      case 'Z', 'z' -> {
        if (!parses) {
          to.appendOffset("+HHMM", directive == 'Z' ? "GMT" : "+0000");
        } else if (directive == 'Z') {
          append('z', true, to.optionalStart());
          to.optionalEnd();
        } else { // in a lenient parser, minutes may follow with or without a colon
          to.appendPattern(ANY_SPACE).appendOffset("+HH", "Z");
        }
      }
      case 's' -> to.appendValue(ChronoField.INSTANT_SECONDS);
      case 'y' -> to.appendValueReduced(ChronoField.YEAR, 2, 2, 1969);
      case 'D', 'x' -> append('y', parses, to.appendPattern("MM/dd/"));
      case 'u' -> to.appendValue(ChronoField.DAY_OF_WEEK);
      case 'w' ->
          to.appendText(
              ChronoField.DAY_OF_WEEK,
              Map.of(1L, "1", 2L, "2", 3L, "3", 4L, "4", 5L, "5", 6L, "6", 7L, "0"));
      case 'G' -> to.appendValue(IsoFields.WEEK_BASED_YEAR, 4);
      case 'V' -> to.appendValue(IsoFields.WEEK_OF_WEEK_BASED_YEAR, 2);
      case 'U' -> to.appendValue(WeekFields.of(DayOfWeek.SUNDAY, 7).weekOfYear(), 2);
      case 'W' -> to.appendValue(WeekFields.of(DayOfWeek.MONDAY, 7).weekOfYear(), 2);
      default -> {
        if (parses) {
          to.appendPattern(pattern(directive).replace("pp", ANY_SPACE));
        } else { // the builder would throw if a number followed a padded one
          to.append(DateTimeFormatter.ofPattern(pattern(directive), Locale.US));
        }
      }
    }
  }

  private static String pattern(char directive) {
    return switch (directive) {
      case 'Y' -> "uuuu";
      case 'm' -> "MM";
      case 'd' -> "dd";
      case 'e' -> "ppd";
      case 'j' -> "DDD";
      case 'H' -> "HH";
      case 'k' -> "ppH";
      case 'I' -> "hh";
      case 'l' -> "pph";
      case 'M' -> "mm";
      case 'S' -> "ss";
      case 'p' -> "a";
      case 'a' -> "EEE";
      case 'A' -> "EEEE";
      case 'b', 'h' -> "MMM";
      case 'B' -> "MMMM";
      case 'F' -> "uuuu-MM-dd";
      case 'T', 'X' -> "HH:mm:ss";
      case 'R' -> "HH:mm";
      case 'r' -> "hh:mm:ss a";
      case 'c' -> "EEE MMM ppd HH:mm:ss uuuu";
      default -> throw SearchException.unsupported("%" + directive + " in a format of times");
    };
  }
}
