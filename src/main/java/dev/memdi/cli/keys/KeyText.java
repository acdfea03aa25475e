package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.api.Bytes;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.document.JsonText;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;

/**
 * Keys and values in the JSON of a node. Their strings are those of {@link TerminalText#decode}:
 * exact, and not yet safe to print.
 */
final class KeyText {
  /** Bytes that are no text have a field whose name ends so. */
  static final String BASE64 = "Base64";

  private static final int MAX_SHOWN = 60;

  private KeyText() {}

  static String key(JsonNode entry) {
    return text(entry, "key");
  }

  static String value(JsonNode entry) {
    return text(entry, "value");
  }

  /** A string or a number in the reply of a Redis command. */
  static String ofReply(JsonNode reply) {
    return reply.isObject() ? value(reply) : reply.asText();
  }

  private static String text(JsonNode entry, String field) {
    return entry.has(field)
        ? entry.path(field).asText()
        : fromBase64(entry.path(field + BASE64).asText());
  }

  static String fromBase64(String base64) {
    return TerminalText.decode(Base64.getDecoder().decode(base64));
  }

  static String toBase64(String text) {
    return Base64.getEncoder().encodeToString(TerminalText.encode(text));
  }

  static ObjectNode put(ObjectNode json, String field, String text) {
    return TerminalText.isText(text)
        ? json.put(field, text)
        : json.put(field + BASE64, toBase64(text));
  }

  /** Indents a compact JSON text. Numbers keep all their digits. */
  static String indented(String json) {
    return JsonText.indent(Bytes.utf8(json)).utf8();
  }

  /** The beginning of a value, or the type of a key that has none. */
  static String preview(JsonNode entry) {
    if (!entry.path("type").asText("string").equals("string")) {
      return "(" + entry.path("type").asText() + ")";
    }
    String value = value(entry);
    if (!TerminalText.isText(value)) {
      return "(%d bytes that are no text)".formatted(TerminalText.encode(value).length);
    }
    return value.codePointCount(0, value.length()) > MAX_SHOWN
        ? value.substring(0, value.offsetByCodePoints(0, MAX_SHOWN - 1)) + "…"
        : value;
  }

  /** The time that a key has left; empty if it does not expire. */
  static String ttl(JsonNode entry) {
    if (!entry.has("ttlMillis")) {
      return "";
    }
    Duration left = Duration.ofSeconds(Math.ceilDiv(entry.path("ttlMillis").asLong(), 1000L));
    return left.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }
}
