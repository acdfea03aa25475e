package dev.memdi.lua;

/**
 * What one run may use.
 *
 * @param steps its work; a step is one operator or variable, or 32 bytes that are copied
 * @param bytes the memory that it can still reach; garbage costs only steps
 * @param stackBytes the stack size of the thread that runs it, which limits the depth of calls
 */
public record LuaLimits(long steps, long bytes, int stackBytes) {
  /** The longest string, and the largest array of a table. Java's arrays are not much larger. */
  static final int MAX_OBJECT = 1 << 30;

  /**
   * The maximum number of values that {@code unpack} and {@code string.byte} return, as in Redis.
   */
  public static final int RESULTS = 8000;

  public static final LuaLimits DEFAULT = new LuaLimits(60_000_000, 64 << 20, 16 << 20);

  public LuaLimits {
    if (steps < 1 || steps > 1L << 60 || bytes < 1 || stackBytes < 1 << 20) {
      throw new IllegalArgumentException(
          "a script needs 1 to 2^60 steps, some memory, and at least 1 MiB of stack");
    }
  }

  public LuaLimits withSteps(long max) {
    return new LuaLimits(max, bytes, stackBytes);
  }

  public LuaLimits withAtMostSteps(long max) {
    return withSteps(Math.min(steps, max));
  }

  public LuaLimits withBytes(long max) {
    return new LuaLimits(steps, max, stackBytes);
  }

  public LuaLimits withStackBytes(int size) {
    return new LuaLimits(steps, bytes, size);
  }
}
