package dev.memdi.search;

import dev.memdi.api.Bytes;

/** A definition, query or document is refused. The message is the whole error reply. */
public final class SearchException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final int MAX_SHOWN_BYTES = 64;

  public SearchException(String message) {
    super(message, null, false, false);
  }

  /** Refuses something that Redis has, by its name. */
  public static SearchException unsupported(String name) {
    return new SearchException(name + " is not supported by memdi");
  }

  /** The start of a user's text for a message, which must be one short line. */
  public static String show(Bytes text) {
    Bytes start = Bytes.copyOf(text.array(), 0, Math.min(text.length(), MAX_SHOWN_BYTES));
    return start.utf8().replace('\r', ' ').replace('\n', ' ');
  }
}
