package dev.memdi.lua.extension;

import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaBuiltin;
import dev.memdi.lua.LuaLibrary;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaUserdata;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code cjson}: its table, and the functions that read and change its settings. */
final class JsonLibrary {
  private static final int MAX = Integer.MAX_VALUE;
  private static final int BYTES_OF_INSTANCE = 1024;

  private interface Body {
    @Nullable Object call(LuaState lua, LuaArgs args, JsonSettings settings);
  }

  private JsonLibrary() {}

  static LuaTable build() {
    LuaLibrary library = new LuaLibrary();
    entries(lua -> lua.local(JsonSettings.class, JsonSettings::new)).forEach(library::value);
    return library.build();
  }

  /** {@code cjson.new}: a table with settings of its own. */
  private static LuaTable instance(LuaState lua) {
    lua.retain(BYTES_OF_INSTANCE); // the count of reachable memory does not see into builtins
    JsonSettings settings = new JsonSettings();
    LuaTable table = lua.newTable();
    entries(_ -> settings).forEach(table::set);
    return table;
  }

  private static Map<String, Object> entries(Function<LuaState, JsonSettings> settings) {
    Map<String, Object> entries = new TreeMap<>();
    functions()
        .forEach((name, body) ->
            entries.put(
                name,
                new LuaBuiltin(name, (lua, args) -> body.call(lua, args, settings.apply(lua)))));
    entries.put("null", LuaUserdata.NULL);
    entries.put("_NAME", "cjson");
    entries.put("_VERSION", "2.1.0");
    return entries;
  }

  private static Map<String, Body> functions() {
    Map<String, Body> all = new TreeMap<>();
    all.put("new", (lua, _, _) -> instance(lua));
    all.put("encode", (lua, args, s) -> new JsonEncoder(lua, s).encode(one(args).get(1)));
    all.put("decode", (lua, args, s) -> new JsonDecoder(lua, s, one(args).string(1)).decode());
    all.put("encode_sparse_array", JsonLibrary::sparseArray);
    all.put("encode_invalid_numbers", JsonLibrary::invalidNumbers);
    all.put(
        "encode_max_depth",
        (_, args, s) -> {
          s.encodeDepth = integer(upTo(1, args), 1, s.encodeDepth, 1, MAX);
          return (double) s.encodeDepth;
        });
    all.put(
        "decode_max_depth",
        (_, args, s) -> {
          s.decodeDepth = integer(upTo(1, args), 1, s.decodeDepth, 1, MAX);
          return (double) s.decodeDepth;
        });
    all.put(
        "encode_number_precision",
        (_, args, s) -> {
          s.precision = integer(upTo(1, args), 1, s.precision, 1, 14);
          return (double) s.precision;
        });
    all.put(
        "encode_keep_buffer", (_, args, s) -> s.keepsBuffer = flag(upTo(1, args), s.keepsBuffer));
    all.put(
        "decode_invalid_numbers",
        (_, args, s) -> s.decodesInvalid = flag(upTo(1, args), s.decodesInvalid));
    return all;
  }

  private static Object sparseArray(LuaState lua, LuaArgs args, JsonSettings settings) {
    settings.convertsSparse = flag(upTo(3, args), settings.convertsSparse);
    settings.sparseRatio = integer(args, 2, settings.sparseRatio, 0, MAX);
    settings.sparseSafe = integer(args, 3, settings.sparseSafe, 0, MAX);
    lua.allocateValues(3);
    return new Object[] {
      settings.convertsSparse, (double) settings.sparseRatio, (double) settings.sparseSafe
    };
  }

  private static Object invalidNumbers(LuaState lua, LuaArgs args, JsonSettings settings) {
    lua.step(1);
    if ("null".equals(upTo(1, args).get(1))) {
      settings.encodesInvalid = JsonSettings.InvalidNumbers.NULL;
    } else if (args.get(1) != null) {
      settings.encodesInvalid =
          flag(args, false) ? JsonSettings.InvalidNumbers.ON : JsonSettings.InvalidNumbers.OFF;
    }
    return switch (settings.encodesInvalid) {
      case OFF -> false;
      case ON -> true;
      case NULL -> "null";
    };
  }

  private static LuaArgs one(LuaArgs args) {
    if (args.count() != 1) {
      throw args.error(1, "expected 1 argument");
    }
    return args;
  }

  private static LuaArgs upTo(int count, LuaArgs args) {
    if (args.count() > count) {
      throw args.error(count + 1, "found too many arguments");
    }
    return args;
  }

  private static int integer(LuaArgs args, int index, int ifNil, int min, int max) {
    int value = (int) args.integer(index, ifNil);
    if (value < min || value > max) {
      throw args.error(1, "expected integer between " + min + " and " + max);
    }
    return value;
  }

  private static boolean flag(LuaArgs args, boolean ifNil) {
    if (args.get(1) instanceof Boolean given) {
      return given;
    }
    String word = args.string(1, ifNil ? "on" : "off");
    if (!word.equals("on") && !word.equals("off")) {
      throw args.error(1, "invalid option '" + word + "'");
    }
    return word.equals("on");
  }
}
