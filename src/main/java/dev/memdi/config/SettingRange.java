package dev.memdi.config;

import java.time.Duration;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The values that one setting may have, whatever the other settings are.
 *
 * @param rule the problem that is reported for any other value
 */
record SettingRange<T>(Predicate<T> contains, String rule) {
  static final SettingRange<Long> COUNT = atLeast(1L, "1");
  static final SettingRange<Long> SIZE = atLeast(1L, "1 byte");
  static final SettingRange<Long> NOT_NEGATIVE =
      new SettingRange<>(n -> n >= 0, "must not be negative");
  static final SettingRange<Long> PORT =
      new SettingRange<>(
          n -> n >= 0 && n <= 65535, "must be a port from 0 (any free one) to 65535");
  static final SettingRange<Duration> POSITIVE =
      new SettingRange<>(Duration::isPositive, "must be positive");
  static final SettingRange<Duration> ZERO_OR_POSITIVE =
      new SettingRange<>(time -> !time.isNegative(), NOT_NEGATIVE.rule);
  static final SettingRange<Duration> UP_TO_A_DAY =
      new SettingRange<>(
          time -> time.isPositive() && time.compareTo(Duration.ofDays(1)) <= 0,
          "must be positive and at most a day");

  static <T extends Comparable<T>> SettingRange<T> atLeast(T min, String inWords) {
    return new SettingRange<>(value -> value.compareTo(min) >= 0, "must be at least " + inWords);
  }

  static <T extends Comparable<T>> SettingRange<T> from(T min, T max, String inWords) {
    return new SettingRange<>(
        value -> value.compareTo(min) >= 0 && value.compareTo(max) <= 0, "must be from " + inWords);
  }

  static SettingRange<String> matching(Pattern pattern, String rule) {
    return new SettingRange<>(pattern.asMatchPredicate(), rule);
  }
}
