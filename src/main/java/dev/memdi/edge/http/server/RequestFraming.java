package dev.memdi.edge.http.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.edge.http.route.PercentCoding;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * Cuts a connection's input into parts that are safe for Pekko's parser. That parser recurses for
 * each request of a part and for each segment of a path, and it buffers a chunk whole. So a part
 * has bytes of only one request, and chunks are no larger than the reads that bring them.
 *
 * <p>Pekko still validates each head. Both must agree on where a valid request ends, or Pekko would
 * find requests in what this class passes on as a body.
 */
final class RequestFraming implements ChannelFlow.Framing {
  private static final Pattern LENGTH = Pattern.compile("[^:]*:[ \t]*0*(\\d{1,19})[ \t]*\r?\n");
  private static final Pattern SIZE = Pattern.compile("0*(\\p{XDigit}{1,15})[ \t]*(;[^\n]*)?\r?\n");
  private static final Pattern CLOSE = Pattern.compile("(?i)[:, \t]close[,\\s]");

  /** More than any route has. */
  private static final int MAX_SLASHES = 64;

  /** Makes Pekko reject the request, in whatever line it is: even in a chunk's extension. */
  private static final String ILLEGAL = "\0".repeat(1024) + "\n\n";

  private enum Next {
    REQUEST_LINE,
    HEADER,
    CHUNK_SIZE,
    CHUNK_END,
    TRAILER,
    NOTHING
  }

  private final long maxHead;
  private final StringBuilder begun = new StringBuilder(0); // a line without its end
  private Next next = Next.REQUEST_LINE; // the line that follows the data
  private long data; // bytes that are left of a body or a chunk
  private long lineBytes; // since the last head or data
  private long length;
  private boolean mayBeChunked; // HTTP/1.1
  private boolean isChunked;
  private boolean closes;

  RequestFraming(long maxHead) {
    this.maxHead = maxHead;
  }

  /** Whether a complete head has asked to close. Pekko shows only its first such header. */
  boolean hasAskedToClose() {
    return closes && next != Next.HEADER;
  }

  @Override
  public ChannelFlow.Part next(ByteString input) {
    StringBuilder lines = new StringBuilder();
    int at = 0;
    while (at < input.size() && data == 0 && next != Next.NOTHING) {
      int end = input.indexOf((byte) '\n', at) + 1;
      String text = input.slice(at, end > 0 ? end : input.size()).decodeString(ISO_8859_1);
      at += text.length();
      lineBytes += text.length();
      if (lineBytes > maxHead || (end == 0 && next == Next.REQUEST_LINE && isNoMethod(text))) {
        lines.append(reject(next == Next.REQUEST_LINE ? target(line(text)) : line(text)));
      } else if (end == 0) {
        begun.append(text);
      } else {
        lines.append(passed(line(text)));
      }
      if (next == Next.REQUEST_LINE && !lines.isEmpty()) {
        break;
      }
    }
    int size = (int) Math.min(data, input.size() - at);
    data -= size;
    ByteString body = input.slice(at, at + size);
    if (size > 0 && next == Next.CHUNK_END) {
      lineBytes = 0;
      lines.append(Integer.toHexString(size)).append("\r\n");
      body = data > 0 ? body.concat(bytes("\r\n")) : body; // the client ends the last part
    }
    ByteString part = lines.isEmpty() ? body : bytes(lines).concat(body).compact();
    return new ChannelFlow.Part(next == Next.NOTHING ? input.size() : at + size, part);
  }

  @Override
  public ByteString rest() {
    return bytes(begun.isEmpty() || next != Next.REQUEST_LINE ? "" : ILLEGAL);
  }

  private static ByteString bytes(CharSequence text) {
    return ByteString.fromArrayUnsafe(text.toString().getBytes(ISO_8859_1));
  }

  /** Other protocols, such as TLS, may never send the end of a line. */
  private boolean isNoMethod(String text) {
    char first = text.charAt(0);
    return begun.isEmpty() && (first < 'A' || first > 'Z') && first != '\r';
  }

  private String line(String end) {
    String line = begun.isEmpty() ? end : begun + end;
    begun.setLength(0);
    begun.trimToSize();
    return line;
  }

  private String reject(String line) {
    next = Next.NOTHING;
    return line.stripTrailing() + ILLEGAL;
  }

  /** Returns what Pekko gets for a line. Routes use no trailers or extensions of chunks. */
  private String passed(String line) {
    boolean isEmpty = line.equals("\r\n") || line.equals("\n");
    return switch (next) {
      case REQUEST_LINE -> isEmpty ? "" : requestLine(line);
      case HEADER -> isEmpty ? endOfHead(line) : header(line);
      case CHUNK_SIZE -> chunkSize(line);
      case CHUNK_END -> isEmpty ? then(Next.CHUNK_SIZE, line) : reject(line);
      case TRAILER -> isEmpty ? then(Next.REQUEST_LINE, "0\r\n\r\n") : "";
      case NOTHING -> "";
    };
  }

  private String then(Next following, String passed) {
    next = following;
    return passed;
  }

  private String requestLine(String line) {
    mayBeChunked = line.indexOf(' ') < line.lastIndexOf(" HTTP/1.1");
    return then(Next.HEADER, target(line));
  }

  /** Escapes surplus slashes, and the raw bytes that {@code curl localhost:3001/kv/größe} sends. */
  private static String target(String line) {
    int kept = 0;
    for (int i = 0; i < MAX_SLASHES && kept >= 0; i++) {
      kept = line.indexOf('/', kept + 1);
    }
    int version = line.length() - "/1.1\r\n".length();
    return PercentCoding.escapeRaw(
        kept < 0 || kept >= version
            ? line
            : line.substring(0, kept)
                + line.substring(kept, version).replace("/", "%2F")
                + line.substring(version));
  }

  private String header(String line) {
    if (hasName(line, "content-length:")) {
      Matcher digits = LENGTH.matcher(line);
      length = digits.matches() ? Long.parseUnsignedLong(digits.group(1)) : -1;
      return length < 0 ? reject(line) : line;
    }
    isChunked |= hasName(line, "transfer-encoding:"); // Pekko rejects any other encoding
    if (isChunked && !mayBeChunked) {
      return "Transfer-Encoding: any-in-http-1.0\r\n"; // for chunked, it would log an error
    }
    boolean isFolded = line.charAt(0) <= ' ';
    closes |= (isFolded || hasName(line, "connection:")) && CLOSE.matcher(line).find();
    // Pekko takes up to three bytes after the first one of a UTF-8 sequence, even a line's end
    int end = line.length() - (line.endsWith("\r\n") ? 2 : 1);
    for (int at = Math.max(0, end - 3); at < end; at++) {
      if (line.charAt(at) >= 0xc0) {
        return line.substring(0, end) + "   \r\n";
      }
    }
    return line;
  }

  private static boolean hasName(String line, String name) {
    return line.regionMatches(true, 0, name, 0, name.length());
  }

  private String endOfHead(String line) {
    next = isChunked ? Next.CHUNK_SIZE : Next.REQUEST_LINE;
    data = isChunked ? 0 : length;
    isChunked = false;
    length = 0;
    lineBytes = 0;
    return line;
  }

  private String chunkSize(String line) {
    Matcher size = SIZE.matcher(line);
    if (!size.matches()) {
      return reject(line);
    }
    data = Long.parseLong(size.group(1), 16);
    return then(data == 0 ? Next.TRAILER : Next.CHUNK_END, "");
  }
}
