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

  /** An index holds the elements of the small types as floats. */
  public enum ElementType {
    FLOAT32(4),
    FLOAT64(8),
    FLOAT16(2),
    BFLOAT16(2),
    INT8(1),
    UINT8(1);

    private final int bytes;

    ElementType(int bytes) {
      this.bytes = bytes;
    }

    private double read(ByteBuffer in) {
      return switch (this) {
        case FLOAT32 -> in.getFloat();
        case FLOAT64 -> in.getDouble();
        case FLOAT16 -> Float.float16ToFloat(in.getShort());
        case BFLOAT16 -> Float.intBitsToFloat(in.getShort() << 16);
        case INT8 -> in.get();
        case UINT8 -> Byte.toUnsignedInt(in.get());
      };
    }

    /** Rounds a fraction to the nearest value of the type. */
    void write(double number, ByteBuffer out) {
      switch (this) {
        case FLOAT32 -> out.putFloat((float) number);
        case FLOAT64 -> out.putDouble(number);
        case FLOAT16 -> out.putShort(Float.floatToFloat16((float) number));
        case BFLOAT16 -> {
          int bits = Float.floatToIntBits((float) number);
          out.putShort((short) ((bits + 0x7fff + ((bits >> 16) & 1)) >> 16)); // ties to even
        }
        case INT8, UINT8 -> {
          byte low = (byte) (int) number;
          if (number != (this == INT8 ? low : Byte.toUnsignedInt(low))) {
            throw new SearchException("vector has an element that is not an integer of " + this);
          }
          out.put(low);
        }
      }
    }
  }

  public enum Metric {
    COSINE,
    IP,
    L2
  }

  /** The length of a vector's blob, which has its elements in little-endian order. */
  public int blobLength() {
    return dimensions * type.bytes;
  }

  /** The length of a vector in an index. */
  public int storedLength() {
    return dimensions * Math.max(Float.BYTES, type.bytes);
  }

  /**
   * Returns the blob in the form that an index holds. Throws unless it has the right length and
   * only finite elements.
   */
  public Bytes checked(Bytes blob) {
    if (blob.length() != blobLength()) {
      throw new SearchException(
          "vector blob size (%s) does not match index's expected size (%s)."
              .formatted(blob.length(), blobLength()));
    }
    ByteBuffer in = ByteBuffer.wrap(blob.array()).order(ByteOrder.LITTLE_ENDIAN);
    ByteBuffer widened =
        type.bytes < Float.BYTES
            ? ByteBuffer.allocate(storedLength()).order(ByteOrder.LITTLE_ENDIAN)
            : null;
    while (in.hasRemaining()) {
      double element = type.read(in);
      if (!Double.isFinite(element)) {
        throw new SearchException("vector has an element that is not a finite number");
      } else if (widened != null) {
        widened.putFloat((float) element);
      }
    }
    return widened == null ? blob : Bytes.wrap(widened.array());
  }
}
