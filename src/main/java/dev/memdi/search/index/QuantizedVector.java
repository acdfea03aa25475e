package dev.memdi.search.index;

/**
 * A vector with seven bits for each element. A walk through a large graph mostly waits for memory,
 * and these codes are a quarter of the floats. They describe the vector's difference from a center,
 * since embeddings often share a large part, which would use up the bits.
 *
 * @param codes eight elements in each word
 * @param step the difference between two adjacent codes
 * @param mean of the differences from the center
 * @param spread the norm of the differences, without their mean
 * @param withCenter this vector's share of each product with another, due to the center
 * @param norm of the whole vector
 */
@SuppressWarnings("ArrayRecordComponent") // nothing compares or changes it
record QuantizedVector(
    long[] codes,
    int dimensions,
    double step,
    double meanCode,
    double mean,
    double spread,
    double withCenter,
    double norm) {
  private static final int MAX_CODE = 127;
  private static final long EVEN_BYTES = 0x00ff_00ff_00ff_00ffL;

  /** The standard deviation of a rounding error, in steps. */
  private static final double ROUNDING = Math.sqrt(1.0 / 12);

  /** The share of an angular distance that the standard error of a product may be. */
  private static final double TOLERANCE = 0.01;

  static long bytes(int dimensions) {
    return 100L + dimensions;
  }

  static QuantizedVector of(float[] elements, double norm, double[] center) {
    double min = Double.POSITIVE_INFINITY;
    double max = Double.NEGATIVE_INFINITY;
    double sum = 0;
    double withCenter = 0;
    for (int i = 0; i < elements.length; i++) {
      double difference = elements[i] - center[i];
      min = difference < min ? difference : min;
      max = difference > max ? difference : max;
      sum += difference;
      withCenter += center[i] * (difference + center[i] / 2);
    }
    double mean = sum / elements.length;
    double step = (max - min) / MAX_CODE;
    double scale = step > Double.MIN_NORMAL ? 1 / step : 0;
    long[] codes = new long[Math.ceilDiv(elements.length, Long.BYTES)];
    long codeSum = 0;
    double squares = 0;
    for (int i = 0; i < elements.length; i++) {
      double difference = elements[i] - center[i];
      long code = (long) ((difference - min) * scale + 0.5);
      codes[i / Long.BYTES] |= code << (i % Long.BYTES * Byte.SIZE);
      codeSum += code;
      squares += (difference - mean) * (difference - mean);
    }
    double meanCode = (double) codeSum / elements.length;
    return new QuantizedVector(
        codes, elements.length, step, meanCode, mean, Math.sqrt(squares), withCenter, norm);
  }

  /** The dot product, or NaN if the codes are too coarse for the angle between the vectors. */
  double dot(QuantizedVector other) {
    double ofCodes = dot(codes, other.codes) - dimensions * meanCode * other.meanCode;
    double product =
        withCenter
            + other.withCenter
            + dimensions * mean * other.mean
            + step * other.step * ofCodes;
    double error = ROUNDING * (step * other.spread + other.step * spread);
    error += dimensions * Math.ulp(Math.abs(withCenter) + Math.abs(other.withCenter)); // of the sum
    return error < TOLERANCE * (norm * other.norm - product) ? product : Double.NaN;
  }

  /**
   * The JVM does not vectorize products of bytes. But if two words have four codes in opposite
   * orders, the top 16 bits of their product are the sum of the four products.
   */
  private static long dot(long[] x, long[] y) {
    long sum = 0;
    for (int i = 0; i < x.length; i++) {
      long reversed = Long.reverseBytes(y[i]);
      long ofEven = (x[i] & EVEN_BYTES) * ((reversed >>> 8) & EVEN_BYTES);
      long ofOdd = ((x[i] >>> 8) & EVEN_BYTES) * (reversed & EVEN_BYTES);
      sum += (ofEven >>> 48) + (ofOdd >>> 48);
    }
    return sum;
  }
}
