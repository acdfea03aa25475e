package dev.memdi.config;

import com.typesafe.config.Config;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the durations that people write: {@code 250ms}, {@code 1.5h}, {@code 30 min}, {@code
 * 23h44m43s}. It knows all units of HOCON, and those that the commands and the console print.
 */
public final class Durations {
  /** The console separates thousands with commas. */
  private static final Pattern PART =
      Pattern.compile("((?:[1-9]\\d{0,2}(?:,\\d{3}){1,4}|\\d{1,18})(?:\\.\\d{1,9})?) ?([a-z]+) ?");

  private Durations() {}

  /**
   * Empty if {@code text} is no duration, or longer than 292 years. Each number needs a unit, and
   * larger units come first: {@code 1m1h} is more likely a mistake than 61 minutes.
   */
  public static Optional<Duration> parse(String text) {
    return parse(text, ChronoUnit.DAYS);
  }

  /**
   * Like {@link #parse(String)}, with units up to {@code largest}, such as weeks. Months and years
   * count at their longest, as 31 and 366 days.
   */
  public static Optional<Duration> parse(String text, ChronoUnit largest) {
    Matcher part = PART.matcher(text);
    BigDecimal nanos = BigDecimal.ZERO;
    ChronoUnit previous = ChronoUnit.FOREVER;
    do {
      Optional<ChronoUnit> unit = part.lookingAt() ? unit(part.group(2)) : Optional.empty();
      if (unit.isEmpty()
          || unit.get().compareTo(previous) >= 0
          || unit.get().compareTo(largest) > 0) {
        return Optional.empty();
      }
      previous = unit.get();
      BigDecimal count = new BigDecimal(part.group(1).replace(",", ""));
      nanos = nanos.add(count.multiply(BigDecimal.valueOf(length(previous).toNanos())));
      part.region(part.end(), text.length());
    } while (part.regionStart() < text.length());
    return nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(nanos.longValue()));
  }

  /**
   * Reads a setting. It may also have the forms of HOCON, such as a plain number of milliseconds.
   *
   * @throws com.typesafe.config.ConfigException if it is no duration
   */
  public static Duration read(Config config, String path) {
    return parse(config.getString(path)).orElseGet(() -> config.getDuration(path));
  }

  private static Duration length(ChronoUnit unit) {
    return switch (unit) {
      case MONTHS -> Duration.ofDays(31);
      case YEARS -> Duration.ofDays(366);
      default -> unit.getDuration();
    };
  }

  /** As in {@code 90 minutes}: in the largest unit up to days that divides it. */
  public static String inWords(Duration duration) {
    ChronoUnit unit =
        Stream.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS)
            .filter(it -> duration.truncatedTo(it).equals(duration))
            .findFirst()
            .orElse(ChronoUnit.MILLIS);
    long count = duration.dividedBy(unit.getDuration());
    String word = unit == ChronoUnit.MILLIS ? "milliseconds" : unit.name().toLowerCase(Locale.ROOT);
    return count + " " + (count == 1 ? word.substring(0, word.length() - 1) : word);
  }

  private static Optional<ChronoUnit> unit(String word) {
    return Optional.ofNullable(
        switch (word) {
          case "ns", "nano", "nanos", "nanosecond", "nanoseconds" -> ChronoUnit.NANOS;
          case "us", "micro", "micros", "microsecond", "microseconds" -> ChronoUnit.MICROS;
          case "ms", "milli", "millis", "millisecond", "milliseconds" -> ChronoUnit.MILLIS;
          case "s", "sec", "secs", "second", "seconds" -> ChronoUnit.SECONDS;
          case "m", "min", "mins", "minute", "minutes" -> ChronoUnit.MINUTES;
          case "h", "hr", "hrs", "hour", "hours" -> ChronoUnit.HOURS;
          case "d", "day", "days" -> ChronoUnit.DAYS;
          case "w", "week", "weeks" -> ChronoUnit.WEEKS;
          case "mo", "month", "months" -> ChronoUnit.MONTHS;
          case "y", "year", "years" -> ChronoUnit.YEARS;
          default -> null;
        });
  }
}
