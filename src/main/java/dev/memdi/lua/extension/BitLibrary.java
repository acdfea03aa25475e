package dev.memdi.lua.extension;

import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaBuiltin;
import dev.memdi.lua.LuaLibrary;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import java.util.HexFormat;
import java.util.function.IntBinaryOperator;

/** {@code bit}: operations on signed integers of 32 bits. */
final class BitLibrary {
  /** A sum with this number has the other summand, rounded half even, in its low bits. */
  private static final double ROUNDER = 0x1.8p52;

  private static final int DIGITS = 8;

  private BitLibrary() {}

  static LuaTable build() {
    return new LuaLibrary()
        .function("tobit", (_, args) -> (double) bits(args, 1))
        .function("bnot", (_, args) -> (double) ~bits(args, 1))
        .function("bswap", (_, args) -> (double) Integer.reverseBytes(bits(args, 1)))
        .function("band", ofAll((a, b) -> a & b))
        .function("bor", ofAll((a, b) -> a | b))
        .function("bxor", ofAll((a, b) -> a ^ b))
        .function("lshift", ofTwo((a, by) -> a << by))
        .function("rshift", ofTwo((a, by) -> a >>> by))
        .function("arshift", ofTwo((a, by) -> a >> by))
        .function("rol", ofTwo(Integer::rotateLeft))
        .function("ror", ofTwo(Integer::rotateRight))
        .function("tohex", BitLibrary::toHex)
        .build();
  }

  private static int bits(LuaArgs args, int index) {
    return (int) Double.doubleToRawLongBits(args.number(index) + ROUNDER);
  }

  private static LuaBuiltin.Body ofTwo(IntBinaryOperator operator) {
    return (_, args) -> (double) operator.applyAsInt(bits(args, 1), bits(args, 2));
  }

  private static LuaBuiltin.Body ofAll(IntBinaryOperator operator) {
    return (lua, args) -> {
      lua.step(args.count());
      int result = bits(args, 1);
      for (int i = args.count(); i > 1; i--) {
        result = operator.applyAsInt(result, bits(args, i));
      }
      return (double) result;
    };
  }

  /** A negative number of digits asks for upper case. */
  private static Object toHex(LuaState lua, LuaArgs args) {
    int value = bits(args, 1);
    long digits = args.count() < 2 ? DIGITS : bits(args, 2);
    lua.allocateString(DIGITS);
    lua.step(DIGITS);
    HexFormat hex = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
    return hex.toHexDigits(value, (int) Math.min(Math.abs(digits), DIGITS));
  }
}
