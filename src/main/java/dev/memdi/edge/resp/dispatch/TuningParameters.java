package dev.memdi.edge.resp.dispatch;

import dev.memdi.api.Bytes;
import dev.memdi.command.Numbers;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parameters of Redis that only tune how it encodes values, frees memory, and when it answers
 * BUSY during a script. They have no effect in memdi. A node keeps their values until it restarts,
 * so that a program that sets them can run. Thread-safe.
 */
public final class TuningParameters {
  private enum Kind {
    COUNT,
    DEPTH,
    SIGNED,
    BYTES,
    SWITCH
  }

  private record Parameter(Kind kind, String value) {}

  private static final Pattern SIZE = Pattern.compile("(\\d{1,19})([kmg]?)(b?)");

  private final Map<String, Parameter> parameters = new ConcurrentHashMap<>();

  public TuningParameters() {
    add("busy-reply-threshold", Kind.COUNT, "5000");
    add("hash-max-listpack-entries", Kind.COUNT, "512");
    add("hash-max-listpack-value", Kind.BYTES, "64");
    add("hll-sparse-max-bytes", Kind.BYTES, "3000");
    add("lazyfree-lazy-eviction", Kind.SWITCH, "no");
    add("lazyfree-lazy-expire", Kind.SWITCH, "no");
    add("lazyfree-lazy-server-del", Kind.SWITCH, "no");
    add("lazyfree-lazy-user-del", Kind.SWITCH, "no");
    add("lazyfree-lazy-user-flush", Kind.SWITCH, "no");
    add("list-compress-depth", Kind.DEPTH, "0");
    add("list-max-listpack-size", Kind.SIGNED, "-2");
    add("set-max-intset-entries", Kind.COUNT, "512");
    add("set-max-listpack-entries", Kind.COUNT, "128");
    add("set-max-listpack-value", Kind.COUNT, "64");
    add("stream-node-max-bytes", Kind.BYTES, "4096");
    add("stream-node-max-entries", Kind.COUNT, "100");
    add("zset-max-listpack-entries", Kind.COUNT, "128");
    add("zset-max-listpack-value", Kind.BYTES, "64");
  }

  private void add(String name, Kind kind, String value) {
    parameters.put(name, new Parameter(kind, value));
  }

  /** Adds each parameter with its value, also under its old name. */
  public void addTo(Map<String, String> all) {
    parameters.forEach((name, parameter) -> {
      all.put(name, parameter.value());
      if (name.equals("busy-reply-threshold")) {
        all.put("lua-time-limit", parameter.value());
      } else if (!name.startsWith("set-")) { // sets never had ziplists
        all.put(name.replace("listpack", "ziplist"), parameter.value());
      }
    });
  }

  /** Today's name for one of the names of {@link #addTo}. */
  public static String currentName(String name) {
    return name.equals("lua-time-limit")
        ? "busy-reply-threshold"
        : name.replace("ziplist", "listpack");
  }

  public boolean has(String name) {
    return parameters.containsKey(name);
  }

  /**
   * Checks a new value, and returns the action that sets it.
   *
   * @throws IllegalArgumentException with Redis' reason, if the value is invalid
   */
  public Runnable change(String name, String text) {
    Parameter old = parameters.get(name);
    if (old == null) {
      throw new IllegalStateException("not a tuning parameter: " + name);
    }
    String value =
        switch (old.kind()) {
          case COUNT -> integer(text, 0, Long.MAX_VALUE);
          case DEPTH -> integer(text, 0, Integer.MAX_VALUE);
          case SIGNED -> integer(text, Integer.MIN_VALUE, Integer.MAX_VALUE);
          case BYTES -> bytes(text.toLowerCase(Locale.ROOT));
          case SWITCH -> yesOrNo(text.toLowerCase(Locale.ROOT));
        };
    return () -> add(name, old.kind(), value);
  }

  /**
   * Returns {@code text} if it is an integer within the bounds.
   *
   * @throws IllegalArgumentException with Redis' reason, if it is not
   */
  public static String integer(String text, long least, long most) {
    long number =
        Numbers.integer(Bytes.utf8(text))
            .orElseThrow(
                () -> new IllegalArgumentException("argument couldn't be parsed into an integer"));
    if (number < least || number > most) {
      throw new IllegalArgumentException(
          "argument must be between " + least + " and " + most + " inclusive");
    }
    return text;
  }

  /** In Redis, {@code 1k} is 1000 and {@code 1kb} is 1024. */
  public static String bytes(String text) {
    Matcher size = SIZE.matcher(text);
    if (!size.matches()) {
      throw new IllegalArgumentException("argument must be a memory value");
    }
    int power = size.group(2).isEmpty() ? 0 : "kmg".indexOf(size.group(2)) + 1;
    long unit = Math.powExact(size.group(3).isEmpty() ? 1000L : 1024L, power);
    try {
      return Long.toString(Math.multiplyExact(Long.parseLong(size.group(1)), unit));
    } catch (ArithmeticException | NumberFormatException e) {
      throw new IllegalArgumentException(
          "argument must be between 0 and " + Long.MAX_VALUE + " inclusive", e);
    }
  }

  private static String yesOrNo(String text) {
    if (!text.equals("yes") && !text.equals("no")) {
      throw new IllegalArgumentException("argument must be 'yes' or 'no'");
    }
    return text;
  }
}
