package dev.memdi.api.codec;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Revision;
import dev.memdi.api.SetRun;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads numbers, text and byte strings from untrusted bytes. Every length is checked against the
 * remaining bytes before memory is allocated for it. Malformed bytes cause a {@link
 * MalformedBytesException}.
 */
public final class ByteReader {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private byte[] array;
  private int end;
  private int at;
  private List<Bytes> pieces = List.of(); // of a burst
  private int piece;
  private int laterBytes;
  private @Nullable DecodeBudget budget;

  public ByteReader(Bytes bytes) {
    this(bytes.array(), 0, bytes.length());
  }

  /** Reads a client's request: every {@linkplain #takeCount count} is charged to the budget. */
  public ByteReader(Bytes bytes, DecodeBudget budget) {
    this(bytes);
    this.budget = budget;
  }

  /** Reads a burst in the pieces of the {@link ByteWriter} that has encoded it. */
  ByteReader(Burst burst) {
    this(burst.parts().getFirst());
    pieces = burst.parts();
    laterBytes = burst.size() - end;
  }

  /** Shares {@code array}, which must not change while it is read. */
  @SuppressWarnings("EI_EXPOSE_REP2")
  public ByteReader(byte[] array, int offset, int length) {
    if (offset < 0 || length < 0 || offset > array.length - length) {
      throw new IndexOutOfBoundsException(
          "%d bytes at offset %d of an array of %d bytes".formatted(length, offset, array.length));
    }
    this.array = array;
    this.at = offset;
    this.end = offset + length;
  }

  /** Reads a value that must take all of {@code bytes}. */
  public static <T> T decode(Bytes bytes, Function<ByteReader, T> read) {
    ByteReader in = new ByteReader(bytes);
    T value = read.apply(in);
    in.expectEnd();
    return value;
  }

  public int remaining() {
    return end - at + laterBytes;
  }

  /** Throws an exception if bytes are left. */
  public void expectEnd() {
    if (remaining() > 0) {
      throw new MalformedBytesException(remaining() + " bytes too many at offset " + at);
    }
  }

  /** The next byte, 0 to 255. */
  public int takeByte() {
    require(1);
    return array[at++] & 0xFF;
  }

  public boolean takeBoolean() {
    int value = takeByte();
    if (value > 1) {
      throw new MalformedBytesException("a boolean must be 0 or 1, not " + value);
    }
    return value == 1;
  }

  public long takeLong() {
    require(Long.BYTES);
    long value = (long) LONG.get(array, at);
    at += Long.BYTES;
    return value;
  }

  public int takeInt() {
    require(Integer.BYTES);
    int value = (int) INT.get(array, at);
    at += Integer.BYTES;
    return value;
  }

  public long takeVarint() {
    if (at < end && array[at] >= 0) {
      return array[at++];
    }
    return takeLongVarint();
  }

  private long takeLongVarint() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int next = takeByte();
      if (shift == 63 && next > 1) {
        break;
      }
      value |= (long) (next & 0x7F) << shift;
      if (next < 0x80) {
        return value;
      }
    }
    throw new MalformedBytesException("a varint has more than 64 bits before offset " + at);
  }

  public long takeSigned() {
    long value = takeVarint();
    return (value >>> 1) ^ -(value & 1);
  }

  /** Reads a varint from 0 to {@code max}; {@code what} names it in the error. */
  public long takeUpTo(long max, String what) {
    long value = takeVarint();
    if (value < 0 || value > max) {
      throw new MalformedBytesException(
          "%s is %s; the maximum is %d".formatted(what, Long.toUnsignedString(value), max));
    }
    return value;
  }

  /**
   * Reads the number of elements that follow. Each takes at least one byte, so a count above the
   * remaining bytes is an error.
   */
  public int takeCount(String what) {
    return takeCount(what, DecodeBudget.RECORD);
  }

  int takeCount(String what, int memoryOfEach) {
    int count = takeAtMostRemaining(what);
    if (budget != null) {
      budget.charge((long) count * memoryOfEach);
    }
    return count;
  }

  /** Reads the length of a byte string, which then begins at the present position. */
  private int takeLength(String what) {
    int length = takeAtMostRemaining(what);
    require(length);
    return length;
  }

  private int takeAtMostRemaining(String what) {
    long count = takeVarint();
    if (count < 0 || count > remaining()) {
      throw new MalformedBytesException(
          "expected %s %s, but only %d bytes are left"
              .formatted(Long.toUnsignedString(count), what, remaining()));
    }
    return (int) count;
  }

  /** Reads a {@linkplain #takeCount count}, and then that many elements. */
  public <T> List<T> takeList(String what, Supplier<T> element) {
    return takeList(what, DecodeBudget.RECORD, element);
  }

  <T> List<T> takeList(String what, int memoryOfEach, Supplier<T> element) {
    int count = takeCount(what, memoryOfEach);
    List<T> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(element.get());
    }
    return list;
  }

  /** Reads a {@linkplain #takeCount count}, and then that many entries into {@code map}. */
  public <K, V, M extends Map<K, V>> M takeMap(
      String what, M map, Supplier<K> key, Supplier<V> value) {
    for (int left = takeCount(what); left > 0; left--) {
      map.put(key.get(), value.get());
    }
    return map;
  }

  /** Reads a position in {@code all}, and returns the element there. */
  public <T> T takeOneOf(List<T> all, String what) {
    return all.get((int) takeUpTo(all.size() - 1, what));
  }

  /** Reads whether there is a value, and then that value. */
  public <T> Optional<T> takeOptional(Supplier<T> value) {
    return takeBoolean() ? Optional.of(value.get()) : Optional.empty();
  }

  /** Reads a byte string. It shares only a whole piece, so it keeps no other bytes in memory. */
  public Bytes takeBytes() {
    int length = takeLength("bytes");
    if (length == 0) {
      return Bytes.EMPTY;
    }
    Bytes bytes = length == array.length ? Bytes.wrap(array) : Bytes.copyOf(array, at, at + length);
    at += length;
    return bytes;
  }

  /** Like {@link #takeBytes()}, but returns {@code likely} itself if it has the same bytes. */
  Bytes takeBytes(Bytes likely) {
    int length = likely.length();
    boolean same = length < end - at && array[at] == length; // a varint of one byte
    for (int i = length; same && i > 0; i--) {
      same = array[at + i] == likely.at(i - 1);
    }
    if (!same) {
      return takeBytes();
    }
    at += 1 + length;
    return likely;
  }

  public Key takeKey() {
    return new Key(takeBytes());
  }

  public NodeId takeNodeId() {
    String name = takeText();
    if (name.isEmpty()) {
      throw new MalformedBytesException("a node's name is empty");
    }
    return new NodeId(name, takeLong());
  }

  public int takeShard() {
    return (int) takeUpTo(Integer.MAX_VALUE, "a shard");
  }

  Revision takeRevision() {
    return new Revision(takeUpTo(Long.MAX_VALUE, "a revision"));
  }

  /** Reads a byte string without a copy: the returned reader has its bytes left. */
  public ByteReader takeReader() {
    int length = takeLength("bytes");
    at += length;
    return new ByteReader(array, at - length, length);
  }

  /** Reads a byte string as a run, without a copy. */
  public SetRun takeRun() {
    int length = takeLength("bytes");
    at += length;
    try {
      return SetRun.wrap(array, at - length, at);
    } catch (IllegalArgumentException e) {
      throw new MalformedBytesException("a run of sets is malformed before offset " + at);
    }
  }

  /** Reads all that is left into {@code target}, from {@code offset} on. */
  public void copyRest(byte[] target, int offset) {
    System.arraycopy(array, at, target, offset, end - at);
    at = end;
  }

  /** Reads all that is left, as a copy. */
  public Bytes takeRest() {
    Bytes rest = Bytes.copyOf(array, at, end);
    at = end;
    return rest;
  }

  /** Skips bytes that the caller reads in another way. */
  public void skip(int bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("can't skip " + bytes + " bytes");
    }
    require(bytes);
    at += bytes;
  }

  public String takeText() {
    int length = takeLength("bytes of text");
    String text = new String(array, at, length, StandardCharsets.UTF_8);
    at += length;
    return text;
  }

  public Duration takeDuration() {
    long seconds = takeSigned();
    return Duration.ofSeconds(seconds, takeUpTo(999_999_999, "a duration's nanoseconds"));
  }

  private void require(int bytes) {
    if (bytes > end - at) {
      nextPiece(bytes);
    }
  }

  private void nextPiece(int bytes) {
    if (at == end && laterBytes > 0) {
      array = pieces.get(++piece).array();
      laterBytes -= array.length;
      at = 0;
      end = array.length;
    }
    if (bytes > end - at) {
      throw new MalformedBytesException(
          "cut short: expected %d bytes at offset %d, but only %d are left"
              .formatted(bytes, at, end - at));
    }
  }
}
