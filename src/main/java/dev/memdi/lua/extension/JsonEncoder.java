package dev.memdi.lua.extension;

import dev.memdi.lua.LuaBuffer;
import dev.memdi.lua.LuaError;
import dev.memdi.lua.LuaNumbers;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaUserdata;
import dev.memdi.lua.LuaValues;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Writes one value as JSON. Bytes above 127 pass unchanged. */
final class JsonEncoder {
  /** The bytes that have a short escape, and the letter of each. */
  static final String ESCAPED = "\"\\/\b\f\n\r\t";

  static final String LETTERS = "\"\\/bfnrt";

  private final LuaState lua;
  private final JsonSettings settings;
  private final LuaBuffer out;

  JsonEncoder(LuaState lua, JsonSettings settings) {
    this.lua = lua;
    this.settings = settings;
    this.out = new LuaBuffer(lua);
  }

  String encode(@Nullable Object value) {
    value(value, 0);
    return out.toString();
  }

  private void value(@Nullable Object value, int depth) {
    lua.step(4);
    switch (value) {
      case null -> out.append("null");
      case LuaUserdata _ -> out.append("null");
      case Boolean flag -> out.append(flag.toString());
      case Double number -> number(number);
      case String text -> string(text);
      case LuaTable table -> table(table, depth + 1);
      default -> throw cannot(value, "type not supported");
    }
  }

  private void table(LuaTable table, int depth) {
    if (depth > settings.encodeDepth) {
      throw lua.error("Cannot serialise, excessive nesting (" + depth + ")");
    }
    ExtensionLibraries.checkDepth(lua, depth);
    int length = arrayLength(table);
    if (length > 0) {
      for (int i = 0; i < length; i++) {
        out.append(i == 0 ? '[' : ',');
        value(table.get(i + 1), depth);
      }
      out.append(']');
      return;
    }
    out.append('{');
    String separator = "";
    for (int at = table.next(0); at > 0; at = table.next(at)) {
      out.append(separator);
      separator = ",";
      key(table.keyAt(at));
      value(table.valueAt(at), depth);
    }
    out.append('}');
  }

  /** The highest key of a table that is written as an array; 0 for an object. */
  private int arrayLength(LuaTable table) {
    double highest = 0;
    long count = 0;
    for (int at = table.next(0); at > 0; at = table.next(at)) {
      if (!(table.keyAt(at) instanceof Double key) || key < 1 || key != Math.floor(key)) {
        return 0;
      }
      lua.step(2);
      highest = Math.max(highest, key);
      count++;
    }
    if (highest > Integer.MAX_VALUE) {
      return 0;
    }
    if (settings.sparseRatio == 0
        || highest <= Math.max(count * settings.sparseRatio, settings.sparseSafe)) {
      return (int) highest;
    }
    if (!settings.convertsSparse) {
      throw cannot(table, "excessively sparse array");
    }
    return 0;
  }

  private void key(@Nullable Object key) {
    if (key instanceof String text) {
      string(text);
    } else if (key instanceof Double number) {
      out.append('"');
      number(number);
      out.append('"');
    } else {
      throw cannot(key, "table key must be a number or string");
    }
    out.append(':');
  }

  private void number(double number) {
    if (Double.isFinite(number)) {
      out.append(
          settings.precision == 14
              ? LuaNumbers.toText(lua, number)
              : LuaNumbers.format(lua, number, 'g', settings.precision));
      return;
    }
    out.append(
        switch (settings.encodesInvalid) {
          case OFF -> throw cannot(number, "must not be NaN or Inf");
          case ON -> Double.isNaN(number) ? "nan" : LuaNumbers.toText(lua, number);
          case NULL -> "null";
        });
  }

  private void string(String text) {
    lua.step(text.length() / 4);
    out.append('"');
    int plain = 0;
    for (int at = 0; at < text.length(); at++) {
      char c = text.charAt(at);
      if (c < ' ' || c == 0x7f || c == '"' || c == '\\' || c == '/') {
        out.append(text, plain, at).append('\\');
        int escape = ESCAPED.indexOf(c);
        if (escape >= 0) {
          out.append(LETTERS.charAt(escape));
        } else {
          out.append('u').append(HexFormat.of().toHexDigits(c));
        }
        plain = at + 1;
      }
    }
    out.append(text, plain, text.length()).append('"');
  }

  private LuaError cannot(@Nullable Object value, String why) {
    return lua.error("Cannot serialise " + LuaValues.typeName(value) + ": " + why);
  }
}
