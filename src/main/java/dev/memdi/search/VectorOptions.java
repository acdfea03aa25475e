package dev.memdi.search;

import dev.memdi.api.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The attributes of a vector field. The last four concern only HNSW. */
public record VectorOptions(
    Algorithm algorithm,
    ElementType type,
    int dimensions,
    Metric metric,
    int m,
    int efConstruction,
    int efRuntime,
    double epsilon) {
  public static final int MAX_DIMENSIONS = 32_768;

  public enum Algorithm {
    FLAT,
    HNSW
  }

  public enum ElementType {
    FLOAT32,
    FLOAT64
  }

  public enum Metric {
    COSINE,
    IP,
    L2
  }

  /** The length of a vector's blob, which has its elements in little-endian order. */
  public int blobLength() {
    return dimensions * (type == ElementType.FLOAT32 ? Float.BYTES : Double.BYTES);
  }

  /** The elements of a blob. */
  public double[] doubles(Bytes blob) {
    ByteBuffer buffer = ByteBuffer.wrap(blob.array()).order(ByteOrder.LITTLE_ENDIAN);
    double[] elements = new double[dimensions];
    for (int i = 0; i < dimensions; i++) {
      elements[i] = type == ElementType.FLOAT32 ? buffer.getFloat() : buffer.getDouble();
    }
    return elements;
  }

  /** Returns the blob. Throws unless it has the right length and only finite elements. */
  public Bytes checked(Bytes blob) {
    if (blob.length() != blobLength()) {
      throw new SearchException(
          "vector blob size (%s) does not match index's expected size (%s)."
              .formatted(blob.length(), blobLength()));
    }
    for (double element : doubles(blob)) {
      if (!Double.isFinite(element)) {
        throw new SearchException("vector has an element that is not a finite number");
      }
    }
    return blob;
  }
}
