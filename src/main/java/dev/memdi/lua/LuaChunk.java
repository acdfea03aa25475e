package dev.memdi.lua;

/** A compiled text. It is immutable, so any number of runs and threads can share it. */
public final class LuaChunk {
  private static final LuaTable EMPTY = new LuaLibrary().build();

  private final LuaClosure.Code code;

  private LuaChunk(LuaClosure.Code code) {
    this.code = code;
  }

  /**
   * Compiles a text whose syntax tree fits the memory of these limits.
   *
   * @param text its characters are bytes
   * @param name such as {@code @user_script}; messages leave out a leading {@code @} or {@code =}
   * @throws LuaError if the syntax is wrong
   * @throws LuaLimitException if the text is too long or too complex
   */
  public static LuaChunk compile(String text, String name, LuaLimits limits) {
    return compile(new LuaState(EMPTY, EMPTY, limits), text, name);
  }

  /** Compiles at the cost of a run. */
  public static LuaChunk compile(LuaState lua, String text, String name) {
    lua.allocate((long) LiveBytes.CODE * text.length());
    lua.step(200);
    LuaClosure.Source source = new LuaClosure.Source(name, label(name, 60), text.length());
    return new LuaChunk(
        new LuaParser(lua, new LuaLexer(lua, text, label(name, 80)), source).parse());
  }

  /** The chunk as a function, for one run. */
  public LuaFunction function() {
    return new LuaClosure(code, new LuaFrame.Upvalue[0]);
  }

  /** Lua shortens the name to fit a buffer, which is larger for syntax errors. */
  private static String label(String name, int buffer) {
    if (name.startsWith("=")) {
      return name.substring(1, Math.min(name.length(), buffer));
    }
    if (name.startsWith("@")) {
      int start = name.length() - (buffer - 8);
      return start > 1 ? "..." + name.substring(start) : name.substring(1);
    }
    int end = 0;
    while (end < Math.min(name.length(), buffer - 17) && "\r\n".indexOf(name.charAt(end)) < 0) {
      end++;
    }
    return "[string \"" + name.substring(0, end) + (end < name.length() ? "..." : "") + "\"]";
  }
}
