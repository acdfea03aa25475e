package dev.memdi.pekko;

import dev.memdi.api.Bytes;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The keys of the adapters. Different names never share a key: each kind has a prefix of its own,
 * and a name is escaped where UTF-8 would lose a character. Escaped braces make no hash tag.
 */
record KeyNames(String prefix) {
  private static final Pattern SPECIAL = Pattern.compile("[%{}\\p{Cs}]");
  private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{4})");

  Bytes events(String persistenceId) {
    return key("events:", persistenceId);
  }

  Bytes tag(String tag) {
    return key("tag:", tag);
  }

  Bytes persistenceIds() {
    return key("ids", "");
  }

  Bytes snapshots(String persistenceId) {
    return key("snapshots:", persistenceId);
  }

  Bytes state(String persistenceId) {
    return key("state:", persistenceId);
  }

  Bytes lease(String name) {
    return key("lease:", name);
  }

  /** The offsets of a tag's stream whose events were erased. */
  Bytes erased(Bytes tagStream) {
    return Bytes.utf8(prefix + "erased:" + tagStream.utf8().substring(tag("").utf8().length()));
  }

  Bytes projection(String name, String key) {
    return key("projection:" + escape(name).replace(":", "%003a") + ":", key);
  }

  private Bytes key(String kind, String name) {
    return Bytes.utf8(prefix + kind + escape(name));
  }

  static String escape(String name) {
    return SPECIAL
        .matcher(name)
        .replaceAll(found -> "%" + HexFormat.of().toHexDigits(found.group().charAt(0)));
  }

  static String unescape(String escaped) {
    return ESCAPE
        .matcher(escaped)
        .replaceAll(found ->
            Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(found.group(1)))));
  }
}
