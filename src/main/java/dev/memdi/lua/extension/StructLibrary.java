package dev.memdi.lua.extension;

import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaBuffer;
import dev.memdi.lua.LuaLibrary;
import dev.memdi.lua.LuaLimits;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import java.util.ArrayList;
import java.util.List;

/** {@code struct}: packs values into the bytes of a C structure, and unpacks them. */
final class StructLibrary {
  private StructLibrary() {}

  static LuaTable build() {
    return new LuaLibrary()
        .function("pack", StructLibrary::pack)
        .function("unpack", StructLibrary::unpack)
        .function("size", StructLibrary::size)
        .build();
  }

  private static Object pack(LuaState lua, LuaArgs args) {
    StructFormat format = new StructFormat(lua, args);
    LuaBuffer out = new LuaBuffer(lua);
    int index = 2;
    while (format.next()) {
      out.append("\0".repeat(format.padding(out.length())));
      switch (format.option()) {
        case 'x' -> out.append('\0');
        case 'b', 'B', 'h', 'H', 'i', 'I', 'l', 'L', 'T', 'f', 'd' -> {
          long bits = bits(format.option(), given(args, index, "number").number(index++));
          for (int i = 0; i < format.size(); i++) {
            out.append(
                (char) (format.shift(i) < Long.SIZE ? (bits >>> format.shift(i)) & 0xff : 0));
          }
        }
        case 'c', 's' -> {
          String text = given(args, index, "string").string(index++);
          if (text.length() < format.size()) {
            throw args.error(index, "string too short");
          }
          out.append(text, 0, format.size() == 0 ? text.length() : format.size());
          out.append(format.option() == 's' ? "\0" : "");
        }
        default -> format.control();
      }
    }
    return out.toString();
  }

  /** Redis calls a missing argument nil here. */
  private static LuaArgs given(LuaArgs args, int index, String type) {
    if (index > args.count()) {
      throw args.error(index, type + " expected, got nil");
    }
    return args;
  }

  private static long bits(char option, double number) {
    if (option == 'f') {
      return Float.floatToRawIntBits((float) number);
    } else if (option == 'd') {
      return Double.doubleToRawLongBits(number);
    } else if (number >= 0x1p63) {
      return number < 0x1p64 ? (long) (number - 0x1p64) : 0;
    }
    return Double.isNaN(number) ? Long.MIN_VALUE : (long) number;
  }

  private static Object unpack(LuaState lua, LuaArgs args) {
    StructFormat format = new StructFormat(lua, args);
    String data = args.string(2);
    long at = args.integer(3, 1) - 1;
    if (at == -1) {
      throw args.error(3, "offset must be 1 or greater");
    }
    List<Object> values = new ArrayList<>();
    while (format.next()) {
      at += format.padding(at);
      int from = (int) at;
      at += within(args, data, at, format.size());
      if (values.size() + args.count() + 2 > LuaLimits.RESULTS) {
        throw lua.error("stack overflow (too many results)");
      }
      lua.allocateValues(1);
      switch (format.option()) {
        case 'x' -> {}
        case 'b', 'B', 'h', 'H', 'i', 'I', 'l', 'L', 'T', 'f', 'd' ->
            values.add(number(format, data, from));
        case 'c' -> {
          if (format.size() == 0) {
            Double length = values.isEmpty() ? null : lua.toNumber(values.removeLast());
            if (length == null) {
              throw lua.error("format 'c0' needs a previous size");
            }
            at += within(args, data, at, length.isNaN() ? -1 : length.longValue());
          }
          lua.allocateString(at - from);
          values.add(data.substring(from, (int) at));
        }
        case 's' -> {
          int end = data.indexOf(0, from);
          lua.allocateString((end < 0 ? data.length() : end) - from);
          if (end < 0) {
            throw lua.error("unfinished string in data");
          }
          values.add(data.substring(from, end));
          at = end + 1L;
        }
        default -> format.control();
      }
    }
    values.add((double) (at + 1));
    return values.toArray();
  }

  private static long within(LuaArgs args, String data, long from, long size) {
    if (from < 0 || size < 0 || size > data.length() - from) {
      throw args.error(2, "data string too short");
    }
    return size;
  }

  private static double number(StructFormat format, String data, int from) {
    long bits = 0;
    for (int i = 0; i < format.size(); i++) {
      bits |= format.shift(i) < Long.SIZE ? (long) data.charAt(from + i) << format.shift(i) : 0;
    }
    int unused = Math.max(0, Long.SIZE - 8 * format.size());
    return switch (format.option()) {
      case 'f' -> Float.intBitsToFloat((int) bits);
      case 'd' -> Double.longBitsToDouble(bits);
      case 'b', 'h', 'i', 'l' -> (double) ((bits << unused) >> unused);
      default -> bits < 0 ? 2.0 * (double) ((bits >>> 1) | (bits & 1)) : (double) bits;
    };
  }

  private static Object size(LuaState lua, LuaArgs args) {
    StructFormat format = new StructFormat(lua, args);
    long size = 0;
    while (format.next()) {
      char option = format.option();
      if (option == 's' || (option == 'c' && format.size() == 0)) {
        throw args.error(1, "option '" + (option == 's' ? "s" : "c0") + "' has no fixed size");
      }
      size += (long) format.padding(size) + format.size();
      if (option > 'z' || !Character.isLetterOrDigit(option)) {
        format.control();
      }
    }
    return (double) size;
  }
}
