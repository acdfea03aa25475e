package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.PackedReplies;
import dev.memdi.api.ReplyValue;
import java.math.BigDecimal;
import java.util.regex.Pattern;

/** Parses and prints floating-point numbers as Redis does. */
public final class Doubles {
  private static final Pattern HEXADECIMAL =
      Pattern.compile("[+-]?+0x(\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++)(p[+-]?+\\d++)?+");
  private static final int MAX_LENGTH = 5120;
  private static final int EXACT_DIGITS = 15;

  /** Whole numbers up to this size are printed with all their digits. */
  private static final double WHOLE = 0x1p62;

  private Doubles() {}

  /** The number, which may be infinite; NaN if the argument is none, or is out of range. */
  public static double parse(Bytes argument) {
    double plain = parsePlain(argument.array());
    if (!Double.isNaN(plain) || argument.length() > MAX_LENGTH) {
      return plain;
    }
    String text = Arguments.lower(argument);
    double number = parse(text);
    boolean overflows = Double.isInfinite(number) && !text.contains("inf");
    return overflows || (number == 0 && !isZero(text)) ? Double.NaN : number;
  }

  /**
   * A short number without an exponent; else NaN. Its digits and their power of ten are exact as
   * doubles, so the one division rounds correctly (Clinger).
   */
  private static double parsePlain(byte[] text) {
    boolean isNegative = text.length > 0 && text[0] == '-';
    long whole = 0;
    long power = 0; // until the point
    int digits = 0;
    for (int at = isNegative ? 1 : 0; at < text.length; at++) {
      if (text[at] == '.' && power == 0) {
        power = 1;
      } else if (text[at] < '0' || text[at] > '9' || ++digits > EXACT_DIGITS) {
        return Double.NaN;
      } else {
        whole = 10 * whole + text[at] - '0';
        power *= 10;
      }
    }
    double magnitude = digits == 0 ? Double.NaN : (double) whole / (double) Math.max(power, 1);
    return isNegative ? -magnitude : magnitude;
  }

  private static double parse(String text) {
    boolean isDecimal = true;
    for (int at = 0; at < text.length(); at++) {
      isDecimal &= "0123456789.+-e".indexOf(text.charAt(at)) >= 0;
    }
    if (isDecimal) {
      try {
        return Double.parseDouble(text);
      } catch (NumberFormatException e) {
        return Double.NaN;
      }
    }
    return switch (text) {
      case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
      case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
      default ->
          HEXADECIMAL.matcher(text).matches()
              ? Double.parseDouble(text.contains("p") ? text : text + "p0")
              : Double.NaN;
    };
  }

  /**
   * Parses a bound of a range; NaN if it is no number. An empty argument is 0, spaces may come
   * first, and a number that is out of range is rounded.
   */
  public static double parseLeniently(Bytes argument) {
    double number = argument.isEmpty() ? 0 : parse(argument);
    return Double.isNaN(number) && argument.length() <= MAX_LENGTH
        ? parse(Arguments.lower(argument).replaceFirst("^\\s+", ""))
        : number;
  }

  /** Whether a valid number has only zeros before its exponent. */
  private static boolean isZero(String text) {
    int exponent = text.indexOf(text.contains("x") ? 'p' : 'e');
    return text.chars()
        .limit(exponent < 0 ? text.length() : exponent)
        .allMatch(c -> "+-0.x".indexOf(c) >= 0);
  }

  public static ReplyValue reply(double number) {
    return new ReplyValue.Real(Bytes.utf8(format(number)));
  }

  /** Adds the {@link #reply} for a number. */
  public static boolean addTo(PackedReplies items, double number) {
    return (number != 0 && isWhole(number))
        ? items.addReal((long) number)
        : items.add(reply(number));
  }

  private static boolean isWhole(double number) {
    return Math.abs(number) <= WHOLE && number == (double) (long) number;
  }

  /** A short text that gives the same number. */
  public static String format(double number) {
    if (!Double.isFinite(number)) {
      return Double.isNaN(number) ? "nan" : number > 0 ? "inf" : "-inf";
    }
    if (number == 0) {
      return 1 / number < 0 ? "-0" : "0";
    }
    if (isWhole(number)) {
      return Long.toString((long) number);
    }
    Grisu decimal = Grisu.of(Math.abs(number));
    String sign = number < 0 ? "-" : "";
    String digits = Long.toString(decimal.digits());
    int exponent = digits.length() + decimal.exponent() - 1;
    if (Math.abs(exponent) < 4 || (decimal.exponent() > -7 && decimal.exponent() < 8)) {
      return sign + BigDecimal.valueOf(decimal.digits(), -decimal.exponent()).toPlainString();
    }
    String fraction = digits.length() == 1 ? "" : "." + digits.substring(1);
    return sign + digits.charAt(0) + fraction + (exponent < 0 ? "e" : "e+") + exponent;
  }
}
