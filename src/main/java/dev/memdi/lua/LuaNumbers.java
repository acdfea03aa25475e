package dev.memdi.lua;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Numbers as text, as C's {@code printf} writes them and {@code strtod} reads them. */
public final class LuaNumbers {
  private static final int EXACT_DIGITS = 15;
  private static final String SPACE = "[ \\t-\\r]*+";
  private static final Pattern NUMBER =
      Pattern.compile(
          SPACE
              + "[-+]?+(?:(?<hex>0x(?:\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++))"
              + "(?<power>p[-+]?+\\d++)?+|(?:\\d++\\.?+\\d*+|\\.\\d++)(?:e[-+]?+\\d++)?+"
              + "|(?<inf>inf(?:inity)?+)|(?<nan>nan))"
              + SPACE,
          Pattern.CASE_INSENSITIVE);

  private LuaNumbers() {}

  /** C's {@code pow}, which differs from Java's for 1 and -1. */
  public static double power(double base, double exponent) {
    return base == 1 || (base == -1 && Double.isInfinite(exponent)) ? 1 : Math.pow(base, exponent);
  }

  /** As {@code %.14g}. */
  public static String toText(LuaState lua, double number) {
    long whole = (long) number;
    if ((double) whole == number && Math.abs(number) < 1e14 && (whole != 0 || 1 / number > 0)) {
      lua.allocateString(24);
      return Long.toString(whole);
    }
    return format(lua, number, 'g', 14);
  }

  /** As {@code %.Pe}, {@code %.Pf} or {@code %.Pg}, where P is the precision. */
  public static String format(LuaState lua, double number, char conversion, int precision) {
    return format(lua, number, conversion, precision, false);
  }

  /** With {@code alternate}, as with the flag {@code #}: the point and zeros at the end stay. */
  public static String format(
      LuaState lua, double number, char conversion, int precision, boolean alternate) {
    String sign = Double.doubleToRawLongBits(number) < 0 ? "-" : "";
    double size = Math.abs(number);
    lua.allocateString(24L + precision);
    if (!Double.isFinite(size)) {
      return sign + (Double.isNaN(size) ? "nan" : "inf");
    }
    boolean isWhole = size < 1e15 && size == Math.rint(size);
    if (isWhole && conversion == 'g' && !alternate && precision >= EXACT_DIGITS) {
      lua.step(4);
      return sign + (long) size;
    }
    lua.step(60L + precision);
    if (conversion == 'f') {
      BigDecimal fixed = exact(lua, size).setScale(precision, RoundingMode.HALF_EVEN);
      return sign + withPoint(fixed.toPlainString(), alternate);
    }
    int digits = conversion == 'e' ? precision + 1 : Math.max(1, precision);
    BigDecimal rounded = round(lua, size, digits);
    int exponent = size == 0 ? 0 : rounded.precision() - rounded.scale() - 1;
    boolean isPlain = conversion == 'g' && exponent >= -4 && exponent < digits;
    BigDecimal shown = isPlain ? rounded : rounded.scaleByPowerOfTen(-exponent);
    shown =
        conversion == 'g' && !alternate
            ? shown.stripTrailingZeros()
            : shown.setScale(digits - 1 - (isPlain ? exponent : 0), RoundingMode.UNNECESSARY);
    String text = sign + withPoint(shown.toPlainString(), alternate);
    if (isPlain) {
      return text;
    }
    return text
        + (exponent < 0 ? "e-" : "e+")
        + (Math.abs(exponent) < 10 ? "0" : "")
        + Math.abs(exponent);
  }

  private static String withPoint(String digits, boolean always) {
    return always && digits.indexOf('.') < 0 ? digits + "." : digits;
  }

  private static BigDecimal round(LuaState lua, double size, int digits) {
    MathContext context = new MathContext(digits, RoundingMode.HALF_EVEN);
    if (digits < EXACT_DIGITS && size >= Double.MIN_NORMAL) {
      // The shortest form rounds as the exact one does, unless it lies just between two results.
      BigDecimal shortest = BigDecimal.valueOf(size);
      BigDecimal down = shortest.round(new MathContext(digits, RoundingMode.HALF_DOWN));
      if (down.compareTo(shortest.round(new MathContext(digits, RoundingMode.HALF_UP))) == 0) {
        return down;
      }
    }
    return exact(lua, size).round(context);
  }

  private static BigDecimal exact(LuaState lua, double size) {
    int bits = size == 0 ? 0 : Math.abs(Math.getExponent(size));
    lua.step(80 + 4L * bits);
    lua.allocate(bits / 3);
    return new BigDecimal(size);
  }

  /** The number that the whole text is, with spaces around it; else null. */
  public static @Nullable Double parse(LuaState lua, String text) {
    lua.step(2 + text.length() / 2);
    Double plain = text.length() <= EXACT_DIGITS ? parsePlain(text) : null;
    if (plain != null) {
      return plain;
    }
    lua.step(40L + text.length());
    String numeral = LuaValues.beforeZero(text);
    var parts = NUMBER.matcher(numeral);
    if (!parts.matches()) {
      return null;
    }
    boolean isNan = parts.start("nan") >= 0;
    if (isNan || parts.start("inf") >= 0) {
      double size = isNan ? Double.NaN : Double.POSITIVE_INFINITY;
      return Math.copySign(size, numeral.indexOf('-') < 0 ? 1 : -1);
    }
    lua.step(100 + 10L * Math.min(text.length(), 1100)); // the JDK reads no more digits than that
    lua.allocateString(text.length());
    boolean lacksPower = parts.start("hex") >= 0 && parts.start("power") < 0;
    return Double.parseDouble(lacksPower ? numeral.trim() + "p0" : numeral);
  }

  /** Digits and perhaps a point. Both operands of the division are exact, so it rounds right. */
  private static @Nullable Double parsePlain(String text) {
    boolean negative = text.startsWith("-");
    long digits = 0;
    long divisor = 0;
    boolean hasDigit = false;
    for (int i = negative ? 1 : 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= '0' && c <= '9') {
        digits = 10 * digits + (c - '0');
        divisor *= 10;
        hasDigit = true;
      } else if (c == '.' && divisor == 0) {
        divisor = 1;
      } else {
        return null;
      }
    }
    if (!hasDigit) {
      return null;
    }
    double size = divisor == 0 ? (double) digits : (double) digits / (double) divisor;
    return negative ? -size : size;
  }
}
