package dev.memdi.client;

import dev.memdi.api.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads messages of a node from a stream. */
final class RespReader {
  private static final int LONGEST_LINE = 64 * 1024;

  private final InputStream in;
  private final byte[] buffer = new byte[64 * 1024];
  private int from;
  private int to;

  RespReader(InputStream in) {
    this.in = in;
  }

  /** Waits for the next message. */
  RespMessage next() throws IOException {
    int kind = read();
    String line = line();
    return switch (kind) {
      case '-' -> new RespMessage.Failure(line);
      case '$', '=' -> bulk(number(line));
      case '>' -> new RespMessage.Push(bulks(number(line)));
      case '*', '~' -> skip(number(line));
      case '%' -> skip(2L * number(line));
      case '+', ':', '_', '#', ',', '(' -> new RespMessage.Other();
      default ->
          throw new IOException(
              kind == 'H' && line.startsWith("TTP/")
                  ? "this is an HTTP port: use the port of the Redis protocol (memdi.node.resp.port)"
                  : "not the Redis protocol: a message begins with the byte " + kind);
    };
  }

  private RespMessage skip(long elements) throws IOException {
    for (long i = 0; i < elements; i++) {
      next();
    }
    return new RespMessage.Other();
  }

  /** Reads that many elements, and keeps the bulk strings. */
  private List<Bytes> bulks(int count) throws IOException {
    List<Bytes> words = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      if (next() instanceof RespMessage.Bulk bulk) {
        words.add(bulk.bytes());
      }
    }
    return words;
  }

  private RespMessage bulk(int length) throws IOException {
    if (length < 0) {
      return new RespMessage.Other();
    }
    byte[] bytes = new byte[length];
    int copied = Math.min(length, to - from);
    System.arraycopy(buffer, from, bytes, 0, copied);
    from += copied;
    if (in.readNBytes(bytes, copied, length - copied) < length - copied) {
      throw new EOFException();
    }
    if (read() != '\r' || read() != '\n') {
      throw new IOException("a bulk string is longer than announced");
    }
    return new RespMessage.Bulk(Bytes.wrap(bytes));
  }

  private static int number(String line) throws IOException {
    try {
      return Integer.parseInt(line);
    } catch (NumberFormatException e) {
      throw new IOException("expected a length, not '" + line + "'", e);
    }
  }

  private String line() throws IOException {
    byte[] bytes = new byte[32];
    int length = 0;
    for (int next = read(); next != '\r'; next = read()) {
      if (length == LONGEST_LINE) {
        throw new IOException("a line has no end");
      }
      if (length == bytes.length) {
        bytes = Arrays.copyOf(bytes, 2 * length);
      }
      bytes[length++] = (byte) next;
    }
    if (read() != '\n') {
      throw new IOException("a line has no end");
    }
    return new String(bytes, 0, length, StandardCharsets.UTF_8);
  }

  private int read() throws IOException {
    if (from == to) {
      from = 0;
      to = Math.max(0, in.read(buffer));
      if (to == 0) {
        throw new EOFException("the node has closed the connection");
      }
    }
    return buffer[from++] & 0xff;
  }
}
