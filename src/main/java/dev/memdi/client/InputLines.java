package dev.memdi.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Buffers a stream of the Redis protocol, and reads its lines. Not thread-safe. */
public class InputLines extends InputStream {
  private static final int MAX_LINE = 64 << 10;

  /** Fills an array like {@link InputStream#read(byte[], int, int)}. */
  public interface Source {
    int read(byte[] into, int offset, int length) throws IOException;
  }

  private final Source source;
  private final byte[] buffer = new byte[64 << 10];
  private int from;
  private int to;
  private long fetched;

  public InputLines(Source source) {
    this.source = source;
  }

  /** The number of bytes that were taken. */
  public long position() {
    return fetched - (to - from);
  }

  /** Returns the next byte without taking it, or -1 at the end. */
  public int peek() throws IOException {
    if (from == to) {
      to = fetch(buffer, 0, buffer.length);
      from = 0;
    }
    return from == to ? -1 : buffer[from] & 0xFF;
  }

  @Override
  public int read() throws IOException {
    return peek() < 0 ? -1 : buffer[from++] & 0xFF;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (from == to && length >= buffer.length) { // saves a copy of a large value
      int count = fetch(into, offset, length);
      return count == 0 ? -1 : count;
    } else if (length > 0 && peek() < 0) {
      return -1;
    }
    int count = Math.min(length, to - from);
    System.arraycopy(buffer, from, into, offset, count);
    from += count;
    return count;
  }

  /** Takes a line and its {@code end}, and returns the line. Null if the stream ends before. */
  public @Nullable String lineUpTo(char end, Charset charset) throws IOException {
    byte[] bytes = new byte[32];
    int length = 0;
    for (int next = read(); next != end; next = read()) {
      if (next < 0) {
        return null;
      } else if (length == MAX_LINE) {
        throw new IOException("a line has no end");
      } else if (length == bytes.length) {
        bytes = Arrays.copyOf(bytes, 2 * length);
      }
      bytes[length++] = (byte) next;
    }
    return new String(bytes, 0, length, charset);
  }

  private int fetch(byte[] into, int offset, int length) throws IOException {
    int count = Math.max(0, source.read(into, offset, length));
    fetched += count;
    return count;
  }
}
