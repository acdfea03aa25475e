package dev.memdi.store;

import dev.memdi.api.Bytes;
import java.nio.charset.StandardCharsets;

/**
 * Parses signed 64-bit integers in decimal, in exactly the form that {@link Long#toString}
 * produces.
 */
final class Decimal {
  private static final int MAX_LENGTH = 20;

  private Decimal() {}

  /** Whether the bytes are such a number, without a plus sign, leading zeros or minus zero. */
  static boolean isNumber(Bytes bytes) {
    int length = bytes.length();
    if (length == 0 || length > MAX_LENGTH) {
      return false;
    }
    boolean negative = bytes.at(0) == '-';
    int start = negative ? 1 : 0;
    if (start == length || (bytes.at(start) == '0' && (negative || length > 1))) {
      return false;
    }
    for (int i = start; i < length; i++) {
      if (bytes.at(i) < '0' || bytes.at(i) > '9') {
        return false;
      }
    }
    // Only a number of at least 19 digits can be out of range and needs the slow check.
    return length - start < 19 || inRange(new String(bytes.array(), StandardCharsets.US_ASCII));
  }

  /** Parses bytes for which {@link #isNumber} holds. */
  static long parse(Bytes bytes) {
    boolean negative = bytes.at(0) == '-';
    long number = 0;
    for (int i = negative ? 1 : 0; i < bytes.length(); i++) {
      number = number * 10 - (bytes.at(i) - '0'); // negative, as -2^63 has no positive form
    }
    return negative ? number : -number;
  }

  private static boolean inRange(String digits) {
    try {
      return Long.toString(Long.parseLong(digits)).equals(digits);
    } catch (NumberFormatException tooLong) {
      return false;
    }
  }
}
