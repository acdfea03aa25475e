package dev.memdi.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the Redis protocol: the messages of a node, and the replies and append-only files of Redis.
 * As a stream, it gives the raw bytes between messages, such as an RDB file. Not thread-safe.
 */
public final class RespReader extends InputStream {
  private static final String CLOSED = "the node has closed the connection";
  private static final int MAX_LINE = 64 << 10;
  private static final int MAX_BULK = 512 << 20;

  /** A longer string grows as it arrives, since its length may be damaged. */
  private static final int MAX_PREALLOCATED = 16 << 20;

  /** Fills an array like {@link InputStream#read(byte[], int, int)}. */
  public interface Source {
    int read(byte[] into, int offset, int length) throws IOException;
  }

  private final Source source;
  private final Charset ofLines;
  private final byte[] buffer = new byte[64 << 10];
  private int from;
  private int to;
  private long fetched;

  /**
   * @param ofLines the encoding of simple strings and errors
   */
  public RespReader(Source source, Charset ofLines) {
    this.source = source;
    this.ofLines = ofLines;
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

  /** Waits for the next reply. */
  public ReplyValue reply() throws IOException {
    return next().value();
  }

  /** Reads a command, which is an array of bulk strings. An error names its key. */
  public List<Bytes> command() throws IOException {
    List<Bytes> words = new ArrayList<>();
    try {
      for (int left = length('*', 1, Integer.MAX_VALUE); left > 0; left--) {
        words.add(bytes(length('$', 0, MAX_BULK)));
      }
      return words;
    } catch (ProtocolException e) {
      throw words.size() < 2
          ? e
          : new IOException(
              "%s, in %s of key '%s'".formatted(e.getMessage(), words.get(0), words.get(1)), e);
    }
  }

  private int length(char kind, int min, int max) throws IOException {
    String head = head();
    long length = head.charAt(0) == kind ? integer(head.substring(1)) : -1;
    if (length < min || length > max) {
      throw new ProtocolException(
          "expected %s and a length, not '%s'".formatted(kind, Bytes.utf8(head)));
    }
    return (int) length;
  }

  /** Reads only the first line of a message, with the character for its type. */
  public String head() throws IOException {
    return (char) kind() + line();
  }

  /** Skips empty lines, which Redis sends while it prepares a snapshot. */
  private int kind() throws IOException {
    int kind = take();
    while (kind == '\n' || kind == '\r') {
      kind = take();
    }
    return kind;
  }

  /** Waits for the next message. */
  RespMessage next() throws IOException {
    return next(1);
  }

  private RespMessage next(int depth) throws IOException {
    if (depth > ReplyValue.DEEPEST) {
      throw new IOException("a reply is nested too deeply");
    }
    int kind = kind();
    String line = line();
    return switch (kind) {
      case '-' -> new RespMessage.Failure(line);
      case '$' -> bulk(integer(line));
      case '>' -> new RespMessage.Push(bulks(integer(line), depth));
      default -> new RespMessage.Other(value(kind, line, depth));
    };
  }

  private ReplyValue value(int kind, String line, int depth) throws IOException {
    return switch (kind) {
      case '+' -> new ReplyValue.Simple(line);
      case ':' -> ReplyValue.integer(integer(line));
      case '_' -> ReplyValue.NULL;
      case '#' -> new ReplyValue.Bool(line.equals("t"));
      case ',' -> new ReplyValue.Real(Bytes.utf8(line));
      case '(' -> new ReplyValue.BigNumber(Bytes.utf8(line));
      case '=' -> verbatim(bulk(integer(line)));
      case '*' -> ReplyValue.array(items(integer(line), depth));
      case '~' -> ReplyValue.set(items(integer(line), depth));
      case '%' -> ReplyValue.map(items(2 * integer(line), depth));
      default ->
          throw new IOException(
              kind == 'H' && line.startsWith("TTP/")
                  ? "this is an HTTP port: use the port of the Redis protocol (memdi.node.resp.port)"
                  : "not the Redis protocol: a message begins with the byte " + kind);
    };
  }

  private static ReplyValue verbatim(RespMessage text) throws IOException {
    if (text instanceof RespMessage.Bulk(Bytes bytes) && bytes.length() >= 4) {
      return new ReplyValue.Verbatim(Bytes.copyOf(bytes.array(), 0, 3), bytes.from(4));
    }
    throw new IOException("a verbatim string has no format");
  }

  private List<ReplyValue> items(long count, int depth) throws IOException {
    List<ReplyValue> items = new ArrayList<>();
    while (items.size() < count) {
      items.add(next(depth + 1).value());
    }
    return items;
  }

  /** Reads that many elements, and keeps the bulk strings. */
  private List<Bytes> bulks(long count, int depth) throws IOException {
    List<Bytes> words = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      if (next(depth + 1) instanceof RespMessage.Bulk bulk) {
        words.add(bulk.bytes());
      }
    }
    return words;
  }

  private RespMessage bulk(long length) throws IOException {
    if (length > Integer.MAX_VALUE) {
      throw new ProtocolException("a bulk string is too long: " + length);
    }
    return length < 0
        ? new RespMessage.Other(ReplyValue.NULL)
        : new RespMessage.Bulk(bytes((int) length));
  }

  private Bytes bytes(int length) throws IOException {
    byte[] bytes = new byte[Math.min(length, MAX_PREALLOCATED)];
    for (int at = 0; at < length; at = bytes.length) {
      if (at > 0) {
        bytes = Arrays.copyOf(bytes, (int) Math.min(length, 4L * at));
      }
      if (readNBytes(bytes, at, bytes.length - at) < bytes.length - at) {
        throw new EOFException(CLOSED);
      }
    }
    if (take() != '\r' || take() != '\n') {
      throw new ProtocolException("a bulk string is longer than announced");
    }
    return Bytes.wrap(bytes);
  }

  private static long integer(String line) throws IOException {
    try {
      return Long.parseLong(line);
    } catch (NumberFormatException e) {
      throw new ProtocolException("expected an integer, not '" + Bytes.utf8(line) + "'");
    }
  }

  private String line() throws IOException {
    String line = lineUpTo('\r');
    if (take() != '\n') {
      throw new ProtocolException("a line has no end");
    }
    return line;
  }

  /** Takes a line and its {@code end}, and returns the line. */
  public String lineUpTo(char end) throws IOException {
    byte[] bytes = new byte[32];
    int length = 0;
    for (int next = take(); next != end; next = take()) {
      if (length == MAX_LINE) {
        throw new ProtocolException("a line has no end");
      } else if (length == bytes.length) {
        bytes = Arrays.copyOf(bytes, 2 * length);
      }
      bytes[length++] = (byte) next;
    }
    return new String(bytes, 0, length, ofLines);
  }

  private int take() throws IOException {
    int next = read();
    if (next < 0) {
      throw new EOFException(CLOSED);
    }
    return next;
  }

  private int fetch(byte[] into, int offset, int length) throws IOException {
    int count = Math.max(0, source.read(into, offset, length));
    fetched += count;
    return count;
  }
}
