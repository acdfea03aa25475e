package dev.memdi.lua.extension;

import dev.memdi.lua.LuaError;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import org.jspecify.annotations.Nullable;

/** Reads values of MessagePack. It allocates for the bytes that it finds, not for stated sizes. */
final class MessagePackDecoder {
  private final LuaState lua;
  private final String data;
  private int at;

  MessagePackDecoder(LuaState lua, String data, int offset) {
    this.lua = lua;
    this.data = data;
    this.at = offset;
  }

  int position() {
    return at;
  }

  @Nullable Object value(int depth) {
    lua.step(4);
    lua.allocateValues(1);
    int tag = (int) take(1);
    if (tag < 0x80 || tag >= 0xe0) {
      return (double) (byte) tag;
    } else if (tag < 0xa0) {
      return table(tag >= 0x90, tag & 0x0f, depth + 1);
    } else if (tag < 0xc0) {
      return string(tag & 0x1f);
    }
    return switch (tag) {
      case 0xc0 -> null;
      case 0xc2, 0xc3 -> tag == 0xc3;
      case 0xca -> (double) Float.intBitsToFloat((int) take(Float.BYTES));
      case 0xcb -> Double.longBitsToDouble(take(Double.BYTES));
      case 0xcc, 0xcd, 0xce, 0xcf -> (double) take(1 << (tag - 0xcc)); // 2^63 wraps, as in Redis
      case 0xd0 -> (double) (byte) take(1);
      case 0xd1 -> (double) (short) take(2);
      case 0xd2 -> (double) (int) take(4);
      case 0xd3 -> (double) take(8);
      case 0xd9, 0xda, 0xdb -> string(take(1 << (tag - 0xd9)));
      case 0xdc, 0xdd -> table(true, take(2 << (tag - 0xdc)), depth + 1);
      case 0xde, 0xdf -> table(false, take(2 << (tag - 0xde)), depth + 1);
      default -> throw lua.error("Bad data format in input.");
    };
  }

  private LuaTable table(boolean isArray, long count, int depth) {
    ExtensionLibraries.checkDepth(lua, depth);
    LuaTable table = lua.newTable();
    for (long i = 1; i <= count; i++) {
      if (isArray) {
        table.set((int) i, value(depth));
        continue;
      }
      Object key = value(depth);
      Object value = value(depth);
      if (key == null || (key instanceof Double number && number.isNaN())) {
        throw new LuaError("table index is " + (key == null ? "nil" : "NaN"));
      }
      table.set(key, value);
    }
    return table;
  }

  private String string(long length) {
    int from = skip(length);
    lua.allocateString(length);
    return data.substring(from, at);
  }

  private long take(int bytes) {
    long bits = 0;
    for (int i = skip(bytes); i < at; i++) {
      bits = bits << 8 | data.charAt(i);
    }
    return bits;
  }

  /** Returns where the skipped bytes start. */
  private int skip(long bytes) {
    if (bytes > data.length() - at) {
      throw lua.error("Missing bytes in input.");
    }
    int from = at;
    at += (int) bytes;
    return from;
  }
}
