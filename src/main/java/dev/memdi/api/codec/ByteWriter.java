package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes numbers, text and byte strings into an array that grows. */
public final class ByteWriter {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final int MAX_ARRAY = Integer.MAX_VALUE - 8;
  private static final int MAX_VARINT = 10;

  /** Below half of G1's smallest region, so that a piece is an ordinary object. */
  private static final int PIECE = 256 << 10;

  /** From this length on, a copy of a byte string costs more than a piece of its own. */
  private static final int SHARED = 2 << 10;

  /** A large byte string is often followed by a few fields, which must not double the array. */
  private static final int SLACK = 1024;

  private byte[] buffer;
  private int size;
  private boolean divides;
  private @Nullable List<Bytes> earlier; // they come before the buffer
  private long earlierSize;

  public ByteWriter() {
    this(64);
  }

  public ByteWriter(int capacity) {
    this.buffer = new byte[capacity];
  }

  /**
   * Creates a writer that continues in a new array when one is large, and refers to large byte
   * strings in place of a copy. No number and no byte string lies in two pieces.
   */
  public static ByteWriter inPieces(int capacity) {
    ByteWriter out = new ByteWriter(capacity);
    out.divides = true;
    return out;
  }

  /** Returns what {@code write} puts into a new writer. */
  public static Bytes encode(Consumer<ByteWriter> write) {
    ByteWriter out = new ByteWriter();
    write.accept(out);
    return out.toBytes();
  }

  /** Whether {@link #array} lacks the beginning. */
  boolean isDivided() {
    return earlier != null;
  }

  /** All that was written, without a copy. */
  public List<ByteBuffer> pieces() {
    List<ByteBuffer> all = new ArrayList<>();
    if (earlier != null) {
      earlier.forEach(piece -> all.add(ByteBuffer.wrap(piece.array())));
    }
    all.add(ByteBuffer.wrap(buffer, 0, size));
    return all;
  }

  /** Empties the writer, and returns its pieces. The first is a copy, and none is empty. */
  List<Bytes> takePieces() {
    List<Bytes> all = earlier == null ? List.of(toBytes()) : size == 0 ? earlier : endPiece();
    earlier = null;
    earlierSize = 0;
    size = 0;
    return all;
  }

  /** The size of all {@link #pieces}. */
  long totalSize() {
    return earlierSize + size;
  }

  private List<Bytes> endPiece() {
    earlier = earlier == null ? new ArrayList<>() : earlier;
    earlier.add(Bytes.copyOf(buffer, 0, size));
    earlierSize += size;
    size = 0;
    return earlier;
  }

  public int size() {
    return size;
  }

  /** Discards everything after the first {@code newSize} bytes, and keeps the array for reuse. */
  public void truncate(int newSize) {
    if (newSize < 0 || newSize > size) {
      throw new IllegalArgumentException("can't truncate " + size + " bytes to " + newSize);
    }
    size = newSize;
  }

  /** The internal array, not a copy. Only its first {@link #size} bytes are valid. */
  @SuppressWarnings("EI_EXPOSE_REP")
  public byte[] array() {
    return buffer;
  }

  /** Returns a copy of the written bytes. */
  public Bytes toBytes() {
    if (earlier == null) {
      return Bytes.copyOf(buffer, 0, size);
    }
    ByteBuffer all = ByteBuffer.allocate(Math.toIntExact(totalSize()));
    pieces().forEach(all::put);
    return Bytes.wrap(all.array());
  }

  public void putByte(int value) {
    reserve(1);
    buffer[size++] = (byte) value;
  }

  /** Writes the tag of a case, and returns this writer for its field. */
  public ByteWriter tag(int tag) {
    putByte(tag);
    return this;
  }

  public void putBoolean(boolean value) {
    putByte(value ? 1 : 0);
  }

  /** Writes eight bytes, most significant first. */
  public void putLong(long value) {
    reserve(Long.BYTES);
    LONG.set(buffer, size, value);
    size += Long.BYTES;
  }

  /** Writes four bytes, most significant first. */
  public void putInt(int value) {
    reserve(Integer.BYTES);
    INT.set(buffer, size, value);
    size += Integer.BYTES;
  }

  /** Writes an unsigned LEB128 varint: 0 to 127 take one byte, negative numbers ten. */
  public void putVarint(long value) {
    reserve(MAX_VARINT);
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      buffer[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    buffer[size++] = (byte) rest;
  }

  /** Writes a zigzag varint: numbers near 0, of either sign, take one byte. */
  public void putSigned(long value) {
    putVarint((value << 1) ^ (value >> 63));
  }

  public void putBytes(Bytes bytes) {
    putVarint(bytes.length());
    if (bytes.length() >= SHARED && divides) {
      endPiece().add(bytes);
      earlierSize += bytes.length();
    } else {
      putRaw(bytes.array(), 0, bytes.length());
    }
  }

  public void putKey(Key key) {
    putBytes(key.bytes());
  }

  public void putNodeId(NodeId node) {
    putText(node.name());
    putLong(node.incarnation());
  }

  /** Writes bytes without their length. */
  public void putRaw(byte[] source, int offset, int length) {
    reserve(length);
    System.arraycopy(source, offset, buffer, size, length);
    size += length;
  }

  /** Writes a frame without its length. */
  public void putFrame(FrameWriter frame) {
    int length = Math.toIntExact(frame.sizeInBytes());
    reserve(length);
    frame.writeTo(ByteBuffer.wrap(buffer, size, length));
    size += length;
  }

  public void putText(String text) {
    byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
    putVarint(encoded.length);
    putRaw(encoded, 0, encoded.length);
  }

  /** Writes a duration with a precision of a nanosecond. */
  public void putDuration(Duration duration) {
    putSigned(duration.getSeconds());
    putVarint(duration.getNano());
  }

  /** Writes the number of elements, and then each of them. */
  public <T> void putList(Collection<T> elements, Consumer<T> put) {
    putVarint(elements.size());
    elements.forEach(put);
  }

  /** Writes the number of entries, and then the key and the value of each. */
  public <K, V> void putMap(Map<K, V> map, Consumer<K> putKey, Consumer<V> putValue) {
    putVarint(map.size());
    for (Map.Entry<K, V> entry : map.entrySet()) {
      putKey.accept(entry.getKey());
      putValue.accept(entry.getValue());
    }
  }

  /** Writes whether there is a value, and then that value. */
  public <T> void putOptional(Optional<T> value, Consumer<T> put) {
    putBoolean(value.isPresent());
    value.ifPresent(put);
  }

  private void reserve(int more) {
    if (more > buffer.length - size) {
      grow(more);
    }
  }

  private void grow(int more) {
    if (divides && size >= PIECE / 2) {
      endPiece();
      if (more <= buffer.length) {
        return;
      }
    }
    long needed = (long) size + more;
    if (needed > MAX_ARRAY) {
      throw new IllegalStateException("an array can't hold " + needed + " bytes");
    }
    long doubled = Math.max(more < SHARED ? needed : needed + SLACK, 2L * buffer.length);
    buffer = Arrays.copyOf(buffer, (int) Math.min(doubled, MAX_ARRAY));
  }
}
