package dev.memdi.lua.extension;

import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaLibrary;
import dev.memdi.lua.LuaLimits;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code cmsgpack}: the types of MessagePack that Redis has, so no binaries and no extensions. */
final class MessagePackLibrary {
  private MessagePackLibrary() {}

  static LuaTable build() {
    return new LuaLibrary()
        .function("pack", MessagePackLibrary::pack)
        .function("unpack", (lua, args) -> unpack(lua, args, 0, 0))
        .function("unpack_one", (lua, args) -> unpack(lua, args, 1, args.integer(2, 0)))
        .function(
            "unpack_limit", (lua, args) -> unpack(lua, args, args.integer(2), args.integer(3, 0)))
        .value("_NAME", "cmsgpack")
        .value("_VERSION", "lua-cmsgpack 0.4.0")
        .build();
  }

  private static Object pack(LuaState lua, LuaArgs args) {
    if (args.count() == 0) {
      throw args.error(0, "MessagePack pack needs input.");
    }
    MessagePackEncoder encoder = new MessagePackEncoder(lua);
    for (int i = 1; i <= args.count(); i++) {
      encoder.value(args.get(i), 0);
    }
    return encoder.bytes();
  }

  /** With a limit or an offset, the first result is the next offset, or -1 at the end. */
  private static Object unpack(LuaState lua, LuaArgs args, long limit, long offset) {
    String data = args.string(1);
    if (limit < 0 || offset < 0) {
      throw lua.error(
          "Invalid request to unpack with offset of "
              + (int) offset
              + " and limit of "
              + data.length()
              + ".");
    }
    if (offset > data.length()) {
      throw lua.error(
          "Start offset " + (int) offset + " greater than input length " + data.length() + ".");
    }
    boolean all = limit == 0 && offset == 0;
    MessagePackDecoder decoder = new MessagePackDecoder(lua, data, (int) offset);
    List<@Nullable Object> values = new ArrayList<>();
    while (decoder.position() < data.length() && (all || values.size() < limit)) {
      if (values.size() + 1 >= LuaLimits.RESULTS) {
        throw lua.error(
            "stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)");
      }
      values.add(decoder.value(0));
    }
    if (!all) {
      values.addFirst(decoder.position() < data.length() ? decoder.position() : -1.0);
    }
    return values.toArray();
  }
}
