package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Step;
import java.math.BigDecimal;
import java.util.Optional;

/** Parses numbers as Redis does: a plus sign, leading zeros and spaces are invalid. */
public final class Numbers {
  private static final int LONGEST = 20;
  private static final int SAFE_DIGITS = 18; // these never overflow
  private static final int LONGEST_DECIMAL = 2 * Step.AddDecimal.WHOLE + 16;

  private Numbers() {}

  /** Parses a signed 64-bit integer. */
  public static Optional<Long> integer(Bytes word) {
    if (word.isEmpty() || word.length() > LONGEST) {
      return Optional.empty();
    }
    long small = 0;
    int digits = 0;
    while (digits < word.length() && word.at(digits) >= '0' && word.at(digits) <= '9') {
      small = 10 * small + word.at(digits++) - '0';
    }
    if (digits == word.length() && digits <= SAFE_DIGITS && (digits == 1 || word.at(0) != '0')) {
      return Optional.of(small);
    }
    String text = Words.latin1(word);
    try {
      long number = Long.parseLong(text);
      return Long.toString(number).equals(text) ? Optional.of(number) : Optional.empty();
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** Parses a decimal number for exact arithmetic. */
  public static Optional<BigDecimal> decimal(Bytes word) {
    if (word.length() > LONGEST_DECIMAL) {
      return Optional.empty();
    }
    try {
      BigDecimal number = new BigDecimal(Words.latin1(word));
      return Step.AddDecimal.isWithin(number) ? Optional.of(number) : Optional.empty();
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }
}
