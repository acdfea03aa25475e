package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.lua.LuaLimits;
import java.util.List;

/** Compiles the scripts and loads the libraries of a command as a node would, without a node. */
public final class ScriptCheck {
  private ScriptCheck() {}

  /**
   * Throws {@link CommandException} if a node would refuse a text.
   *
   * @param knowsServer whether all nodes know the global {@code server}
   */
  public static void run(List<Bytes> arguments, boolean knowsServer) {
    List<Bytes> libraries = List.of();
    switch (ScriptCommand.of(arguments).orElseThrow()) {
      case EVAL -> CompiledScript.of("", arguments.get(1), LuaLimits.DEFAULT);
      case SCRIPT_LOAD -> CompiledScript.of("", arguments.get(2), LuaLimits.DEFAULT);
      case FUNCTION_LOAD -> libraries = List.of(arguments.getLast());
      case FUNCTION_RESTORE ->
          libraries = FunctionSubcommands.textsOf(arguments.get(2), Integer.MAX_VALUE);
      default -> {}
    }
    for (Bytes text : libraries) {
      FunctionLibrary library =
          FunctionLibrary.of(
              text, LuaLimits.DEFAULT.withStackBytes(LuaScripts.STACK_OF_ANY_THREAD));
      if (!knowsServer) {
        library.requireLoadsWithoutServer();
      }
    }
  }
}
