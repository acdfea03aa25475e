package dev.memdi.edge.http.route;

import dev.memdi.config.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** Reads the durations in requests. */
final class DurationText {
  /** A century, so that deadlines in milliseconds can't overflow. */
  private static final Duration LONGEST = Duration.ofDays(36_500);

  private DurationText() {}

  /**
   * Returns whole milliseconds. Rejects the request unless {@code text} is a duration from 1 ms to
   * 36500 days.
   *
   * @param name the parameter, for the message
   */
  static Duration require(String name, String text) {
    return Durations.parse(text)
        .map(duration -> duration.truncatedTo(ChronoUnit.MILLIS))
        .filter(duration -> duration.isPositive() && duration.compareTo(LONGEST) <= 0)
        .orElseThrow(() ->
            Rejection.invalid(
                "%s: '%s' is not a duration of at least 1ms with a unit, such as 250ms, 30s or 1h30m"
                    .formatted(name, text)));
  }
}
