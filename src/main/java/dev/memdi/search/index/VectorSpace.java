package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.search.VectorOptions;
import dev.memdi.search.VectorOptions.Metric;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.lucene.util.IOUtils;
import org.apache.lucene.util.VectorUtil;
import org.jspecify.annotations.Nullable;

/** Stores the vectors of a field, and computes their distances by Redis' formulas. */
final class VectorSpace implements Closeable {
  private static final int FLOATS_PER_CACHE_LINE = 16;

  /** Shorter vectors are read about as fast as their codes. */
  private static final int MIN_QUANTIZED_DIMENSIONS = 128;

  private static final int CENTER_SAMPLES = 1000;

  private final VectorOptions options;
  private final boolean isFloat;
  private final ValueLayout layout;
  private final @Nullable Path path;
  private @Nullable VectorFile file;
  private int prefetched; // keeps the compiler from removing the reads

  // The two operands, if they come from the file.
  private final @Nullable Object[] buffers = new Object[2];
  private final @Nullable StoredVector[] buffered = new StoredVector[2];

  VectorSpace(VectorOptions options, @Nullable Path path) {
    this.options = options;
    this.path = path;
    isFloat = options.type() != VectorOptions.ElementType.FLOAT64;
    ValueLayout element =
        isFloat ? ValueLayout.JAVA_FLOAT_UNALIGNED : ValueLayout.JAVA_DOUBLE_UNALIGNED;
    layout = element.withOrder(ByteOrder.LITTLE_ENDIAN);
  }

  StoredVector decode(Bytes blob) {
    Object elements = newArray();
    MemorySegment.copy(
        MemorySegment.ofArray(blob.array()), layout, 0, elements, 0, options.dimensions());
    return new StoredVector(elements, sum(elements, elements, false));
  }

  StoredVector store(Bytes blob) throws IOException {
    StoredVector vector = decode(blob);
    if (path != null) {
      if (file == null) {
        file = new VectorFile(path);
      }
      vector.offset = file.write(blob);
      vector.elements = null;
    }
    return vector;
  }

  void free(StoredVector vector) {
    if (file != null) {
      file.free(vector.offset);
    }
  }

  /** The reported distance, which is the same on every machine, and never NaN. */
  double distance(StoredVector a, StoredVector b) {
    double distance =
        finish(sum(elements(a, 0), elements(b, 1), options.metric() == Metric.L2), a, b);
    return Double.isNaN(distance) ? Double.POSITIVE_INFINITY : rounded(distance);
  }

  double rounded(double distance) {
    return isFloat ? (float) distance : distance;
  }

  /**
   * Loads vectors into the processor's cache. Reading them side by side overlaps the waits for
   * memory, which saves almost a third of a distance's time in a large graph.
   */
  void prefetch(int count, IntFunction<StoredVector> vectors) {
    if (!isFloat || path != null) {
      return;
    }
    float[][] all = new float[count][];
    for (int i = 0; i < count; i++) {
      all[i] = (float[]) elements(vectors.apply(i), 1);
    }
    int sum = prefetched;
    for (int at = 0; at < options.dimensions(); at += FLOATS_PER_CACHE_LINE) {
      for (float[] elements : all) {
        sum += Float.floatToRawIntBits(elements[at]);
      }
    }
    prefetched = sum;
  }

  /** Whether graphs keep codes. With a file, these would take more heap than all the rest. */
  boolean quantizes() {
    return isFloat && path == null && options.dimensions() >= MIN_QUANTIZED_DIMENSIONS;
  }

  /** Quantizes around the mean of some of these vectors. Null unless it {@link #quantizes}. */
  @Nullable Function<StoredVector, QuantizedVector> quantizer(Collection<StoredVector> vectors) {
    if (!quantizes()) {
      return null;
    }
    double[] center = new double[options.dimensions()];
    List<StoredVector> samples = vectors.stream().limit(CENTER_SAMPLES).toList();
    for (StoredVector sample : samples) {
      float[] elements = (float[]) elements(sample, 0);
      for (int i = 0; i < center.length; i++) {
        center[i] += (double) elements[i] / samples.size();
      }
    }
    return vector -> QuantizedVector.of((float[]) elements(vector, 0), vector.norm, center);
  }

  /** A distance within about a percent, or NaN if the codes can't tell it. */
  double estimate(QuantizedVector a, QuantizedVector b) {
    double product = a.dot(b);
    return switch (options.metric()) {
      case L2 -> a.norm() * a.norm() + b.norm() * b.norm() - 2 * product;
      case IP -> 1 - product;
      case COSINE -> 1 - product / (a.norm() * b.norm());
    };
  }

  /** A faster distance, whose rounding depends on the processor. */
  double estimate(StoredVector a, StoredVector b) {
    if (!suitsFloats(a) || !suitsFloats(b)) {
      return distance(a, b);
    }
    float[] x = (float[]) elements(a, 0);
    float[] y = (float[]) elements(b, 1);
    return finish(
        options.metric() == Metric.L2
            ? VectorUtil.squareDistance(x, y)
            : dotProduct(x, y, a.norm * b.norm),
        a,
        b);
  }

  /**
   * Sums in fixed point: without the incubating Vector API, the JVM vectorizes only sums of
   * integers. The product of the norms bounds the sum, so it can't overflow.
   */
  private static double dotProduct(float[] x, float[] y, double norms) {
    float scale = (float) (0x1p30 / norms);
    int half = x.length >> 1;
    int sum = x.length % 2 == 0 ? 0 : (int) (x[2 * half] * y[2 * half] * scale);
    for (int i = 0; i < half; i++) {
      sum += (int) ((x[i] * y[i] + x[i + half] * y[i + half]) * scale);
    }
    return sum / (double) scale;
  }

  /** Whether the distance surely exceeds the bound, despite the rounding of its estimate. */
  boolean exceeds(StoredVector a, StoredVector b, double bound) {
    double scale =
        switch (options.metric()) {
          case COSINE -> 2;
          case IP -> 1 + a.norm * b.norm;
          case L2 -> bound + Float.MIN_NORMAL;
        };
    double safe = bound + scale * (options.dimensions() + 8) * Math.ulp(1f);
    return suitsFloats(a) && suitsFloats(b) && estimate(a, b) > safe;
  }

  // Outside this range, products of floats may overflow or vanish.
  private boolean suitsFloats(StoredVector vector) {
    return isFloat && vector.norm > 1e-12 && vector.norm < 1e12;
  }

  private double finish(double sum, StoredVector a, StoredVector b) {
    return switch (options.metric()) {
      case L2 -> sum;
      case IP -> 1 - sum;
      case COSINE -> {
        // Without the roots, a vector's distance from itself is exactly 0.
        double norms = a.squaredNorm == b.squaredNorm ? a.squaredNorm : a.norm * b.norm;
        yield norms == 0 ? 1 : Math.clamp(1 - sum / norms, 0.0, 2.0);
      }
    };
  }

  /** The sum of the squared differences, or else of the products. */
  private double sum(Object a, Object b, boolean ofDifferences) {
    double sum = 0;
    for (int i = 0; i < options.dimensions(); i++) {
      double x = isFloat ? ((float[]) a)[i] : ((double[]) a)[i];
      double y = isFloat ? ((float[]) b)[i] : ((double[]) b)[i];
      sum += ofDifferences ? (x - y) * (x - y) : x * y;
    }
    return sum;
  }

  private Object elements(StoredVector vector, int operand) {
    if (vector.elements != null) {
      return vector.elements;
    }
    Object buffer = Objects.requireNonNullElseGet(buffers[operand], this::newArray);
    if (!vector.equals(buffered[operand])) {
      Objects.requireNonNull(file).read(vector.offset, layout, buffer, options.dimensions());
      buffers[operand] = buffer;
      buffered[operand] = vector;
    }
    return buffer;
  }

  private Object newArray() {
    return isFloat ? new float[options.dimensions()] : new double[options.dimensions()];
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(file);
  }
}
