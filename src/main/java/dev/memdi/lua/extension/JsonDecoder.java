package dev.memdi.lua.extension;

import dev.memdi.lua.LuaBuffer;
import dev.memdi.lua.LuaError;
import dev.memdi.lua.LuaNumbers;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaUserdata;
import dev.memdi.lua.LuaValues;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads one JSON text. As in Redis, a zero byte ends it, and numbers are those of C. */
final class JsonDecoder {
  private static final Pattern NUMBER =
      Pattern.compile(
          "[-+]?+(?:0x(?:\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++)(?:p[-+]?+\\d++)?+"
              + "|(?:\\d++\\.?+\\d*+|\\.\\d++)(?:e[-+]?+\\d++)?+|inf(?:inity)?+|nan)",
          Pattern.CASE_INSENSITIVE);

  /** The starts of numbers that C has and JSON does not. */
  private static final Pattern NOT_JSON =
      Pattern.compile("\\+|-?+(?:0[x\\d]|inf|nan)", Pattern.CASE_INSENSITIVE);

  private static final int EXACT_DIGITS = 15;

  private final LuaState lua;
  private final JsonSettings settings;
  private final String text;
  private int at;

  JsonDecoder(LuaState lua, JsonSettings settings, String text) {
    this.lua = lua;
    this.settings = settings;
    this.text = text;
  }

  Object decode() {
    if (text.length() > 1 && (peek(0) == 0 || peek(1) == 0)) {
      throw lua.error("JSON parser does not support UTF-16 or UTF-32");
    }
    lua.step(text.length() / 4);
    Object value = value(1);
    if (next() != 0) {
      throw unexpected("the end");
    }
    return value;
  }

  private Object value(int depth) {
    lua.step(6);
    char first = next();
    if (first != '{' && first != '[') {
      Object plain = plain("value");
      if (plain == null) {
        throw unexpected("value");
      }
      return plain;
    }
    at++;
    if (depth > settings.decodeDepth) {
      throw lua.error("Found too many nested data structures (" + depth + ") at character " + at);
    }
    ExtensionLibraries.checkDepth(lua, depth);
    LuaTable table = lua.newTable();
    char last = first == '{' ? '}' : ']';
    if (skip(last)) {
      return table;
    }
    int index = 0;
    do {
      if (first == '{') {
        table.set(key(), value(depth + 1));
      } else {
        table.set(++index, value(depth + 1));
      }
    } while (skip(','));
    if (!skip(last)) {
      throw unexpected(first == '{' ? "comma or object end" : "comma or array end");
    }
    return table;
  }

  private String key() {
    if (next() != '"') {
      throw unexpected("object key string");
    }
    String key = string("object key string");
    if (!skip(':')) {
      throw unexpected("colon");
    }
    return key;
  }

  /** A value that is no table; null at a punctuation mark or the end. */
  private @Nullable Object plain(String expected) {
    char first = peek(0);
    if (first == '"') {
      return string(expected);
    } else if ("{}[]:,\0".indexOf(first) >= 0) {
      return null;
    } else if (first == '-' || isDigit(first)) {
      return number(expected);
    } else if (skipWord("true") || skipWord("false")) {
      return first == 't';
    } else if (skipWord("null")) {
      return LuaUserdata.NULL;
    } else if (settings.decodesInvalid && ahead(NOT_JSON).lookingAt()) {
      return number(expected);
    }
    throw error(expected, "invalid token");
  }

  private Double number(String expected) {
    lua.allocateValues(1);
    long whole = 0;
    int digits = 0;
    for (; digits < EXACT_DIGITS && isDigit(peek(digits)); digits++) {
      whole = 10 * whole + peek(digits) - '0';
    }
    if (digits > 0 && peek(0) != '0' && ",]} \0".indexOf(peek(digits)) >= 0) {
      at += digits;
      return (double) whole;
    }
    Matcher match = ahead(NUMBER);
    boolean isAllowed = settings.decodesInvalid || !ahead(NOT_JSON).lookingAt();
    Double number = isAllowed && match.lookingAt() ? LuaNumbers.parse(lua, match.group()) : null;
    if (number == null) {
      throw error(expected, "invalid number");
    }
    at = match.end();
    return number;
  }

  private String string(String expected) {
    LuaBuffer unescaped = null;
    int plain = ++at;
    while (peek(0) != '"') {
      if (peek(0) == 0) {
        throw error(expected, "unexpected end of string");
      } else if (peek(0) == '\\') {
        unescaped = unescaped == null ? new LuaBuffer(lua) : unescaped;
        unescaped.append(text, plain, at).append(escape(expected));
        plain = at;
      } else {
        at++;
      }
    }
    int end = at++;
    if (unescaped != null) {
      return unescaped.append(text, plain, end).toString();
    }
    lua.allocateString(end - plain);
    return text.substring(plain, end);
  }

  private String escape(String expected) {
    lua.step(8);
    if (peek(1) != 'u') {
      int letter = JsonEncoder.LETTERS.indexOf(peek(1));
      if (letter < 0) {
        throw error(expected, "invalid escape code");
      }
      at += 2;
      return JsonEncoder.ESCAPED.substring(letter, letter + 1);
    }
    int code = codeUnit(0);
    if (code >= 0 && Character.isSurrogate((char) code)) {
      int low = codeUnit(6);
      boolean isPair = low >= 0 && Character.isSurrogatePair((char) code, (char) low);
      code = isPair ? Character.toCodePoint((char) code, (char) low) : -1;
    }
    if (code < 0) {
      throw error(expected, "invalid unicode escape code");
    }
    at += 6 * Character.charCount(code);
    return LuaValues.text(Character.toString(code).getBytes(StandardCharsets.UTF_8));
  }

  /** The number in an escape with four hexadecimal digits; -1 if there is none. */
  private int codeUnit(int offset) {
    for (int i = 2; i < 6; i++) {
      if (!HexFormat.isHexDigit(peek(offset + i))) {
        return -1;
      }
    }
    int from = at + offset;
    return text.startsWith("\\u", from) ? HexFormat.fromHexDigits(text, from + 2, from + 6) : -1;
  }

  /** Redis names the token that it has found, or the fault in that token. */
  private LuaError unexpected(String expected) {
    int start = at;
    String found =
        switch (plain(expected)) {
          case String _ -> "STRING";
          case Double _ -> "NUMBER";
          case Boolean _ -> "BOOLEAN";
          case LuaUserdata _ -> "NULL";
          case null, default ->
              List.of("OBJ_BEGIN", "OBJ_END", "ARR_BEGIN", "ARR_END", "COLON", "COMMA", "END")
                  .get("{}[]:,\0".indexOf(peek(0)));
        };
    at = start;
    return error(expected, "T_" + found);
  }

  private LuaError error(String expected, String found) {
    return lua.error("Expected " + expected + " but found " + found + " at character " + (at + 1));
  }

  private Matcher ahead(Pattern pattern) {
    lua.step(20);
    return pattern.matcher(text).region(at, text.length());
  }

  private boolean skipWord(String word) {
    boolean found = text.startsWith(word, at);
    at += found ? word.length() : 0;
    return found;
  }

  private boolean skip(char mark) {
    boolean found = next() == mark;
    at += found ? 1 : 0;
    return found;
  }

  /** Moves to the next byte that is no white space, and returns it. */
  private char next() {
    char c = peek(0);
    for (; c == ' ' || c == '\t' || c == '\n' || c == '\r'; c = peek(0)) {
      at++;
    }
    return c;
  }

  private char peek(int offset) {
    return at + offset < text.length() ? text.charAt(at + offset) : 0;
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }
}
