package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Doubles;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaValues;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the result of one script to a reply of bounded size and depth. */
final class ScriptReplies {
  private static final int BYTES_OF_VALUE = 16;
  private static final int HEAP_OF_VALUE = 40;
  private static final int MAX_LINE = 1 << 16;
  private static final ReplyValue TOO_DEEP = new ReplyValue.Failure("ERR reached lua stack limit");

  private final LuaState lua;
  private final boolean isResp3;
  private final long maxBytes;
  private long size;

  ScriptReplies(LuaState lua, boolean isResp3, long maxBytes) {
    this.lua = lua;
    this.isResp3 = isResp3;
    this.maxBytes = maxBytes;
  }

  static Bytes bytes(String text) {
    return Bytes.wrap(LuaValues.bytes(text));
  }

  /** A string of Lua as a line of the protocol. */
  static String line(String text) {
    int end = text.indexOf(0);
    return bytes(text.substring(0, Math.min(end < 0 ? text.length() : end, MAX_LINE)))
        .utf8()
        .replace('\r', ' ')
        .replace('\n', ' ');
  }

  /** The reply for an error that the script has not caught. */
  ReplyValue failure(@Nullable Object error, String script) {
    String message =
        error instanceof LuaTable table
            ? lua.toText(table.get("err"))
            : "ERR " + lua.describe(error);
    String where =
        lua.source().isEmpty()
            ? ""
            : " script: " + script + ", on " + lua.source() + ":" + lua.line() + ".";
    return new ReplyValue.Failure(
        line(message == null ? "ERR unknown error" : message) + line(where));
  }

  ReplyValue of(@Nullable Object result) {
    lua.hold(result); // so that it counts beside its copy
    return reply(result, 1);
  }

  /** The depth of the whole result is 1. */
  private ReplyValue reply(@Nullable Object value, int depth) {
    count(BYTES_OF_VALUE);
    lua.retain(HEAP_OF_VALUE);
    return switch (value) {
      case String text -> ReplyValue.bulk(bytes(counted(text)));
      case Double number ->
          ReplyValue.integer(number < 0x1p63 ? number.longValue() : Long.MIN_VALUE);
      case Boolean flag when isResp3 -> new ReplyValue.Bool(flag);
      case Boolean flag when flag -> ReplyValue.integer(1);
      case LuaTable table -> table(table, depth);
      case null, default -> ReplyValue.NULL;
    };
  }

  private ReplyValue table(LuaTable table, int depth) {
    lua.step(20);
    if (table.get("err") instanceof String line) {
      return new ReplyValue.Failure(countedLine(RedisLibrary.trimmed(counted(line))));
    } else if (table.get("ok") instanceof String line) {
      return new ReplyValue.Simple(countedLine(counted(line)));
    } else if (table.get("double") instanceof Double number) {
      count(BYTES_OF_VALUE);
      return Doubles.reply(number);
    } else if (table.get("big_number") instanceof String digits) {
      return new ReplyValue.BigNumber(bytes(counted(digits).replace('\r', ' ').replace('\n', ' ')));
    } else if (table.get("verbatim_string") instanceof LuaTable parts
        && parts.get("format") instanceof String format
        && parts.get("string") instanceof String text) {
      return new ReplyValue.Verbatim(
          bytes((counted(format) + "   ").substring(0, 3)), bytes(counted(text)));
    } else if (depth == ReplyValue.DEEPEST) {
      return TOO_DEEP;
    }
    List<ReplyValue> items = new ArrayList<>();
    if (table.get("map") instanceof LuaTable map) {
      for (int at = map.next(0); at > 0; at = map.next(at)) {
        items.add(reply(map.keyAt(at), depth + 1));
        items.add(reply(map.valueAt(at), depth + 1));
      }
      return ReplyValue.map(items);
    } else if (table.get("set") instanceof LuaTable set) {
      for (int at = set.next(0); at > 0; at = set.next(at)) {
        items.add(reply(set.keyAt(at), depth + 1));
      }
      return ReplyValue.set(items);
    }
    for (int i = 1; table.get(i) != null; i++) {
      items.add(reply(table.get(i), depth + 1));
    }
    return ReplyValue.array(items);
  }

  /** A line grows where its bytes are no UTF-8. */
  private String countedLine(String counted) {
    String line = line(counted);
    count(Math.max(0, Bytes.utf8(line).length() - counted.length()));
    return line;
  }

  private String counted(String text) {
    count(text.length());
    return text;
  }

  /** A table or string counts each time that it occurs. */
  private void count(long bytes) {
    size += bytes;
    if (size > maxBytes) {
      throw new ScriptAbort(new Refusal.TooLarge("the script's reply", size, maxBytes));
    }
    lua.retain(lua.sizeOfText(bytes));
  }
}
