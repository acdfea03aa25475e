package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.lua.LuaArgs;
import dev.memdi.lua.LuaChunk;
import dev.memdi.lua.LuaFunction;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaValues;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The functions that one run of a library's chunk registers. Their names ignore case. */
final class FunctionRegistry {
  static final Pattern NAME = Pattern.compile("\\w++");
  static final String BAD_NAME =
      "Library names can only contain letters, numbers, or underscores(_) and must be at least one character long";

  private static final String REGISTER = "redis.register_function";
  private static final int BYTES_OF_ENTRY = 1024;

  /** The bytes of names and descriptions. A list of functions has those of all libraries. */
  private static final int MAX_BYTES = 256 << 10;

  private static final String TOO_LONG =
      "the names and descriptions of a library have more than "
          + MAX_BYTES
          + " bytes: shorten them";

  private final Map<String, FunctionLibrary.Entry> entries = new TreeMap<>();
  private final LuaTable callbacks;
  private long bytes;

  private FunctionRegistry(LuaTable callbacks) {
    this.callbacks = callbacks;
  }

  /** Runs the chunk in a state that has the globals for loading. */
  static FunctionRegistry load(LuaState lua, LuaChunk chunk) {
    FunctionRegistry registry = new FunctionRegistry(lua.newTable());
    lua.setGlobal("\0callbacks", registry.callbacks); // so that their upvalues count as memory
    lua.setHost(registry);
    var _ = lua.call(chunk.function());
    lua.setHost(null);
    return registry;
  }

  List<FunctionLibrary.Entry> entries() {
    return List.copyOf(entries.values());
  }

  FunctionLibrary.@Nullable Entry entry(String name) {
    return entries.get(name.toLowerCase(Locale.ROOT));
  }

  @Nullable Object callback(FunctionLibrary.Entry entry) {
    return callbacks.get(entry.name());
  }

  static Object register(LuaState lua, LuaArgs args) {
    if (!(lua.host() instanceof FunctionRegistry registry)) {
      throw RedisLibrary.error(lua, REGISTER + " can only be called on FUNCTION LOAD command");
    }
    check(lua, args.count() == 1 || args.count() == 2, "wrong number of arguments to " + REGISTER);
    if (args.count() == 2) {
      String name = lua.toText(args.get(1));
      check(lua, name != null, "first argument to " + REGISTER + " must be a string");
      check(
          lua,
          args.get(2) instanceof LuaFunction,
          "second argument to " + REGISTER + " must be a function");
      registry.add(lua, args.string(1), args.function(2), null, EnumSet.noneOf(ScriptFlag.class));
    } else {
      check(
          lua,
          args.get(1) instanceof LuaTable,
          "calling "
              + REGISTER
              + " with a single argument is only applicable to Lua table (representing named arguments).");
      registry.addNamed(lua, args.table(1));
    }
    return LuaValues.NONE;
  }

  private void addNamed(LuaState lua, LuaTable named) {
    String name = null;
    String description = null;
    Object callback = null;
    Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);
    for (int at = named.next(0); at > 0; at = named.next(at)) {
      Object value = named.valueAt(at);
      String key = lowerCase(lua, named.keyAt(at));
      switch (key) {
        case null ->
            throw RedisLibrary.error(
                lua, "named argument key given to " + REGISTER + " is not a string");
        case "function_name", "description" -> {
          String text = lua.toText(value);
          check(lua, text != null, key + " argument given to " + REGISTER + " must be a string");
          name = key.equals("description") ? name : text;
          description = key.equals("description") ? text : description;
        }
        case "callback" -> {
          check(
              lua,
              value instanceof LuaFunction,
              "callback argument given to " + REGISTER + " must be a function");
          callback = value;
        }
        case "flags" -> {
          if (!(value instanceof LuaTable list)) {
            throw RedisLibrary.error(
                lua,
                "flags argument to " + REGISTER + " must be a table representing function flags");
          }
          for (int i = 1; list.get(i) != null; i++) {
            flags.add(
                Optional.ofNullable(lowerCase(lua, list.get(i)))
                    .flatMap(ScriptFlag::named)
                    .orElseThrow(() -> RedisLibrary.error(lua, "unknown flag given")));
          }
        }
        default -> throw RedisLibrary.error(lua, "unknown argument given to " + REGISTER);
      }
    }
    if (name == null || callback == null) {
      throw RedisLibrary.error(
          lua,
          REGISTER + " must get a " + (name == null ? "function name" : "callback") + " argument");
    }
    add(lua, name, callback, description, flags);
  }

  private void add(
      LuaState lua,
      String name,
      Object callback,
      @Nullable String description,
      Set<ScriptFlag> flags) {
    long size = (long) name.length() + (description == null ? 0 : description.length());
    lua.retain(BYTES_OF_ENTRY + 2 * size);
    bytes += size;
    check(lua, bytes <= MAX_BYTES, TOO_LONG);
    check(lua, NAME.matcher(name).matches(), BAD_NAME);
    check(lua, entry(name) == null, "Function already exists in the library");
    Optional<Bytes> about = Optional.ofNullable(description).map(ScriptReplies::bytes);
    entries.put(name.toLowerCase(Locale.ROOT), new FunctionLibrary.Entry(name, about, flags));
    callbacks.set(name, callback);
  }

  private static @Nullable String lowerCase(LuaState lua, @Nullable Object value) {
    String text = lua.toText(value);
    lua.step(50L + (text == null ? 0 : text.length()));
    return text == null ? null : text.toLowerCase(Locale.ROOT);
  }

  private static void check(LuaState lua, boolean holds, String otherwise) {
    if (!holds) {
      throw RedisLibrary.error(lua, otherwise);
    }
  }
}
