package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.lua.LuaLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Compiles the scripts and loads the libraries of a command as a node would, without a node. */
public final class ScriptCheck {
  private final Map<String, Set<String>> functions = new HashMap<>(); // by library
  private final int maxLibraries;

  /**
   * @param message the limit that bounds the number of libraries; 0 if it is unknown
   */
  public ScriptCheck(long message) {
    this.maxLibraries = message == 0 ? Integer.MAX_VALUE : FunctionTexts.maxLibraries(message);
  }

  /** Throws {@link CommandException} if a node would refuse a text after the earlier commands. */
  public void run(List<Bytes> arguments) {
    switch (ScriptCommand.of(arguments).orElseThrow()) {
      case EVAL -> CompiledScript.of("", arguments.get(1), LuaLimits.DEFAULT);
      case SCRIPT_LOAD -> CompiledScript.of("", arguments.get(2), LuaLimits.DEFAULT);
      case FUNCTION_LOAD -> load(arguments.getLast());
      case FUNCTION_DELETE -> functions.remove(Arguments.latin1(arguments.getLast()));
      case FUNCTION_FLUSH -> functions.clear();
      case FUNCTION_RESTORE -> {
        if (Arguments.latin1(arguments.getLast()).equalsIgnoreCase("FLUSH")) {
          functions.clear();
        }
        FunctionSubcommands.textsOf(arguments.get(2), Integer.MAX_VALUE).forEach(this::load);
      }
      default -> {}
    }
  }

  /** Notes a library that the keyspace has already. */
  public void keep(Bytes text) {
    add(library(text));
  }

  private void load(Bytes text) {
    FunctionLibrary library = library(text);
    if (functions.remove(library.name()) == null && functions.size() >= maxLibraries) {
      throw FunctionTexts.tooMany(maxLibraries);
    }
    for (FunctionLibrary.Entry entry : library.functions()) {
      String name = FunctionTexts.lower(entry.name());
      if (functions.values().stream().anyMatch(names -> names.contains(name))) {
        throw new CommandException("ERR Function " + entry.name() + " already exists");
      }
    }
    add(library);
  }

  private void add(FunctionLibrary library) {
    var names = library.functions().stream().map(it -> FunctionTexts.lower(it.name()));
    functions.put(library.name(), names.collect(Collectors.toSet()));
  }

  private static FunctionLibrary library(Bytes text) {
    return FunctionLibrary.of(
        text, LuaLimits.DEFAULT.withStackBytes(LuaScripts.STACK_OF_ANY_THREAD));
  }
}
