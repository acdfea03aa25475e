package dev.memdi.lua;

import dev.memdi.lua.library.StandardLibrary;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;

/** Runs texts with the standard library. */
final class LuaRuns {
  static final LuaTable GLOBALS = StandardLibrary.globals().build();

  private LuaRuns() {}

  static LuaState state(LuaLimits limits) {
    return StandardLibrary.newState(GLOBALS, limits);
  }

  /** The results with spaces between them, or the error behind an exclamation mark. */
  static String run(String text) {
    return run(state(LuaLimits.DEFAULT.withStackBytes(1 << 20)), text);
  }

  static String run(LuaState lua, String text) {
    try {
      Object result = lua.call(LuaChunk.compile(text, "@s", LuaLimits.DEFAULT).function());
      return Arrays.stream(LuaValues.all(result))
          .map(lua::describe)
          .collect(Collectors.joining(" "));
    } catch (LuaError e) {
      return "!" + e.getMessage();
    } catch (LuaLimitException e) {
      return e.kind().name();
    }
  }

  static <T> T onStackOf(int bytes, Callable<T> work)
      throws InterruptedException, ExecutionException {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofPlatform().stackSize(bytes).start(task);
    return task.get();
  }
}
