package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.lua.LuaChunk;
import dev.memdi.lua.LuaLimits;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A script of {@code EVAL}.
 *
 * @param declaresFlags whether it has a shebang; then it counts as writing unless a flag denies it
 */
public record CompiledScript(
    String sha, Bytes text, LuaChunk chunk, boolean declaresFlags, Set<ScriptFlag> flags) {
  static CompiledScript of(String sha, Bytes text, LuaLimits limits) {
    ScriptText parts = ScriptText.of(text, "ERR Invalid script shebang");
    List<String> words = parts.shebang();
    if (!words.isEmpty() && !words.getFirst().equals("#!lua")) {
      throw new CommandException("ERR Unexpected engine in script shebang: " + words.getFirst());
    }
    Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);
    for (String option : words.stream().skip(1).toList()) {
      if (!option.startsWith("flags=")) {
        throw new CommandException("ERR Unknown lua shebang option: " + option);
      }
      String list = option.substring("flags=".length());
      for (String word : list.isEmpty() ? new String[0] : list.split(",", -1)) {
        flags.add(
            ScriptFlag.named(word)
                .orElseThrow(
                    () -> new CommandException("ERR Unexpected flag in script shebang: " + word)));
      }
    }
    LuaChunk chunk =
        parts.compile("@user_script", "ERR Error compiling script (new function): ", limits);
    return new CompiledScript(sha, text, chunk, !words.isEmpty(), flags);
  }
}
