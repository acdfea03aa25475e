package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.lua.LuaChunk;
import dev.memdi.lua.LuaError;
import dev.memdi.lua.LuaLimitException;
import dev.memdi.lua.LuaLimits;
import java.util.List;
import java.util.stream.Stream;

/**
 * A text, split after its first line if that starts with {@code #!}.
 *
 * @param shebang the words of that line; none if there is none
 * @param code it keeps the line break, so that lines keep their numbers
 */
record ScriptText(List<String> shebang, String code) {
  private static final int MAX_LINE = 4096;

  /** Throws the error {@code invalid} if the line has no end. */
  static ScriptText of(Bytes text, String invalid) {
    String all = Arguments.latin1(text);
    if (!all.startsWith("#!")) {
      return new ScriptText(List.of(), all);
    }
    int end = all.indexOf('\n');
    if (end < 0 || end > MAX_LINE) {
      throw new CommandException(invalid);
    }
    List<String> words =
        Stream.of(all.substring(0, end).split("\\s+"))
            .map(word -> word.replaceFirst("([\"'])(.*)\\1$", "$2"))
            .toList();
    return new ScriptText(words, all.substring(end));
  }

  /** Throws {@link CommandException}, whose line starts with {@code failed}. */
  LuaChunk compile(String name, String failed, LuaLimits limits) {
    try {
      // a stored text must compile whatever the limits on its runs are
      return LuaChunk.compile(
          code,
          name,
          new LuaLimits(
              Math.max(limits.steps(), LuaLimits.DEFAULT.steps()),
              Math.max(limits.bytes(), LuaLimits.DEFAULT.bytes()),
              LuaLimits.DEFAULT.stackBytes()));
    } catch (LuaError e) {
      throw new CommandException(failed + ScriptReplies.line(String.valueOf(e.value())));
    } catch (LuaLimitException e) {
      throw new CommandException(failed + LuaScripts.advice(e));
    }
  }
}
