package dev.memdi.lua;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Cuts a text into tokens. */
final class LuaLexer {
  static final String NAME = "<name>";
  static final String STRING = "<string>";
  static final String NUMBER = "<number>";
  static final String END = "<eof>";

  /**
   * @param kind one of the constants, or the keyword or symbol itself
   * @param text as an error shows it
   * @param value of a string or a number
   */
  record Token(String kind, String text, @Nullable Object value) {}

  private static final int EOF = -1;
  private static final int STEPS_PER_TOKEN = 24;

  private final LuaState lua;
  private final String text;
  private final String label;

  /** Equal strings become one object, which tables compare at once. */
  private final Map<String, String> strings = new HashMap<>();

  private int at;
  private int line = 1;
  private int lastLine = 1;
  private Token token;
  private @Nullable Token ahead;

  LuaLexer(LuaState lua, String text, String label) {
    this.lua = lua;
    this.text = text;
    this.label = label;
    this.token = new Token(END, END, null);
    lua.step(text.length());
    advance();
  }

  String kind() {
    return token.kind();
  }

  boolean is(String kind) {
    return token.kind().equals(kind);
  }

  /** The kind of the token after the current one. */
  String kindAhead() {
    if (ahead == null) {
      ahead = scan();
    }
    return ahead.kind();
  }

  /** Returns the current token, and goes to the next. */
  Token advance() {
    Token taken = token;
    lastLine = line;
    token = ahead == null ? scan() : ahead;
    ahead = null;
    return taken;
  }

  int line() {
    return line;
  }

  /** The line of the token that was taken last. */
  int lastLine() {
    return lastLine;
  }

  LuaError error(String problem) {
    return new LuaError(label + ":" + line + ": " + problem);
  }

  LuaError errorAtToken(String problem) {
    return errorNear(problem, token.text());
  }

  private LuaError errorNear(String problem, String near) {
    return error(problem + " near '" + LuaValues.beforeZero(near) + "'");
  }

  private Token scan() {
    lua.step(STEPS_PER_TOKEN);
    skipSpaceAndComments();
    int c = peek(0);
    if (c == EOF) {
      return new Token(END, END, null);
    }
    if (isDigit(c) || (c == '.' && isDigit(peek(1)))) {
      return number();
    }
    if (isWordPart(c)) {
      return word();
    }
    if (c == '"' || c == '\'') {
      return quotedString(c);
    }
    if (c == '[' && (peek(1) == '[' || peek(1) == '=')) {
      int level = equalSigns();
      String equalSigns = "=".repeat(level);
      if (peek(level + 1) != '[') {
        throw errorNear("invalid long string delimiter", "[" + equalSigns);
      }
      String value = intern(longText(level, "string"));
      return new Token(STRING, "[" + equalSigns + "[" + value + "]" + equalSigns + "]", value);
    }
    int length = 1;
    if (c == '.' && peek(1) == '.') {
      length = peek(2) == '.' ? 3 : 2;
    } else if (peek(1) == '=' && "=<>~".indexOf(c) >= 0) {
      length = 2;
    }
    String symbol = text.substring(at, at + length);
    at += length;
    return new Token(symbol, c < ' ' || c == 127 ? "char(" + c + ")" : symbol, null);
  }

  private void skipSpaceAndComments() {
    while (true) {
      int c = peek(0);
      if (isNewline(c)) {
        newline();
      } else if (c == ' ' || (c >= '\t' && c <= '\r')) {
        at++;
      } else if (c == '-' && peek(1) == '-') {
        at += 2;
        if (peek(0) == '[' && peek(equalSigns() + 1) == '[') {
          longText(equalSigns(), "comment");
          continue;
        }
        while (peek(0) != EOF && !isNewline(peek(0))) {
          at++;
        }
      } else {
        return;
      }
    }
  }

  private Token word() {
    int start = at;
    while (isWordPart(peek(0))) {
      at++;
    }
    String word = intern(text.substring(start, at));
    return switch (word) {
      case "and", "break", "do", "else", "elseif", "end", "false", "for", "function", "if", "in" ->
          new Token(word, word, null);
      case "local", "nil", "not", "or", "repeat", "return", "then", "true", "until", "while" ->
          new Token(word, word, null);
      default -> new Token(NAME, word, null);
    };
  }

  private Token number() {
    int start = at;
    while (isDigit(peek(0)) || peek(0) == '.') {
      at++;
    }
    if ((peek(0) == 'e' || peek(0) == 'E') && (peek(1) == '+' || peek(1) == '-')) {
      at += 2;
    }
    while (isWordPart(peek(0))) {
      at++;
    }
    String numeral = text.substring(start, at);
    Double value = LuaNumbers.parse(lua, numeral);
    if (value == null) {
      throw errorNear("malformed number", numeral);
    }
    return new Token(NUMBER, numeral, value);
  }

  private Token quotedString(int quote) {
    StringBuilder read = new StringBuilder().append((char) quote);
    for (at++; peek(0) != quote; ) {
      int c = peek(0);
      if (c == EOF || isNewline(c)) {
        throw errorNear("unfinished string", c == EOF ? END : read.toString());
      }
      at++;
      if (c != '\\') {
        read.append((char) c);
      } else if (peek(0) != EOF) {
        read.append(escape(read));
      }
    }
    at++;
    String value = intern(read.substring(1));
    return new Token(STRING, read.append((char) quote).toString(), value);
  }

  private char escape(StringBuilder read) {
    int c = peek(0);
    if (isNewline(c)) {
      newline();
      return '\n';
    }
    if (!isDigit(c)) {
      at++;
      int known = "abfnrtv".indexOf(c);
      return known < 0 ? (char) c : "\007\b\f\n\r\t\013".charAt(known);
    }
    int code = 0;
    for (int i = 0; i < 3 && isDigit(peek(0)); i++) {
      code = 10 * code + text.charAt(at++) - '0';
    }
    if (code > 255) {
      throw errorNear("escape sequence too large", read.toString());
    }
    return (char) code;
  }

  /** How many follow the current bracket. */
  private int equalSigns() {
    int count = 0;
    while (peek(count + 1) == '=') {
      count++;
    }
    return count;
  }

  private String longText(int level, String what) {
    at += level + 2;
    if (isNewline(peek(0))) {
      newline();
    }
    StringBuilder read = new StringBuilder();
    while (true) {
      int c = peek(0);
      if (c == EOF) {
        throw errorNear("unfinished long " + what, END);
      }
      if (c == ']' && equalSigns() == level && peek(level + 1) == ']') {
        at += level + 2;
        return read.toString();
      }

      if (isNewline(c)) {
        newline();
        read.append('\n');
      } else {
        read.append(text.charAt(at++));
      }
    }
  }

  private void newline() {
    at += isNewline(peek(1)) && peek(1) != peek(0) ? 2 : 1;
    line++;
  }

  /** A short name becomes the very key that a library has, so a lookup compares no bytes. */
  private String intern(String string) {
    return strings.computeIfAbsent(
        string, same -> same.length() < LuaState.BYTES_PER_STEP ? same.intern() : same);
  }

  private int peek(int offset) {
    return at + offset < text.length() ? text.charAt(at + offset) : EOF;
  }

  private static boolean isNewline(int c) {
    return c == '\n' || c == '\r';
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isWordPart(int c) {
    return isDigit(c) || c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }
}
