package dev.memdi.config;

import dev.memdi.api.EvictionPolicy;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@linkplain SettingRow#parser parsers} of {@code CONFIG SET}. The reasons are Redis' own. */
final class RedisValues {
  /** Redis' default of {@code client-output-buffer-limit}. */
  static final String BUFFER_LIMITS =
      "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60";

  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9]\\d{0,18}");
  private static final Pattern SIZE = Pattern.compile("(\\d{1,19})([kmg]?)(b?)");

  private RedisValues() {}

  static UnaryOperator<String> integer(long min, long max) {
    return text -> {
      boolean isLong = INTEGER.matcher(text).matches() && new BigInteger(text).bitLength() < 64;
      expect(isLong, "argument couldn't be parsed into an integer");
      long number = Long.parseLong(text);
      expect(number >= min && number <= max, between(min, max));
      return text;
    };
  }

  /** In Redis, {@code 1k} is 1000 and {@code 1kb} is 1024. */
  static String bytes(String text) {
    Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
    expect(size.matches(), "argument must be a memory value");
    int power = size.group(2).isEmpty() ? 0 : "kmg".indexOf(size.group(2)) + 1;
    BigInteger unit = BigInteger.valueOf(size.group(3).isEmpty() ? 1000 : 1024).pow(power);
    BigInteger bytes = new BigInteger(size.group(1)).multiply(unit);
    expect(bytes.bitLength() < 64, between(0, Long.MAX_VALUE));
    return bytes.toString();
  }

  static String yesOrNo(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    expect(lower.equals("yes") || lower.equals("no"), "argument must be 'yes' or 'no'");
    return lower;
  }

  static String policy(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    String reason = "argument(s) must be one of the following: " + EvictionPolicy.texts();
    expect(EvictionPolicy.of(lower).isPresent(), reason);
    return lower;
  }

  /** Each class once, in Redis' order. */
  static String events(String text) {
    String reason = "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.";
    expect(NodeSettings.EVENTS.matcher(text).matches(), reason);
    String order = text.contains("A") ? "AnKEm" : "g$lshzxetdnKEm";
    return Stream.of(order.split("")).filter(text::contains).collect(Collectors.joining());
  }

  /** The limits of all classes of clients. Later ones replace earlier ones, and the defaults. */
  static String bufferLimits(String text) {
    String[] words = (BUFFER_LIMITS + " " + text).strip().toLowerCase(Locale.ROOT).split(" ", 1024);
    expect(words.length % 4 == 0, "Wrong number of arguments in buffer limit configuration.");
    Map<String, String> limits = new LinkedHashMap<>();
    for (int at = 0; at < words.length; at += 4) {
      String kind = words[at].equals("replica") ? "slave" : words[at];
      expect(
          kind.matches("normal|slave|pubsub"),
          "Invalid client class specified in buffer limit configuration.");
      try {
        String seconds = integer(0, Integer.MAX_VALUE).apply(words[at + 3]);
        limits.put(
            kind, String.join(" ", kind, bytes(words[at + 1]), bytes(words[at + 2]), seconds));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "Error in hard, soft or soft_seconds setting in buffer limit configuration.", e);
      }
    }
    return String.join(" ", limits.values());
  }

  private static String between(long min, long max) {
    return "argument must be between " + min + " and " + max + " inclusive";
  }

  private static void expect(boolean holds, String reason) {
    if (!holds) {
      throw new IllegalArgumentException(reason);
    }
  }
}
