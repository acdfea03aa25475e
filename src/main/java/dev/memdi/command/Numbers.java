package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Step;
import java.math.BigDecimal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Parses numbers as Redis does: a plus sign, leading zeros and spaces are invalid. */
public final class Numbers {
  private static final int MAX_LENGTH = 20;
  private static final int SAFE_DIGITS = 18; // these never overflow
  private static final int MAX_DECIMAL = 2 * Step.AddDecimal.WHOLE + 16;

  private Numbers() {}

  /** Parses a signed 64-bit integer. */
  public static Optional<Long> integer(Bytes argument) {
    if (argument.isEmpty() || argument.length() > MAX_LENGTH) {
      return Optional.empty();
    }
    long small = 0;
    int digits = 0;
    while (digits < argument.length() && argument.at(digits) >= '0' && argument.at(digits) <= '9') {
      small = 10 * small + argument.at(digits++) - '0';
    }
    if (digits == argument.length()
        && digits <= SAFE_DIGITS
        && (digits == 1 || argument.at(0) != '0')) {
      return Optional.of(small);
    }
    String text = Arguments.latin1(argument);
    try {
      long number = Long.parseLong(text);
      return Long.toString(number).equals(text) ? Optional.of(number) : Optional.empty();
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** Parses a decimal number for exact arithmetic; null if it is none, or out of range. */
  public static @Nullable BigDecimal decimal(Bytes argument) {
    if (argument.length() > MAX_DECIMAL) {
      return null;
    }
    try {
      // one byte for each character, so that only ASCII digits count as digits
      BigDecimal number = new BigDecimal(Arguments.latin1(argument));
      return Step.AddDecimal.isWithin(number) ? number : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }
}
