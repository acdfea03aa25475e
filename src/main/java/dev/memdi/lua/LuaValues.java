package dev.memdi.lua;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A Lua value is null for nil, a {@link Boolean}, a {@link Double}, a {@link String} whose
 * characters are bytes, a {@link LuaTable}, a {@link LuaFunction} or a {@link LuaUserdata}. The
 * <i>result</i> of a function is one value, or an {@code Object[]} of any number of values.
 */
public final class LuaValues {
  /** The result without values. */
  public static final @Nullable Object[] NONE = {};

  private LuaValues() {}

  public static boolean isTrue(@Nullable Object value) {
    return value instanceof Boolean truth ? truth : value != null;
  }

  public static String typeName(@Nullable Object value) {
    return switch (value) {
      case null -> "nil";
      case Boolean _ -> "boolean";
      case Double _ -> "number";
      case String _ -> "string";
      case LuaTable _ -> "table";
      case LuaFunction _ -> "function";
      case LuaUserdata _ -> "userdata";
      default -> throw new IllegalArgumentException("no Lua value: " + value.getClass());
    };
  }

  /** The first value of a result, or nil. */
  public static @Nullable Object first(@Nullable Object result) {
    if (result instanceof Object[] values) {
      return values.length == 0 ? null : values[0];
    }
    return result;
  }

  /** All values of a result. */
  public static @Nullable Object[] all(@Nullable Object result) {
    return result instanceof Object[] values ? values : several(result);
  }

  /** A result of these values. */
  public static @Nullable Object[] several(@Nullable Object... values) {
    return values;
  }

  /** What a function of C sees of a string: it ends at the first zero byte. */
  public static String beforeZero(String text) {
    int zero = text.indexOf('\0');
    return zero < 0 ? text : text.substring(0, zero);
  }

  public static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
