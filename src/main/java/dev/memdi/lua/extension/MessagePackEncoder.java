package dev.memdi.lua.extension;

import dev.memdi.lua.LuaBuffer;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import org.jspecify.annotations.Nullable;

/** Writes values as MessagePack, each in its shortest form. */
final class MessagePackEncoder {
  /** Deeper tables become nil, as in Redis. That also ends a cycle. */
  private static final int DEEPEST = 16;

  private final LuaState lua;
  private final LuaBuffer out;

  MessagePackEncoder(LuaState lua) {
    this.lua = lua;
    this.out = new LuaBuffer(lua);
  }

  String bytes() {
    return out.toString();
  }

  void value(@Nullable Object value, int depth) {
    lua.step(4);
    switch (value) {
      case Boolean flag -> put(flag ? 0xc3 : 0xc2, 0, 0);
      case Double number -> number(number);
      case String text -> string(text);
      case LuaTable table when depth < DEEPEST -> table(table, depth + 1);
      case null, default -> put(0xc0, 0, 0);
    }
  }

  private void number(double number) {
    if (number == Math.rint(number) && number >= -0x1p63 && number < 0x1p63) {
      integer((long) number);
    } else if ((double) (float) number == number) {
      put(0xca, Float.floatToRawIntBits((float) number), Float.BYTES);
    } else {
      put(0xcb, Double.doubleToRawLongBits(number), Double.BYTES);
    }
  }

  private void integer(long number) {
    if (number >= -32 && number < 128) {
      put((int) number & 0xff, 0, 0);
      return;
    }
    long magnitude = number < 0 ? ~number << 1 : number; // the sign needs a bit
    int power = 0;
    while (power < 3 && magnitude >>> (8 << power) != 0) {
      power++;
    }
    put((number < 0 ? 0xd0 : 0xcc) + power, number, 1 << power);
  }

  private void string(String text) {
    int length = text.length();
    if (length < 32) {
      put(0xa0 + length, 0, 0);
    } else if (length < 256) {
      put(0xd9, length, 1);
    } else {
      size(0xda, length);
    }
    out.append(text);
  }

  /** A table is an array if its keys are 1 to n. */
  private void table(LuaTable table, int depth) {
    int count = 0;
    double highest = 0;
    for (int at = table.next(0); at > 0; at = table.next(at)) {
      count++;
      highest =
          table.keyAt(at) instanceof Double key && key >= 1 && key == Math.rint(key)
              ? Math.max(highest, key)
              : Double.POSITIVE_INFINITY;
    }
    boolean isArray = highest == count;
    if (count < 16) {
      put((isArray ? 0x90 : 0x80) + count, 0, 0);
    } else {
      size(isArray ? 0xdc : 0xde, count);
    }
    if (isArray) {
      for (int i = 1; i <= count; i++) {
        value(table.get(i), depth);
      }
      return;
    }
    for (int at = table.next(0); at > 0; at = table.next(at)) {
      value(table.keyAt(at), depth);
      value(table.valueAt(at), depth);
    }
  }

  /** The tag is that for 16 bits. The one for 32 bits follows it. */
  private void size(int tag, int size) {
    put(size <= 0xffff ? tag : tag + 1, size, size <= 0xffff ? 2 : 4);
  }

  private void put(int tag, long bits, int bytes) {
    out.append((char) tag);
    for (int shift = 8 * bytes - 8; shift >= 0; shift -= 8) {
      out.append((char) ((bits >>> shift) & 0xff));
    }
  }
}
