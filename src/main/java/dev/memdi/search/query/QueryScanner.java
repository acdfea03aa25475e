package dev.memdi.search.query;

import dev.memdi.api.Bytes;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.SearchException;
import dev.memdi.search.SearchNumbers;
import dev.memdi.search.TextTokenizer;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Supplier;

/** Reads the tokens of a query. The value of a parameter is one token, and is never scanned. */
final class QueryScanner {
  static final int END = -1;

  /** Each use of a parameter counts, since the parser copies or checks its value. */
  static final int MAX_BYTES = 1 << 20;

  private byte[] text;
  private final Map<Bytes, Bytes> parameters;
  private int at;
  private int tokenStart;
  private long bytes;

  QueryScanner(Bytes text, Map<Bytes, Bytes> parameters) {
    this.text = text.array();
    this.parameters = parameters;
    countBytes(text);
  }

  /** Continues with another text, which counts towards the same limit. */
  void restart(Bytes other) {
    text = other.array();
    at = 0;
    tokenStart = 0;
    countBytes(other);
  }

  /** The byte so many places ahead, or {@link #END}. */
  int peek(int ahead) {
    return at + ahead < text.length ? text[at + ahead] & 0xff : END;
  }

  /** Skips spaces, and returns the first byte of the next token. Errors then refer to it. */
  int peekToken() {
    while (TextTokenizer.isSpace(peek(0))) {
      at++;
    }
    tokenStart = at;
    return peek(0);
  }

  int tokenStart() {
    return tokenStart;
  }

  void skip() {
    at++;
  }

  /** Whether a token, which is given in lower case, comes next in any case. */
  boolean isAt(String token) {
    peekToken();
    for (int i = 0; i < token.length(); i++) {
      if (Character.toLowerCase(peek(i)) != token.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  boolean take(String token) {
    boolean matches = isAt(token);
    at += matches ? token.length() : 0;
    return matches;
  }

  /** Takes all tokens or none. */
  boolean takeAll(String... tokens) {
    peekToken();
    int start = at;
    boolean matches = Arrays.stream(tokens).allMatch(this::take);
    at = matches ? at : start;
    return matches;
  }

  /** Takes a byte that follows without a space. */
  boolean takeAdjacent(char letter) {
    boolean matches = peek(0) == letter;
    at += matches ? 1 : 0;
    return matches;
  }

  void expect(String token) {
    if (!take(token)) {
      throw error("expected '" + token + "'");
    }
  }

  boolean isWord(int ahead) {
    return at + ahead >= 0 && TextTokenizer.isWordAt(text, at + ahead);
  }

  boolean isParameter(int ahead) {
    return peek(ahead) == '$' && isWord(ahead + 1);
  }

  boolean isNegativeNumber() {
    int end = 1;
    while (peek(end) >= '0' && peek(end) <= '9') {
      end++;
    }
    return peek(0) == '-' && end > 1 && !isWord(end);
  }

  /** Whether the next word has an asterisk at its end. */
  boolean isPrefix() {
    return peek(TextTokenizer.endOfWord(text, at) - at) == '*';
  }

  Bytes word() {
    int start = at;
    at = TextTokenizer.endOfWord(text, isNegativeNumber() ? at + 1 : at);
    if (at == start) {
      throw error("expected a word");
    }
    return TextTokenizer.unescape(text, start, at);
  }

  /** A word that may have dots, as LangChain sends it. */
  Bytes fieldName() {
    int start = at;
    do {
      word();
    } while (takeAdjacent('.'));
    return TextTokenizer.unescape(text, start, at);
  }

  Bytes parameter() {
    expect("$");
    Bytes name = word();
    Bytes value = parameters.get(name);
    if (value == null) {
      throw new SearchException(
          "No such parameter `" + SearchException.show(name) + "` at offset " + tokenStart);
    }
    countBytes(value);
    return value;
  }

  /** Whether the next byte is a quote that is closed later. */
  boolean isQuoted() {
    return (peek(0) == '"' || peek(0) == '\'') && closingQuote() < text.length;
  }

  /** The text between quotes, with its backslashes. */
  Bytes quoted() {
    if (!isQuoted()) {
      throw error("the quote is not closed");
    }
    int start = at + 1;
    at = closingQuote() + 1;
    return Bytes.copyOf(text, start, at - 1);
  }

  /**
   * The text between quotes. A backslash escapes only punctuation and spaces, and otherwise stays.
   */
  Bytes quotedTag() {
    byte[] quoted = quoted().array();
    int length = 0;
    int from = 0;
    while (from < quoted.length) {
      boolean escapes =
          quoted[from] == '\\'
              && quoted[from + 1] >= 0
              && !Character.isLetterOrDigit(quoted[from + 1]);
      from += escapes ? 1 : 0;
      quoted[length++] = quoted[from++];
    }
    return Bytes.copyOf(quoted, 0, length);
  }

  private int closingQuote() {
    int end = at + 1;
    while (end < text.length && text[end] != text[at]) {
      end += text[end] == '\\' ? 2 : 1;
    }
    return end;
  }

  /** A parameter's value, or the text before any of the delimiters without spaces around it. */
  Bytes value(String delimiters, String what) {
    peekToken();
    if (isParameter(0)) {
      return parameter();
    }
    int end = at;
    while (at < text.length && delimiters.indexOf(peek(0)) < 0) {
      int letter = peek(0);
      at += letter == '\\' && peek(1) != END ? 2 : 1;
      end = TextTokenizer.isSpace(letter) ? end : at;
    }
    if (end == tokenStart) {
      throw error("expected " + what);
    }
    return TextTokenizer.unescape(text, tokenStart, end);
  }

  /** A value within brackets or of an attribute. Like a space, a comma may follow it. */
  Bytes argument(String what) {
    Bytes argument = value(" \t\r\n,;()[]{}", what);
    takeAdjacent(',');
    return argument;
  }

  String keyword(String what) {
    return SearchArguments.keywordOf(argument(what));
  }

  double number() {
    return number(() -> argument("a number"));
  }

  /** A number outside of brackets, which any operator may follow. */
  double bareNumber() {
    return number(() -> value(" \t\r\n;()[]{}|=@", "a number"));
  }

  private double number(Supplier<Bytes> token) {
    boolean isNegated = peekToken() == '-' && isParameter(1) && takeAdjacent('-');
    double number = SearchNumbers.parse(token.get());
    if (Double.isNaN(number)) {
      throw error("expected a number");
    }
    return isNegated ? 0 - number : number;
  }

  double nonNegative() {
    double number = number();
    if (number < 0) {
      throw error("expected a number that is not negative");
    }
    return number;
  }

  /** Larger counts than the largest {@code int} mean the same as that. */
  int count(int min) {
    double number = number();
    if (number < min || number % 1 != 0) {
      throw error("expected an integer of at least " + min);
    }
    return (int) number;
  }

  private void countBytes(Bytes more) {
    bytes += more.length();
    if (bytes > MAX_BYTES) {
      throw error("a query with its parameters is limited to " + MAX_BYTES + " bytes");
    }
  }

  SearchException unsupported(String name) {
    return error(String.valueOf(SearchException.unsupported(name).getMessage()));
  }

  SearchException error(String reason) {
    Bytes rest = Bytes.copyOf(text, tokenStart, Math.min(text.length, tokenStart + 16));
    String near = rest.isEmpty() ? "the end" : SearchException.show(rest);
    return new SearchException(
        "Syntax error at offset " + tokenStart + " near " + near + ": " + reason);
  }
}
