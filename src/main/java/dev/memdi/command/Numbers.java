package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Step;
import java.math.BigDecimal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Parses numbers as Redis does: a plus sign, leading zeros and spaces are invalid. */
public final class Numbers {
  private static final int MAX_DIGITS = 19;
  private static final int MAX_DECIMAL = 2 * Step.AddDecimal.WHOLE + 16;

  private Numbers() {}

  /** Parses a signed 64-bit integer. */
  public static Optional<Long> integer(Bytes argument) {
    return isInteger(argument) ? Optional.of(parse(argument)) : Optional.empty();
  }

  /** Whether the bytes are a signed 64-bit integer, in the form of {@link Long#toString}. */
  public static boolean isInteger(Bytes text) {
    byte[] bytes = text.array();
    int start = bytes.length > 0 && bytes[0] == '-' ? 1 : 0;
    int digits = bytes.length - start;
    if (digits == 0 || digits > MAX_DIGITS || (bytes[start] == '0' && bytes.length > 1)) {
      return false;
    }
    for (int i = start; i < bytes.length; i++) {
      if (bytes[i] < '0' || bytes[i] > '9') {
        return false;
      }
    }
    return digits < MAX_DIGITS || (parse(text) < 0) == (start == 1); // an overflow flips the sign
  }

  /** Parses bytes for which {@link #isInteger} holds. */
  public static long parse(Bytes text) {
    byte[] bytes = text.array();
    boolean negative = bytes[0] == '-';
    long number = 0;
    for (int i = negative ? 1 : 0; i < bytes.length; i++) {
      number = 10 * number + bytes[i] - '0';
    }
    return negative ? -number : number;
  }

  /** The text of an integer. */
  public static Bytes text(long number) {
    int length = number < 0 ? 2 : 1;
    for (long rest = number / 10; rest != 0; rest /= 10) {
      length++;
    }
    byte[] bytes = new byte[length];
    bytes[0] = '-';
    long rest = number;
    do {
      bytes[--length] = (byte) ('0' + Math.abs(rest % 10));
      rest /= 10;
    } while (rest != 0);
    return Bytes.wrap(bytes);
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
