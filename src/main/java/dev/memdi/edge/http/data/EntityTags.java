package dev.memdi.edge.http.data;

import dev.memdi.api.Revision;
import dev.memdi.edge.http.route.Rejection;
import java.util.ArrayList;
import java.util.List;

/**
 * The entity tags in a conditional header, or {@code *} for any existing key. A key's tag is its
 * revision in quotes; other tags are valid but match nothing.
 */
record EntityTags(boolean any, List<String> strong, List<String> weak) {

  /** Parses the value of the header {@code name}; rejects the request if it is invalid. */
  static EntityTags parse(String name, String value) {
    EntityTags tags =
        new EntityTags(value.strip().equals("*"), new ArrayList<>(), new ArrayList<>());
    if (!tags.any && !tags.read(value)) {
      throw Rejection.invalid(name + " takes '*' or quoted ETags, such as \"42\"");
    }
    return tags;
  }

  /**
   * Parses a list; returns whether it is valid and has a tag. It uses no regular expression, since
   * a long list could overflow the stack.
   */
  private boolean read(String value) {
    boolean separated = true;
    int at = 0;
    while (at < value.length()) {
      char c = value.charAt(at);
      if (c == ' ' || c == '\t' || c == ',') {
        separated |= c == ',';
        at++;
        continue;
      }
      boolean isWeak = value.startsWith("W/", at);
      int quote = isWeak ? at + 2 : at;
      int end = value.startsWith("\"", quote) ? value.indexOf('"', quote + 1) : -1;
      if (!separated || end < 0) {
        return false;
      }
      (isWeak ? weak : strong).add(value.substring(quote + 1, end));
      separated = false;
      at = end + 1;
    }
    return !strong.isEmpty() || !weak.isEmpty();
  }

  /** Strong comparison, for writes: a weak tag matches nothing. */
  boolean matchStrongly(Revision current) {
    return exists(current) && (any || strong.contains(current.toString()));
  }

  /** Weak comparison, for cached values. */
  boolean matchWeakly(Revision current) {
    return matchStrongly(current) || (exists(current) && weak.contains(current.toString()));
  }

  /** Without a key there is no tag, so {@code "0"} matches nothing. */
  private static boolean exists(Revision current) {
    return !current.equals(Revision.NONE);
  }
}
