package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Pattern;

/** Parses and prints floating-point numbers as Redis does. */
public final class Doubles {
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");
  private static final Pattern HEXADECIMAL =
      Pattern.compile(
          "[+-]?+0[xX](\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++)([pP][+-]?+\\d++)?+");
  private static final int LONGEST = 5120;

  /** Whole numbers up to this size are printed with all their digits. */
  private static final double WHOLE = 0x1p62;

  private Doubles() {}

  /** The number, which may be infinite; NaN if the word is none, or is out of range. */
  public static double parse(Bytes word) {
    long whole = 0;
    int digits = 0;
    while (digits < Math.min(word.length(), 15)
        && word.at(digits) >= '0'
        && word.at(digits) <= '9') {
      whole = 10 * whole + word.at(digits++) - '0';
    }
    if (digits > 0 && digits == word.length()) {
      return (double) whole;
    }
    return word.length() > LONGEST ? Double.NaN : parse(Words.latin1(word));
  }

  private static double parse(String text) {
    var form = DECIMAL.matcher(text);
    String valid = text;
    if (!form.matches()) {
      form = HEXADECIMAL.matcher(text);
      if (!form.matches()) {
        return switch (text.toLowerCase(Locale.ROOT)) {
          case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
          case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
          default -> Double.NaN;
        };
      }
      valid = form.group(2) == null ? text + "p0" : text;
    }
    double number = Double.parseDouble(valid);
    boolean underflows = number == 0 && form.group(1).chars().anyMatch(c -> c != '0' && c != '.');
    return underflows || Double.isInfinite(number) ? Double.NaN : number;
  }

  public static ReplyValue reply(double number) {
    return new ReplyValue.Real(Bytes.utf8(format(number)));
  }

  /** The shortest text that gives the same number. */
  public static String format(double number) {
    if (!Double.isFinite(number)) {
      return Double.isNaN(number) ? "nan" : number > 0 ? "inf" : "-inf";
    }
    if (number == 0) {
      return 1 / number < 0 ? "-0" : "0";
    }
    if (Math.abs(number) <= WHOLE && number == (double) (long) number) {
      return Long.toString((long) number);
    }
    BigDecimal shortest = BigDecimal.valueOf(number).stripTrailingZeros();
    int digits = shortest.precision();
    int exponent = digits - shortest.scale() - 1;
    boolean plain =
        shortest.scale() <= 0
            ? exponent < digits + 7
            : shortest.scale() < 7 || Math.abs(exponent) < 4;
    return plain
        ? shortest.toPlainString()
        : shortest.movePointLeft(exponent).stripTrailingZeros().toPlainString()
            + (exponent < 0 ? "e" : "e+")
            + exponent;
  }
}
