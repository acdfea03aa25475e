package dev.memdi.command.geo;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.Doubles;
import java.math.BigDecimal;
import java.math.RoundingMode;

/**
 * A point on Earth, in degrees. Its score has the bits of a column and a row in turn, 26 of each,
 * as in Redis. The eastern and the northern edge have a column and a row of their own, 2^26.
 */
record Place(double longitude, double latitude) {
  static final double MAX_LONGITUDE = 180;
  static final double MAX_LATITUDE = 85.05112878;
  static final double EARTH_RADIUS_METERS = 6372797.560856;
  static final int BITS = 26;

  private static final double STEPS = 1 << BITS;
  private static final double RADIANS_PER_DEGREE = Math.PI / 180;
  private static final long ROW_BITS = 0x5555555555555555L;
  private static final String ALPHABET = "0123456789bcdefghjkmnpqrstuvwxyz";

  /** Parses a longitude and the latitude behind it. */
  static Place parse(Arguments in, int at) {
    double longitude = in.real(at);
    double latitude = in.real(at + 1);
    if (Math.abs(longitude) > MAX_LONGITUDE || Math.abs(latitude) > MAX_LATITUDE) {
      throw new CommandException(
          "ERR invalid longitude,latitude pair " + inError(longitude) + "," + inError(latitude));
    }
    return new Place(longitude, latitude);
  }

  /** The centre of a score's cell. */
  static Place of(double score) {
    return new Place(
        centre(Long.compress((long) score, ~ROW_BITS), MAX_LONGITUDE),
        centre(Long.compress((long) score, ROW_BITS), MAX_LATITUDE));
  }

  /** The column or the row of a coordinate from {@code -max} to {@code max}. */
  static long index(double degrees, double max) {
    return (long) ((Math.clamp(degrees, -max, max) + max) / (2 * max) * STEPS);
  }

  static long cell(long column, long row) {
    return Long.expand(column, ~ROW_BITS) | Long.expand(row, ROW_BITS);
  }

  static double radians(double degrees) {
    return degrees * RADIANS_PER_DEGREE;
  }

  long score() {
    return cell(index(longitude, MAX_LONGITUDE), index(latitude, MAX_LATITUDE));
  }

  /** The standard geohash, whose latitudes reach the poles. Redis fills its last letter with 0. */
  String geohash() {
    long bits = cell(index(longitude, MAX_LONGITUDE), index(latitude, 90));
    StringBuilder text = new StringBuilder();
    for (int shift = 2 * BITS - 5; shift >= 0; shift -= 5) {
      text.append(ALPHABET.charAt((int) (bits >>> shift) & 31));
    }
    return text.append('0').toString();
  }

  /** The distance on a sphere, by the haversine formula. */
  double metersTo(Place other) {
    double across = StrictMath.sin((radians(other.longitude) - radians(longitude)) / 2);
    if (across == 0) {
      return metersToLatitudeOf(other);
    }
    double along = StrictMath.sin((radians(other.latitude) - radians(latitude)) / 2);
    double cosines = StrictMath.cos(radians(latitude)) * StrictMath.cos(radians(other.latitude));
    double haversine = Math.min(1, along * along + cosines * across * across);
    return 2 * EARTH_RADIUS_METERS * StrictMath.asin(StrictMath.sqrt(haversine));
  }

  double metersToLatitudeOf(Place other) {
    return EARTH_RADIUS_METERS * Math.abs(radians(other.latitude) - radians(latitude));
  }

  ReplyValue reply() {
    return ReplyValue.array(coordinate(longitude), coordinate(latitude));
  }

  private static ReplyValue coordinate(double degrees) {
    return new ReplyValue.Real(
        Bytes.utf8(rounded(degrees, 17).stripTrailingZeros().toPlainString()));
  }

  private static String inError(double degrees) {
    return Double.isInfinite(degrees)
        ? Doubles.format(degrees)
        : (Math.copySign(1, degrees) < 0 ? "-" : "")
            + rounded(Math.abs(degrees), 6).toPlainString();
  }

  private static BigDecimal rounded(double number, int decimals) {
    return new BigDecimal(number).setScale(decimals, RoundingMode.HALF_EVEN);
  }

  private static double centre(long index, double max) {
    double low = -max + (double) index / STEPS * (2 * max);
    double high = -max + (double) (index + 1) / STEPS * (2 * max);
    return Math.clamp((low + high) / 2, -max, max);
  }
}
