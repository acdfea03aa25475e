package dev.memdi.document;

import dev.memdi.api.Bytes;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** Arithmetic on JSON numbers. Integers are exact while they fit into 64 bits. */
public final class JsonNumbers {
  private static final Bytes MAX_LONG = Bytes.utf8(Long.toString(Long.MAX_VALUE));
  private static final Bytes MIN_LONG = Bytes.utf8(Long.toString(Long.MIN_VALUE));
  private static final int STEPS_PER_DIGIT = 8;

  private JsonNumbers() {}

  /** The text of the sum or the product; null if it is too large for a double. */
  public static @Nullable Bytes combine(JsonValue left, JsonValue right, boolean multiplies) {
    if (left.kind() == JsonKind.INTEGER && right.kind() == JsonKind.INTEGER) {
      long a = left.integer();
      long b = right.integer();
      long result = multiplies ? a * b : a + b;
      if (multiplies
          ? Math.multiplyHigh(a, b) == (result >> 63)
          : ((a ^ result) & (b ^ result)) >= 0) {
        return Bytes.utf8(Long.toString(result));
      }
    }
    double result = multiplies ? left.number() * right.number() : left.number() + right.number();
    return Double.isFinite(result) ? Bytes.utf8(format(result)) : null;
  }

  static int compare(JsonValue left, JsonValue right) {
    return left.kind() == JsonKind.INTEGER && right.kind() == JsonKind.INTEGER
        ? Long.compare(left.integer(), right.integer())
        : (int) Math.signum(left.number() - right.number());
  }

  static double parse(Bytes number, DocumentBudget budget) {
    budget.work((long) STEPS_PER_DIGIT * number.length());
    return Double.parseDouble(number.utf8());
  }

  static boolean isLong(Bytes number) {
    for (byte letter : number.array()) {
      if (letter == '.' || letter > '9') {
        return false;
      }
    }
    Bytes limit = number.at(0) == '-' ? MIN_LONG : MAX_LONG;
    return number.length() == limit.length()
        ? number.compareTo(limit) <= 0
        : number.length() < limit.length();
  }

  /** The shortest digits, as Java specifies them. The text never looks like an integer. */
  private static String format(double number) {
    if (number == 0) {
      return Double.toString(number);
    }
    BigDecimal decimal = BigDecimal.valueOf(number).stripTrailingZeros();
    int exponent = decimal.precision() - decimal.scale() - 1;
    return exponent < -5 || exponent > 15
        ? decimal.scaleByPowerOfTen(-exponent).toPlainString() + "e" + exponent
        : decimal.toPlainString() + (decimal.scale() > 0 ? "" : ".0");
  }
}
