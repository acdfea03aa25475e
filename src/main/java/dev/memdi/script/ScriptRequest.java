package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.command.Numbers;
import dev.memdi.command.registry.ScriptCommand;
import java.util.List;

/** The input of one run. With the same data, a second run does the same. */
public record ScriptRequest(
    List<Bytes> keys,
    List<Bytes> args,
    boolean isReadOnly,
    int database,
    long epochMillis,
    long seed,
    ScriptPermissions permissions) {
  /** From the arguments of {@code EVAL} or its kin. Throws {@link CommandException}. */
  public static ScriptRequest of(
      List<Bytes> arguments,
      int database,
      long epochMillis,
      long seed,
      ScriptPermissions permissions) {
    String name = ScriptCommand.of(arguments).orElseThrow().word();
    if (arguments.size() < 3) {
      throw CommandException.arity(name);
    }
    long count =
        Numbers.integer(arguments.get(2))
            .orElseThrow(() ->
                name.startsWith("fcall")
                    ? new CommandException("ERR Bad number of keys provided")
                    : CommandException.notAnInteger());
    if (count < 0 || count > arguments.size() - 3) {
      throw new CommandException(
          "ERR Number of keys can't be "
              + (count < 0 ? "negative" : "greater than number of args"));
    }
    int firstArg = 3 + (int) count;
    return new ScriptRequest(
        arguments.subList(3, firstArg),
        arguments.subList(firstArg, arguments.size()),
        name.endsWith("_ro"),
        database,
        epochMillis,
        seed,
        permissions);
  }
}
