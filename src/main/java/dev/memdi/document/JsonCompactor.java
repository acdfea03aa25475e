package dev.memdi.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteWriter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks a text against RFC 8259, and compacts it. A text that is compact already is not copied.
 */
final class JsonCompactor {
  /** Up to this many names, comparing all pairs is faster than sorting. */
  private static final int FEW_NAMES = 24;

  /** A shorter number is a finite double, unless its exponent has over two digits. */
  private static final int LONG_NUMBER = 200;

  private final byte[] in;
  private final DocumentBudget budget;
  private int at;
  private @Nullable ByteWriter out;
  private int copied; // the input before this offset is in the output
  private long[] names = new long[16]; // the hashes of the names in all open objects
  private int nameCount;
  private @Nullable NavigableSet<Integer> repeating; // where objects with equal hashes end
  private int deepest;

  JsonCompactor(Bytes text, DocumentBudget budget) {
    this.in = text.array();
    this.budget = budget;
  }

  /** Compacts the text as a value inside {@code depth} containers. */
  Bytes compact(int depth) {
    budget.work(in.length);
    checkEncoding();
    value(depth);
    if (token() >= 0) {
      throw error("expected the end of the text");
    }
    Bytes compact = out == null ? Bytes.wrap(in) : copyUpTo(at).toBytes();
    if (repeating == null) {
      return compact;
    }
    TextJoiner unique = new TextJoiner(budget);
    addWithoutRepeats(JsonValue.of(compact, budget), repeating, unique);
    return unique.join();
  }

  /** Such a file looks right in every editor, so the error must name the cause. */
  private void checkEncoding() {
    if (in.length >= 3 && in[0] == (byte) 0xEF && in[1] == (byte) 0xBB && in[2] == (byte) 0xBF) {
      throw error("the text begins with a byte order mark: save it as UTF-8 without one");
    } else if (in.length >= 2 && (in[0] == 0 || in[1] == 0 || (in[0] & 0xFE) == 0xFE)) {
      throw error("the text looks like UTF-16: save it as UTF-8");
    }
  }

  int deepest() {
    return deepest;
  }

  private void value(int depth) {
    switch (token()) {
      case '"' -> string();
      case '{' -> container(depth + 1, '}');
      case '[' -> container(depth + 1, ']');
      case 't' -> word("true");
      case 'f' -> word("false");
      case 'n' -> word("null");
      case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> number();
      default -> throw error("expected a value");
    }
  }

  private void container(int depth, char close) {
    if (depth > JsonText.MAX_DEPTH) {
      throw error("the document would be nested deeper than " + JsonText.MAX_DEPTH + " levels");
    }
    deepest = Math.max(deepest, depth);
    int firstName = nameCount;
    at++;
    if (token() != close) {
      do {
        if (close == '}') {
          name();
        }
        value(depth);
      } while (token() == ',' && take(','));
    }
    if (!take(close)) {
      throw error("expected ',' or '" + close + "'");
    }
    if (hasRepeats(firstName)) {
      budget.hold(DocumentBudget.ITEM_BYTES);
      repeating = repeating == null ? new TreeSet<>() : repeating;
      repeating.add(outputLength());
    }
    nameCount = firstName;
  }

  private void name() {
    if (token() != '"') {
      throw error("expected a name in double quotes");
    }
    if (nameCount == names.length) {
      budget.hold(2L * Long.BYTES * nameCount);
      names = Arrays.copyOf(names, 2 * nameCount);
    }
    int start = at;
    int startInOutput = outputLength();
    string();
    if (copied <= start) {
      names[nameCount++] = StringLiterals.hash(in, start, at);
    } else {
      ByteWriter rewritten = copyUpTo(at);
      names[nameCount++] = StringLiterals.hash(rewritten.array(), startInOutput, rewritten.size());
    }
    if (token() != ':') {
      throw error("expected ':'");
    }
    at++;
  }

  private boolean hasRepeats(int first) {
    boolean sorts = nameCount - first > FEW_NAMES;
    if (sorts) {
      Arrays.sort(names, first, nameCount);
    }
    for (int i = first + 1; i < nameCount; i++) {
      for (int earlier = sorts ? i - 1 : first; earlier < i; earlier++) {
        if (names[earlier] == names[i]) {
          return true;
        }
      }
    }
    return false;
  }

  private static void addWithoutRepeats(
      JsonValue value, NavigableSet<Integer> repeating, TextJoiner text) {
    Integer nextEnd = repeating.higher(value.start());
    if (nextEnd == null || nextEnd > value.end()) {
      text.add(value);
      return;
    }
    text.open(value.isObject());
    for (JsonValue child : value.isObject() ? value.members().values() : value.children()) {
      if (value.isObject()) {
        text.name(child.quotedName());
      }
      addWithoutRepeats(child, repeating, text);
    }
    text.close(value.isObject());
  }

  private void string() {
    at = StringLiterals.endOfPlainAscii(in, at + 1);
    while (!take('"')) {
      int next = peek();
      if (next == '\\') {
        escape();
      } else if (next >= 0x80) {
        multibyte(next);
      } else {
        throw error(next < 0 ? "expected a closing quote" : "a control character needs an escape");
      }
      at = StringLiterals.endOfPlainAscii(in, at);
    }
  }

  /** The limits of the second byte exclude overlong forms and surrogates (RFC 3629, section 4). */
  private void multibyte(int first) {
    int length = first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
    int min = first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
    int max = first == 0xED ? 0x9F : first == 0xF4 ? 0x8F : 0xBF;
    boolean isValid = first >= 0xC2 && first <= 0xF4 && at + length <= in.length;
    for (int i = 1; isValid && i < length; i++) {
      int next = in[at + i] & 0xFF;
      isValid = i == 1 ? next >= min && next <= max : (next & 0xC0) == 0x80;
    }
    if (!isValid) {
      throw error("expected UTF-8");
    }
    at += length;
  }

  private void escape() {
    int start = at++;
    if (StringLiterals.ESCAPES.indexOf(peek()) >= 0) {
      at++;
      return;
    }
    int letter = take('/') ? '/' : codePoint();
    ByteWriter output = copyUpTo(start);
    for (byte each : Bytes.utf8(Character.toString(letter)).array()) {
      StringLiterals.escape(each, output);
    }
    copied = at;
  }

  private int codePoint() {
    char first = codeUnit();
    if (!Character.isSurrogate(first)) {
      return first;
    }
    char second = Character.isHighSurrogate(first) && take('\\') ? codeUnit() : ' ';
    if (!Character.isLowSurrogate(second)) {
      throw error("half of a surrogate pair is missing");
    }
    return Character.toCodePoint(first, second);
  }

  private char codeUnit() {
    if (!take('u')) {
      throw error("unknown escape");
    }
    int unit = 0;
    for (int i = 0; i < 4; i++) {
      if (!HexFormat.isHexDigit(peek())) {
        throw error("expected a hexadecimal digit");
      }
      unit = 16 * unit + HexFormat.fromHexDigit(in[at++]);
    }
    return (char) unit;
  }

  private void number() {
    int start = at;
    take('-');
    if (!take('0')) {
      digits();
    }
    if (take('.')) {
      digits();
    }
    boolean mayOverflow = at - start > LONG_NUMBER;
    if (take('e') || take('E')) {
      if (!take('-')) {
        take('+');
      }
      mayOverflow |= digits() > 2;
    }
    if (mayOverflow && Double.isInfinite(JsonNumbers.parse(Bytes.copyOf(in, start, at), budget))) {
      at = start;
      throw error("the number is out of range");
    }
  }

  private int digits() {
    int start = at;
    int end = start;
    while (end < in.length && in[end] >= '0' && in[end] <= '9') {
      end++;
    }
    if (end == start) {
      throw error("expected a digit");
    }
    at = end;
    return end - start;
  }

  private void word(String word) {
    for (int i = 0; i < word.length(); i++) {
      if (!take(word.charAt(i))) {
        throw error("expected '" + word + "'");
      }
    }
  }

  /** Drops white space, and then peeks. */
  private int token() {
    int next = peek();
    if (next > ' ' || !isSpace(next)) {
      return next;
    }
    copyUpTo(at);
    while (isSpace(peek())) {
      at++;
    }
    copied = at;
    return peek();
  }

  static boolean isSpace(int letter) {
    return letter == ' ' || letter == '\n' || letter == '\r' || letter == '\t';
  }

  private int peek() {
    return at < in.length ? in[at] & 0xFF : -1;
  }

  private boolean take(char expected) {
    if (peek() != expected) {
      return false;
    }
    at++;
    return true;
  }

  private int outputLength() {
    return (out == null ? 0 : out.size()) + at - copied;
  }

  private ByteWriter copyUpTo(int end) {
    if (out == null) {
      budget.hold(in.length);
      out = new ByteWriter(in.length); // compacting never lengthens a text
    }
    out.putRaw(in, copied, end - copied);
    copied = end;
    return out;
  }

  private DocumentException error(String reason) {
    return new DocumentException("JSON", at, reason);
  }
}
