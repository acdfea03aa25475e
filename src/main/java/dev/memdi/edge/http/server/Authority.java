package dev.memdi.edge.http.server;

import java.util.Locale;
import java.util.OptionalInt;

/**
 * A host and, where it is given, a port, as in the {@code Host} header. The host is in lower case
 * and without the dot that may end a name; an IPv6 address keeps its brackets.
 */
record Authority(String host, OptionalInt port) {

  /** Reads {@code text}; what follows the host and is no port is part of the host. */
  static Authority parse(String text) {
    int colon = text.lastIndexOf(':');
    String digits = text.substring(colon + 1);
    boolean hasPort = colon > text.lastIndexOf(']') && digits.matches("\\d{1,5}");
    String host = (hasPort ? text.substring(0, colon) : text).toLowerCase(Locale.ROOT);
    return new Authority(
        host.endsWith(".") ? host.substring(0, host.length() - 1) : host,
        hasPort ? OptionalInt.of(Integer.parseInt(digits)) : OptionalInt.empty());
  }
}
