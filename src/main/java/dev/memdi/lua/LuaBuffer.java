package dev.memdi.lua;

/** Builds a string in a builtin, and charges for it before it grows. */
public final class LuaBuffer {
  private static final int FIRST_CAPACITY = 32;

  private final LuaState lua;
  private final StringBuilder text = new StringBuilder(FIRST_CAPACITY);

  public LuaBuffer(LuaState lua) {
    this.lua = lua;
    lua.allocateString(FIRST_CAPACITY);
  }

  public LuaBuffer append(char oneByte) {
    reserve(1);
    text.append(oneByte);
    return this;
  }

  public LuaBuffer append(String part) {
    reserve(part.length());
    text.append(part);
    return this;
  }

  public LuaBuffer append(String part, int from, int to) {
    reserve(to - from);
    text.append(part, from, to);
    return this;
  }

  public int length() {
    return text.length();
  }

  @Override
  public String toString() {
    lua.allocateString(text.length());
    return text.toString();
  }

  private void reserve(int more) {
    lua.step(1);
    long needed = (long) text.length() + more;
    if (needed > text.capacity()) {
      long capacity = Math.max(needed, 2L * text.capacity() + 2);
      lua.allocate(capacity - text.capacity());
      lua.checkLength(needed);
      text.ensureCapacity((int) capacity);
    }
  }
}
