package dev.memdi.edge.http.data;

import dev.memdi.api.Bytes;
import java.util.Arrays;
import java.util.Optional;

/**
 * Where the next page of a collection begins. This is the name of the last element, but never
 * empty: many clients take an empty text for the end. So the empty name, and each name that begins
 * with a zero byte, has one more zero byte in front.
 */
final class ElementToken {
  private static final Bytes MARK = Bytes.wrap(new byte[1]);

  private ElementToken() {}

  static Bytes after(Bytes name) {
    return name.isEmpty() || name.startsWith(MARK) ? MARK.concat(name) : name;
  }

  /** Returns the name after which a page begins; none if it is the first page. */
  static Optional<Bytes> name(Bytes token) {
    if (token.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        token.startsWith(MARK)
            ? Bytes.wrap(Arrays.copyOfRange(token.array(), 1, token.length()))
            : token);
  }
}
