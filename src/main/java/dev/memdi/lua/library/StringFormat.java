package dev.memdi.lua.library;

import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaBuffer;
import dev.memdi.lua.LuaNumbers;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaValues;
import java.util.Locale;

/** {@code string.format}, with the conversions of C's {@code printf}. */
final class StringFormat {
  private static final String FLAGS = "-+ #0";

  /** Lua copies a longer string as it is; a shorter one ends at its first zero byte. */
  private static final int LONG_STRING = 100;

  private final LuaState lua;
  private final LuaArgs args;
  private final String format;
  private final LuaBuffer out;
  private int at;
  private String flags = "";
  private int width;

  /** -1 if there is none. */
  private int precision;

  StringFormat(LuaState lua, LuaArgs args) {
    this.lua = lua;
    this.args = args;
    this.format = args.string(1);
    this.out = new LuaBuffer(lua);
  }

  String run() {
    int argument = 1;
    for (int percent; (percent = format.indexOf('%', at)) >= 0; at++) {
      out.append(format, at, percent);
      at = percent + 1;
      if (peek() == '%') {
        out.append('%');
      } else if (++argument > args.count()) {
        throw args.error(argument, "no value");
      } else {
        lua.step(12);
        readOptions();
        convert(peek(), argument);
      }
    }
    return out.append(format, at, format.length()).toString();
  }

  private void readOptions() {
    int start = at;
    while (FLAGS.indexOf(peek()) >= 0) {
      if (++at - start > FLAGS.length()) {
        throw lua.error("invalid format (repeated flags)");
      }
    }
    flags = format.substring(start, at);
    width = readNumber();
    precision = -1;
    if (peek() == '.') {
      at++;
      precision = readNumber();
    }
  }

  private int readNumber() {
    int number = 0;
    for (int digits = 1; peek() >= '0' && peek() <= '9'; digits++) {
      if (digits > 2) {
        throw lua.error("invalid format (width or precision too long)");
      }
      number = 10 * number + format.charAt(at++) - '0';
    }
    return number;
  }

  private void convert(char conversion, int argument) {
    switch (conversion) {
      case 'd', 'i' -> {
        long number = args.integer(argument);
        whole(sign(number < 0), Long.toUnsignedString(number < 0 ? -number : number));
      }
      case 'o', 'u', 'x', 'X' -> unsigned(conversion, argument);
      case 'e', 'E', 'f', 'g', 'G' -> fraction(conversion, args.number(argument));
      case 'c' -> character(args.number(argument));
      case 's' -> string(args.string(argument));
      case 'q' -> quoted(args.string(argument));
      default ->
          throw lua.error(
              "invalid option '%" + (conversion == 0 ? "" : conversion) + "' to 'format'");
    }
  }

  private void unsigned(char conversion, int argument) {
    double given = args.number(argument);
    long number =
        given >= 0x1p64 ? 0 : given >= 0x1p63 ? (long) (given - 0x1p64) : args.integer(argument);
    String digits =
        Long.toUnsignedString(number, conversion == 'o' ? 8 : conversion == 'u' ? 10 : 16);
    if (has('#') && conversion == 'o') {
      precision = precision < 0 ? precision : Math.max(1, precision);
      digits = number == 0 ? digits : "0" + digits;
    }
    boolean hasPrefix = has('#') && number != 0 && (conversion == 'x' || conversion == 'X');
    whole(
        hasPrefix ? "0" + conversion : "",
        conversion == 'X' ? digits.toUpperCase(Locale.ROOT) : digits);
  }

  private void whole(String prefix, String digits) {
    String zeros = "0".repeat(Math.max(0, precision - digits.length()));
    pad(prefix, precision == 0 && digits.equals("0") ? "" : zeros + digits, precision < 0);
  }

  private void fraction(char conversion, double number) {
    char lower = Character.toLowerCase(conversion);
    String text = LuaNumbers.format(lua, number, lower, precision < 0 ? 6 : precision, has('#'));
    boolean negative = text.startsWith("-");
    String digits = negative ? text.substring(1) : text;
    pad(
        sign(negative),
        lower == conversion ? digits : digits.toUpperCase(Locale.ROOT),
        Double.isFinite(number));
  }

  /** Lua drops a zero byte, and the padding behind it. */
  private void character(double number) {
    int code = Math.abs(number) < 0x1p31 ? (int) number & 0xFF : 0;
    if (code == 0) {
      width = has('-') ? 0 : width - 1;
    }
    pad("", code == 0 ? "" : String.valueOf((char) code), false);
  }

  private void string(String text) {
    if (precision < 0 && text.length() >= LONG_STRING) {
      out.append(text);
      return;
    }
    String shown = precision < 0 ? text : text.substring(0, Math.min(precision, text.length()));
    pad("", LuaValues.beforeZero(shown), false);
  }

  private void quoted(String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '"', '\\', '\n' -> out.append('\\').append(c);
        case '\r' -> out.append("\\r");
        case '\0' -> out.append("\\000");
        default -> out.append(c);
      }
    }
    out.append('"');
  }

  private String sign(boolean negative) {
    return negative ? "-" : has('+') ? "+" : has(' ') ? " " : "";
  }

  private void pad(String prefix, String text, boolean allowsZeros) {
    int missing = Math.max(0, width - prefix.length() - text.length());
    if (has('-')) {
      out.append(prefix).append(text).append(" ".repeat(missing));
    } else if (has('0') && allowsZeros) {
      out.append(prefix).append("0".repeat(missing)).append(text);
    } else {
      out.append(" ".repeat(missing)).append(prefix).append(text);
    }
  }

  private boolean has(char flag) {
    return flags.indexOf(flag) >= 0;
  }

  private char peek() {
    return at < format.length() ? format.charAt(at) : '\0';
  }
}
