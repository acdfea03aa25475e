package dev.memdi.rdb;

import dev.memdi.api.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/**
 * The numbers and strings of RDB data, or of the contents of one string. It never reads ahead, and
 * allocates memory only for bytes that have arrived.
 */
final class RdbInput {
  /** The longest element, and the largest entry of a stream: the longest string of Redis. */
  private static final int MAX_ELEMENT_BYTES = 512 << 20;

  /** The limit on libraries, and that of memdi 0.2 on a value. Replay depends on it. */
  private static final int FIXED_LIMIT = 64 << 20;

  private static final int SKIPPED_AT_ONCE = 1 << 16;

  // First bytes of strings that are not stored as they are.
  private static final int INTEGER_8 = 0xc0;
  private static final int COMPRESSED = 0xc3;

  private final InputStream in;
  private long left;
  private LongConsumer decompressed = _ -> {};
  private long mayDecompress = Long.MAX_VALUE;
  private int longest = MAX_ELEMENT_BYTES;

  RdbInput(InputStream in, long size) {
    this.in = in;
    this.left = size;
  }

  /** Bounds each element, and the sum of the sizes that compressed strings expand to. */
  void limitSizes() {
    mayDecompress = FIXED_LIMIT;
    longest = FIXED_LIMIT;
  }

  /** Reports the size of each compressed string before it expands. The listener may throw. */
  void reportDecompression(LongConsumer listener) {
    decompressed = listener;
  }

  void countDecompressed(long bytes) throws BadData {
    countDecompressed(bytes, bytes);
  }

  private void countDecompressed(long bytes, long possible) throws BadData {
    if (bytes > mayDecompress) {
      throw new BadData("the value is too large when it is decompressed");
    }
    mayDecompress -= bytes;
    decompressed.accept(possible);
  }

  long left() {
    return left;
  }

  int next() throws IOException {
    take(1);
    int next = in.read();
    if (next < 0) {
      throw endsEarly();
    }
    return next;
  }

  byte[] bytes(long count) throws IOException {
    checkElement(count);
    take(count);
    byte[] bytes = in.readNBytes((int) count);
    if (bytes.length < count) {
      throw endsEarly();
    }
    return bytes;
  }

  void copyTo(byte[] array, int at, int count) throws IOException {
    take(count);
    if (in.readNBytes(array, at, count) < count) {
      throw endsEarly();
    }
  }

  void checkElement(long bytes) throws BadData {
    if (bytes > longest) {
      throw new BadData(
          "an element has %d bytes, and at most %d are supported".formatted(bytes, longest));
    }
  }

  long littleEndian(int bytes) throws IOException {
    return Long.reverseBytes(bigEndian(bytes)) >>> (Long.SIZE - Byte.SIZE * bytes);
  }

  /** A little-endian number with a sign. */
  long signed(int bytes) throws IOException {
    return Long.reverseBytes(bigEndian(bytes)) >> (Long.SIZE - Byte.SIZE * bytes);
  }

  long bigEndian(int bytes) throws IOException {
    long number = 0;
    for (int i = 0; i < bytes; i++) {
      number = number << Byte.SIZE | next();
    }
    return number;
  }

  /** An unsigned number in the encoding of lengths. */
  long number() throws IOException {
    return number(next());
  }

  private long number(int first) throws IOException {
    if (first < Codes.LENGTH_32) {
      return first < 0x40 ? first : (long) (first & 0x3f) << Byte.SIZE | next();
    }
    BadData.check(first <= Codes.LENGTH_64, "a length has an unknown encoding");
    return bigEndian(first == Codes.LENGTH_32 ? 4 : 8);
  }

  long length() throws IOException {
    long length = number();
    BadData.check(length >= 0, "a length is out of range");
    return length;
  }

  void skipNumbers(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      var _ = number();
    }
  }

  Bytes string() throws IOException {
    RdbInput contents = openString();
    return Bytes.wrap(contents.bytes(contents.left));
  }

  void skipString() throws IOException {
    RdbInput contents = openString();
    while (contents.left > 0) {
      var _ = contents.bytes(Math.min(contents.left, SKIPPED_AT_ONCE));
    }
  }

  /** The contents of the next string. They must be read to their end before anything else. */
  RdbInput openString() throws IOException {
    int first = next();
    if (first >= INTEGER_8 && first < COMPRESSED) {
      byte[] digits = digits(signed(1 << (first - INTEGER_8))).array();
      return new RdbInput(new ArrayInput(digits, digits.length), digits.length);
    }
    if (first != COMPRESSED) {
      return slice(number(first));
    }
    long stored = length();
    long size = length();
    BadData.check(size > 0, "a compressed string is empty");
    // A damaged size is bad data, and no lack of memory.
    countDecompressed(
        size, Math.min(size, Math.min(stored, Integer.MAX_VALUE) * LzfStream.MAX_EXPANSION));
    return contents(new LzfStream(slice(stored), size), size);
  }

  static Bytes digits(long number) {
    return Bytes.utf8(Long.toString(number));
  }

  private RdbInput slice(long size) throws BadData {
    take(size);
    return contents(in, size);
  }

  private RdbInput contents(InputStream source, long size) {
    RdbInput contents = new RdbInput(source, size);
    contents.longest = longest;
    return contents;
  }

  private void take(long count) throws BadData {
    BadData.check(count >= 0 && count <= left, "a length goes beyond the end of its value");
    left -= count;
  }

  private static BadData endsEarly() {
    return new BadData("the data ends too early: it is cut off, or a length is damaged");
  }
}
