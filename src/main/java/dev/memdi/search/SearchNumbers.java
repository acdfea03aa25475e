package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Pattern;

/** The text of the numbers in documents, queries, arguments and replies. */
public final class SearchNumbers {
  private static final int MAX_LENGTH = 1024;
  private static final MathContext DIGITS = new MathContext(12, RoundingMode.HALF_EVEN);
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?(?:\\d++\\.?\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?");
  private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(?:inity)?");

  private SearchNumbers() {}

  /** A decimal number or infinity, with 0 for -0; NaN for any other text. */
  public static double parse(Bytes number) {
    String text = number.length() > MAX_LENGTH ? "" : number.utf8();
    if (DECIMAL.matcher(text).matches()) {
      return Double.parseDouble(text) + 0.0;
    } else if (INFINITY.matcher(text).matches()) {
      return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    return Double.NaN;
  }

  /** Like C's {@code %.12g}. */
  public static String format(double number) {
    if (!Double.isFinite(number)) {
      return Double.isNaN(number) ? "nan" : number > 0 ? "inf" : "-inf";
    }
    BigDecimal rounded = new BigDecimal(number, DIGITS).stripTrailingZeros();
    int exponent = rounded.precision() - rounded.scale() - 1;
    return exponent >= -4 && exponent < DIGITS.getPrecision()
        ? rounded.toPlainString()
        : String.format(Locale.ROOT, "%se%+03d", rounded.scaleByPowerOfTen(-exponent), exponent);
  }
}
