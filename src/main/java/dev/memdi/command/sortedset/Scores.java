package dev.memdi.command.sortedset;

import dev.memdi.api.Bytes;
import dev.memdi.command.Doubles;

/**
 * The stored form of scores. It sorts like the numbers, and no score is a prefix of another.
 *
 * <p>The code of a positive score is twice its whole part, plus 1 if it has a fraction.
 *
 * <pre>
 *   0x80 + code                         a code below 118
 *   0x80 + 117 + n | code in n bytes    a larger code, with n from 1 to 7
 *   0x80 + 125 | the double's 8 bytes   from 2^53 on, and infinity
 * </pre>
 *
 * <p>A fraction follows its code: the double's bits behind the point in as few bytes as they can
 * need, or all 8 bytes for a score below 1. A negative score has all bits of its magnitude's form
 * inverted. -0 is stored as 0. So 58 takes 1 byte, a Unix time 5, and a time in milliseconds 7.
 */
public final class Scores {
  private static final int ZERO = 0x80;
  private static final int SHORT_CODES = 118;
  private static final int HUGE = 125;
  private static final double MIN_HUGE = 0x1p53;

  private Scores() {}

  /** The score of a value in part 0, as Redis prints it. */
  public static Bytes text(Bytes stored) {
    return Bytes.utf8(Doubles.format(decode(stored)));
  }

  /** The stored form of a score, which must not be NaN. */
  static Bytes encode(double score) {
    double magnitude = Math.abs(score);
    boolean huge = magnitude >= MIN_HUGE;
    long whole = huge ? 0 : (long) magnitude;
    long fraction = bits(magnitude) - bits((double) whole);
    long code = 2 * whole + (fraction == 0 ? 0 : 1);
    int codeBytes = code < SHORT_CODES ? 0 : bytes(Long.SIZE - Long.numberOfLeadingZeros(code));
    int header = huge ? HUGE : codeBytes == 0 ? (int) code : SHORT_CODES - 1 + codeBytes;
    byte[] form = new byte[1 + codeBytes + (fraction == 0 ? 0 : fractionBytes(whole))];
    long sign = score < 0 ? -1 : 0;
    write((ZERO + header) ^ sign, form, 0, 1);
    write(code ^ sign, form, 1, 1 + codeBytes);
    write(fraction ^ sign, form, 1 + codeBytes, form.length);
    return Bytes.wrap(form);
  }

  /** The score at the start of these bytes. */
  public static double decode(Bytes form) {
    return decode(form.array(), 0);
  }

  static double decode(byte[] form, int start) {
    int header = header(form, start);
    long code = code(form, start, header);
    long whole = code / 2;
    long fraction =
        code % 2 == 0 ? 0 : read(form, start, 1 + codeBytes(header), fractionBytes(whole));
    double magnitude = Double.longBitsToDouble(bits((double) whole) + fraction);
    return form[start] < 0 ? magnitude : -magnitude;
  }

  /** The length of the score at that position. */
  static int length(byte[] form, int start) {
    int header = header(form, start);
    long code = code(form, start, header);
    return 1 + codeBytes(header) + (code % 2 == 0 ? 0 : fractionBytes(code / 2));
  }

  /** Bytes above all names that start with this score, and below those of higher scores. */
  static Bytes behind(double score) {
    return score == Double.POSITIVE_INFINITY
        ? Bytes.wrap(new byte[] {-1})
        : encode(Math.nextUp(score));
  }

  private static int header(byte[] form, int start) {
    return (form[start] < 0 ? form[start] & 0xFF : ~form[start] & 0xFF) - ZERO;
  }

  private static long code(byte[] form, int start, int header) {
    if (header == HUGE) {
      return 1; // all 8 bytes follow, as for a score below 1
    }
    return header < SHORT_CODES ? header : read(form, start, 1, codeBytes(header));
  }

  private static int codeBytes(int header) {
    return header < SHORT_CODES || header == HUGE ? 0 : header - SHORT_CODES + 1;
  }

  private static int fractionBytes(long whole) {
    return whole == 0
        ? Long.BYTES
        : bytes(Long.numberOfLeadingZeros(whole) - (Long.SIZE - Double.PRECISION));
  }

  private static int bytes(int bits) {
    return Math.ceilDiv(bits, Byte.SIZE);
  }

  private static long bits(double number) {
    return Double.doubleToLongBits(number);
  }

  private static void write(long number, byte[] form, int from, int to) {
    for (int at = from; at < to; at++) {
      form[at] = (byte) (number >>> (Byte.SIZE * (to - 1 - at)));
    }
  }

  private static long read(byte[] form, int start, int from, int count) {
    int sign = form[start] < 0 ? 0 : -1;
    long number = 0;
    for (int at = from; at < from + count; at++) {
      number = (number << Byte.SIZE) | ((form[start + at] ^ sign) & 0xFF);
    }
    return number;
  }
}
