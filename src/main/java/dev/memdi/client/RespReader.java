package dev.memdi.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads messages of a node from a stream. */
final class RespReader {
  private static final String CLOSED = "the node has closed the connection";

  private final InputLines in;

  RespReader(InputStream in) {
    this.in = new InputLines(in::read);
  }

  /** Waits for the next message. */
  RespMessage next() throws IOException {
    return next(1);
  }

  private RespMessage next(int depth) throws IOException {
    if (depth > ReplyValue.DEEPEST) {
      throw new IOException("a reply is nested too deeply");
    }
    int kind = read();
    String line = line();
    return switch (kind) {
      case '-' -> new RespMessage.Failure(line);
      case '$' -> bulk(number(line));
      case '>' -> new RespMessage.Push(bulks(number(line), depth));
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
      case '=' -> verbatim(bulk(number(line)));
      case '*' -> ReplyValue.array(items(number(line), depth));
      case '~' -> ReplyValue.set(items(number(line), depth));
      case '%' -> ReplyValue.map(items(2L * number(line), depth));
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
  private List<Bytes> bulks(int count, int depth) throws IOException {
    List<Bytes> words = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      if (next(depth + 1) instanceof RespMessage.Bulk bulk) {
        words.add(bulk.bytes());
      }
    }
    return words;
  }

  private RespMessage bulk(int length) throws IOException {
    if (length < 0) {
      return new RespMessage.Other(ReplyValue.NULL);
    }
    byte[] bytes = new byte[length];
    if (in.readNBytes(bytes, 0, length) < length) {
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

  private static long integer(String line) throws IOException {
    try {
      return Long.parseLong(line);
    } catch (NumberFormatException e) {
      throw new IOException("expected an integer, not '" + line + "'", e);
    }
  }

  private String line() throws IOException {
    String line = in.lineUpTo('\r', StandardCharsets.UTF_8);
    if (line == null) {
      throw new EOFException(CLOSED);
    } else if (read() != '\n') {
      throw new IOException("a line has no end");
    }
    return line;
  }

  private int read() throws IOException {
    int next = in.read();
    if (next < 0) {
      throw new EOFException(CLOSED);
    }
    return next;
  }
}
