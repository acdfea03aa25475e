package dev.memdi.lua.extension;

import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaState;

/** Walks through a format of {@code struct}. Sizes and byte order are those of x86-64. */
final class StructFormat {
  private static final int MAX_INTEGER = 32;

  private final LuaState lua;
  private final LuaArgs args;
  private final String text;
  private int at;
  private char option;
  private int size;
  private int alignment = 1;
  private boolean isBigEndian;

  /** The format is the first argument. */
  StructFormat(LuaState lua, LuaArgs args) {
    this.lua = lua;
    this.args = args;
    this.text = args.string(1);
  }

  /** Moves to the next option. Returns false at the end. */
  boolean next() {
    if (at == text.length() || text.charAt(at) == 0) {
      return false;
    }
    lua.step(4);
    option = text.charAt(at++);
    size =
        switch (option) {
          case 'b', 'B', 'x' -> 1;
          case 'h', 'H' -> 2;
          case 'f' -> 4;
          case 'l', 'L', 'T', 'd' -> 8;
          case 'i', 'I' -> number(4);
          case 'c' -> number(1);
          default -> 0;
        };
    if (option != 'c' && size > MAX_INTEGER) {
      throw lua.error("integral size " + size + " is larger than limit of " + MAX_INTEGER);
    }
    return true;
  }

  char option() {
    return option;
  }

  /** 0 if the option has no fixed size. */
  int size() {
    return size;
  }

  /** The bytes that align this option, if it comes at that offset. */
  int padding(long offset) {
    int mask = size == 0 || option == 'c' ? 0 : Math.min(size, alignment) - 1;
    return (int) ((mask + 1 - (offset & mask)) & mask);
  }

  /** How far byte {@code index} of this option's number is shifted. */
  int shift(int index) {
    return 8 * (isBigEndian ? size - 1 - index : index);
  }

  /** Applies an option that stands for no data. */
  void control() {
    switch (option) {
      case ' ' -> {}
      case '<', '>' -> isBigEndian = option == '>';
      case '!' -> {
        alignment = number(8);
        if (Integer.bitCount(alignment) != 1) {
          throw lua.error("alignment " + alignment + " is not a power of 2");
        }
      }
      default -> throw args.error(1, "invalid format option '" + option + "'");
    }
  }

  private int number(int ifAbsent) {
    int from = at;
    long number = 0;
    for (; at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9'; at++) {
      lua.step(1);
      number = 10 * number + text.charAt(at) - '0';
      if (number > Integer.MAX_VALUE) {
        throw lua.error("integral size overflow");
      }
    }
    return at == from ? ifAbsent : (int) number;
  }
}
