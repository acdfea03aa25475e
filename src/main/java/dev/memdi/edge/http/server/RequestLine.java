package dev.memdi.edge.http.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.edge.http.route.PercentCoding;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * Escapes the request line if its target is not ASCII. {@code curl localhost:3001/kv/größe} sends
 * the raw bytes of the key, which Pekko's parser would reject.
 *
 * <p>Pipelined requests are passed on unchanged, since only the parser knows where they begin.
 */
final class RequestLine {
  private static final Pattern LINE = Pattern.compile("[A-Z]+ [^ ]+ HTTP/1\\.[01]\r?");

  private final BooleanSupplier idle;
  private final int longest;
  private ByteString begun = ByteString.emptyByteString();

  /**
   * Creates the filter of one connection.
   *
   * @param idle whether the next bytes begin a request
   * @param longest how many bytes may wait for the end of a line
   */
  RequestLine(BooleanSupplier idle, int longest) {
    this.idle = idle;
    this.longest = longest;
  }

  /** Takes input and returns the bytes to pass on; none while a line is incomplete. */
  ByteString next(ByteString bytes) {
    if (begun.isEmpty() && !(idle.getAsBoolean() && isCapital(bytes.head()))) {
      return bytes;
    }
    begun = begun.concat(bytes);
    boolean waits = bytes.indexOf((byte) '\n') < 0 && begun.length() <= longest;
    return waits ? ByteString.emptyByteString() : escaped(rest());
  }

  /** Returns the bytes that still wait for the end of a line. */
  ByteString rest() {
    ByteString rest = begun;
    begun = ByteString.emptyByteString();
    return rest;
  }

  private static boolean isCapital(byte first) {
    return first >= 'A' && first <= 'Z';
  }

  /** Escapes bytes that are not ASCII if {@code bytes} begins with a complete request line. */
  private static ByteString escaped(ByteString bytes) {
    byte[] all = bytes.toArrayUnsafe();
    boolean ascii = true;
    int end = 0;
    while (end < all.length && all[end] != '\n') {
      ascii &= all[end++] >= 0;
    }
    if (ascii || end == all.length) {
      return bytes;
    }
    String line = new String(all, 0, end, ISO_8859_1);
    return LINE.matcher(line).matches()
        ? ByteString.fromString(PercentCoding.escapeRaw(line)).concat(bytes.drop(end))
        : bytes;
  }
}
