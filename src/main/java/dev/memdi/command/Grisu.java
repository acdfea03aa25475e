package dev.memdi.command;

import java.math.BigDecimal;
import java.math.BigInteger;

/**
 * The decimal digits of a double, by Grisu2 (Loitsch, "Printing Floating-Point Numbers Quickly and
 * Accurately with Integers", 2010). They always give the same double, but are not always the
 * shortest that do. Redis prints scores with it, so Java's digits would differ now and then.
 *
 * @param exponent the number is {@code digits} times 10 to this power
 */
record Grisu(long digits, int exponent) {
  private static final int MIN_POWER = -348;
  private static final int POWER_STEP = 8;
  private static final int POWERS = 87;
  private static final double LOG10_OF_2 = 0.30102999566398114;
  private static final int FRACTION_BITS = 52;

  /** Powers of ten, rounded to an unsigned 64-bit number times a power of two. */
  private static final long[] SIGNIFICANDS = new long[POWERS];

  private static final int[] EXPONENTS = new int[POWERS];

  static {
    int scale = 1280; // keeps more than 64 bits of the least power
    for (int i = 0; i < POWERS; i++) {
      int power = MIN_POWER + POWER_STEP * i;
      BigInteger scaled = BigDecimal.TWO.pow(scale).scaleByPowerOfTen(power).toBigInteger();
      int excess = scaled.bitLength() - Long.SIZE;
      SIGNIFICANDS[i] = scaled.shiftRight(excess - 1).add(BigInteger.ONE).shiftRight(1).longValue();
      EXPONENTS[i] = excess - scale;
    }
  }

  /** The number must be finite and above 0. */
  static Grisu of(double number) {
    int exponent = Math.max(Math.getExponent(number), Double.MIN_EXPONENT) - FRACTION_BITS;
    long significand = (long) Math.scalb(number, -exponent);
    int shift = Long.numberOfLeadingZeros(significand);
    long exact = significand << shift;
    long halfGap = 1L << (shift - 1);
    long halfGapBelow = significand == 1L << FRACTION_BITS ? halfGap / 2 : halfGap;
    exponent -= shift;
    int index = ((int) (-(exponent + POWERS) * LOG10_OF_2) - MIN_POWER) / POWER_STEP;
    while (exponent + EXPONENTS[index] + Long.SIZE < -60) {
      index++;
    }
    long upper = times(exact + halfGap, index) - 1;
    long lower = times(exact - halfGapBelow, index) + 1;
    int point = -(exponent + EXPONENTS[index] + Long.SIZE);
    return cut(
        upper,
        point,
        upper - lower,
        upper - times(exact, index),
        -(MIN_POWER + POWER_STEP * index));
  }

  private static long times(long number, int index) {
    return Math.unsignedMultiplyHigh(number, SIGNIFICANDS[index])
        + ((number * SIGNIFICANDS[index]) >>> 63);
  }

  /**
   * Takes digits of the upper bound until the rest fits into the interval's width. All numbers are
   * unsigned, with {@code point} bits behind the point. The exact one is {@code excess} lower.
   */
  private static Grisu cut(long upper, int point, long width, long excess, int exponent) {
    long whole = upper >>> point;
    long one = 1L << point;
    long rest = upper & (one - 1);
    int place = 9;
    for (long unit = 1_000_000_000; unit > 0; unit /= 10, place--) {
      long dropped = ((whole % unit) << point) + rest;
      if (!isBelow(width, dropped)) {
        return new Grisu(
            whole / unit - steps(dropped, unit << point, width, excess), exponent + place);
      }
    }
    long digits = whole;
    for (long scale = 10; ; scale *= 10, place--) {
      digits = 10 * digits + ((10 * rest) >>> point);
      rest = (10 * rest) & (one - 1);
      if (isBelow(rest, width * scale)) {
        return new Grisu(
            digits - steps(rest, one, width * scale, excess * scale), exponent + place);
      }
    }
  }

  /** How far the last digit goes down to come closest to the exact number, within the interval. */
  private static int steps(long rest, long unit, long width, long excess) {
    int steps = 0;
    for (long at = rest;
        isBelow(at, excess)
            && !isBelow(width - at, unit)
            && (isBelow(at + unit, excess) || isBelow(at + unit - excess, excess - at));
        at += unit) {
      steps++;
    }
    return steps;
  }

  private static boolean isBelow(long first, long second) {
    return Long.compareUnsigned(first, second) < 0;
  }
}
