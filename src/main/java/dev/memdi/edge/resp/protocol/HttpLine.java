package dev.memdi.edge.resp.protocol;

import dev.memdi.api.Bytes;
import java.util.List;
import java.util.Set;

/**
 * Recognizes HTTP requests. Any web page can make its reader's browser send one to this port, with
 * a body that contains commands.
 */
final class HttpLine {
  private static final Set<String> METHODS =
      Set.of("get", "head", "post", "put", "delete", "connect", "options", "trace", "patch", "pri");

  private HttpLine() {}

  /** Whether these are the words of an HTTP request line or of a {@code Host} header. */
  static boolean is(List<Bytes> words) {
    if (words.isEmpty()) {
      return false;
    }
    String first = WireRequest.lower(words.getFirst());
    return first.equals("post")
        || first.equals("host:")
        || (METHODS.contains(first)
            && words.size() == 3
            && WireRequest.text(words.getLast()).startsWith("HTTP/"));
  }
}
