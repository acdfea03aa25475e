package dev.memdi.lua.library;

import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaBuffer;
import dev.memdi.lua.LuaBuiltin;
import dev.memdi.lua.LuaFunction;
import dev.memdi.lua.LuaLibrary;
import dev.memdi.lua.LuaLimits;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaValues;
import org.jspecify.annotations.Nullable;

/** The table {@code string}. Letters are those of ASCII. */
final class StringLibrary {
  private StringLibrary() {}

  static LuaTable build() {
    return new LuaLibrary()
        .function("len", (_, args) -> (double) args.string(1).length())
        .function("sub", StringLibrary::sub)
        .function("byte", StringLibrary::codes)
        .function("char", StringLibrary::fromCodes)
        .function("rep", StringLibrary::repeat)
        .function("reverse", StringLibrary::reverse)
        .function("lower", (lua, args) -> switchCase(lua, args.string(1), 'A'))
        .function("upper", (lua, args) -> switchCase(lua, args.string(1), 'a'))
        .function("format", (lua, args) -> new StringFormat(lua, args).run())
        .function("find", (lua, args) -> search(lua, args, true))
        .function("match", (lua, args) -> search(lua, args, false))
        .function("gmatch", StringLibrary::matches)
        .function("gfind", StringLibrary::matches)
        .function("gsub", StringLibrary::replace)
        .build();
  }

  /** A negative position counts from the end. */
  private static long position(long given, String text) {
    return Math.max(0, given < 0 ? given + text.length() + 1 : given);
  }

  private static Object sub(LuaState lua, LuaArgs args) {
    String text = args.string(1);
    long first = Math.max(1, position(args.integer(2), text));
    long last = Math.min(text.length(), position(args.integer(3, -1), text));
    if (first > last) {
      return "";
    }
    lua.allocateString(last - first + 1);
    return text.substring((int) first - 1, (int) last);
  }

  private static Object codes(LuaState lua, LuaArgs args) {
    String text = args.string(1);
    long given = position(args.integer(2, 1), text);
    long first = Math.max(1, given);
    long last = Math.min(text.length(), position(args.integer(3, given), text));
    int count = (int) Math.max(0, last - first + 1);
    if (count + args.count() > LuaLimits.RESULTS) {
      throw lua.error("stack overflow (string slice too long)");
    }
    lua.allocateValues(count);
    Object[] codes = new Object[count];
    for (int i = 0; i < count; i++) {
      codes[i] = (double) text.charAt((int) first - 1 + i);
    }
    return codes;
  }

  private static Object fromCodes(LuaState lua, LuaArgs args) {
    LuaBuffer text = new LuaBuffer(lua);
    for (int i = 1; i <= args.count(); i++) {
      int code = (int) args.integer(i);
      if (code < 0 || code > 255) {
        throw args.error(i, "invalid value");
      }
      text.append((char) code);
    }
    return text.toString();
  }

  private static Object repeat(LuaState lua, LuaArgs args) {
    String text = args.string(1);
    int count = Math.clamp(args.integer(2), 0, Integer.MAX_VALUE);
    lua.allocateString((long) text.length() * count);
    return text.repeat(count);
  }

  private static Object reverse(LuaState lua, LuaArgs args) {
    String text = args.string(1);
    lua.allocateString(2L * text.length());
    lua.step(text.length() / 2);
    return new StringBuilder(text).reverse().toString();
  }

  /** Changes the letters of the alphabet that starts with {@code a}. */
  private static Object switchCase(LuaState lua, String text, char a) {
    lua.allocateString(2L * text.length());
    lua.step(text.length() / 2);
    byte[] bytes = LuaValues.bytes(text);
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] >= a && bytes[i] < a + 26) {
        bytes[i] = (byte) (bytes[i] ^ ('a' - 'A'));
      }
    }
    return LuaValues.text(bytes);
  }

  private static @Nullable Object search(LuaState lua, LuaArgs args, boolean wantsPositions) {
    String text = args.string(1);
    String pattern = args.string(2);
    int from = Math.clamp(position(args.integer(3, 1), text) - 1, 0, text.length());
    if (wantsPositions && (LuaValues.isTrue(args.get(4)) || LuaPattern.isPlain(lua, pattern))) {
      int start = indexOf(lua, text, pattern, from);
      return start < 0 ? null : LuaValues.several(start + 1.0, (double) start + pattern.length());
    }
    LuaPattern matcher = new LuaPattern(lua, text, pattern, true);
    if (!matcher.find(from)) {
      return null;
    }
    return wantsPositions ? matcher.positionsAndCaptures() : matcher.captures();
  }

  /** The search of the JDK can be quadratic, and would not be charged for it. */
  private static int indexOf(LuaState lua, String text, String part, int from) {
    if (part.isEmpty()) {
      return from;
    }
    for (int at = from; at <= text.length() - part.length(); at++) {
      int candidate = text.indexOf(part.charAt(0), at);
      lua.step(2 + ((candidate < 0 ? text.length() : candidate) - at + part.length()) / 32);
      if (candidate < 0 || text.startsWith(part, candidate)) {
        return candidate;
      }
      at = candidate;
    }
    return -1;
  }

  private static Object matches(LuaState lua, LuaArgs args) {
    String text = args.string(1);
    String pattern = args.string(2);
    int[] from = {0};
    LuaBuiltin.Body next =
        (_, _) -> {
          LuaPattern matcher = new LuaPattern(lua, text, pattern, false);
          if (!matcher.find(from[0])) {
            return LuaValues.NONE;
          }
          from[0] = Math.max(matcher.end(), matcher.start() + 1);
          return matcher.captures();
        };
    return lua.newFunction(next, text, pattern);
  }

  private static Object replace(LuaState lua, LuaArgs args) {
    String text = args.string(1);
    LuaPattern matcher = new LuaPattern(lua, text, args.string(2), true);
    int max = (int) args.integer(4, text.length() + 1L);
    Object with = args.get(3);
    String template = lua.toText(with);
    if (template == null && !(with instanceof LuaTable || with instanceof LuaFunction)) {
      throw args.error(3, "string/function/table expected");
    }
    LuaBuffer out = new LuaBuffer(lua);
    int copied = 0;
    int count = 0;
    for (int from = 0; count < max && matcher.find(from); count++) {
      out.append(text, copied, matcher.start());
      if (template != null) {
        expand(template, matcher, out);
      } else {
        out.append(replacement(lua, with, matcher));
      }
      copied = matcher.end();
      from = matcher.isAnchored() ? text.length() + 1 : Math.max(copied, matcher.start() + 1);
    }
    return LuaValues.several(out.append(text, copied, text.length()).toString(), (double) count);
  }

  private static void expand(String template, LuaPattern matcher, LuaBuffer out) {
    for (int i = 0; i < template.length(); i++) {
      char c = template.charAt(i);
      if (c != '%') {
        out.append(c);
        continue;
      }
      c = ++i < template.length() ? template.charAt(i) : '\0';
      if (c < '0' || c > '9') {
        out.append(c);
      } else {
        Object part = c == '0' ? matcher.matched() : matcher.capture(c - '1');
        out.append(part instanceof Double at ? String.valueOf(at.intValue()) : (String) part);
      }
    }
  }

  private static String replacement(LuaState lua, @Nullable Object with, LuaPattern matcher) {
    Object value =
        with instanceof LuaTable
            ? lua.index(with, matcher.capture(0))
            : LuaValues.first(lua.call(with, matcher.captures()));
    String text = LuaValues.isTrue(value) ? lua.toText(value) : matcher.matched();
    if (text == null) {
      throw lua.error("invalid replacement value (a " + LuaValues.typeName(value) + ")");
    }
    return text;
  }
}
