package dev.memdi.command.document;

import java.util.List;
import java.util.Random;
import java.util.StringJoiner;

/** Generates JSON texts whose strings look like structure, with any spacing and escapes. */
final class RandomJson {
  private static final List<String> NAMES =
      List.of("a", "a", "b", "b", "c", "ab", "", "a b", "é", "\"", "\\", "a\":", "],", "0");
  private static final List<String> FRAGMENTS =
      List.of(
          "a", "b", "\\", "\\", "\"", "\"", "\"a\":", "{", "}", "[", "]", ",", "\n", "\037", "/",
          "€", "😀");

  private final Random random;
  private final int longString;

  /** Some strings get up to {@code longString} fragments, so that they span pieces. */
  RandomJson(Random random, int longString) {
    this.random = random;
    this.longString = longString;
  }

  /** Spreads the seeds, since neighbouring ones would start with almost the same number. */
  static Random seeded(long seed) {
    return new Random(seed * 0x9E3779B97F4A7C15L);
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  String name() {
    return any(NAMES);
  }

  String value(int depth) {
    return switch (random.nextInt(depth > 0 ? 9 : 5)) {
      case 0, 1 -> number();
      case 2, 3 -> string();
      case 4 -> any(List.of("true", "false", "null"));
      default -> container(depth);
    };
  }

  /** An array or an object. An object may have duplicate and unique names. */
  String container(int depth) {
    boolean object = random.nextBoolean();
    StringJoiner text = new StringJoiner(",", object ? "{" : "[", space() + (object ? "}" : "]"));
    for (int i = random.nextInt(random.nextInt(10) == 0 ? 24 : 6); i > 0; i--) {
      String name = object ? spelled(i > 8 ? "m" + i : name()) + space() + ":" : "";
      text.add(space() + name + space() + value(depth - 1) + space());
    }
    return text.toString();
  }

  String number() {
    return any(List.of("0", "1", "2", "-3", "100", "2.0", "0.5", "-1.25", "1e2"));
  }

  String string() {
    StringBuilder string = new StringBuilder();
    for (int i = random.nextInt(random.nextInt(6) == 0 ? longString : 4); i > 0; i--) {
      string.append(any(FRAGMENTS));
    }
    return spelled(string.toString());
  }

  private String spelled(String string) {
    if (string.length() > 8 || random.nextInt(8) > 0) {
      return PlainJson.quoted(string);
    }
    StringJoiner text = new StringJoiner("", "\"", "\"");
    string.chars().forEach(next -> text.add(next == '/' ? "\\/" : "\\u%04X".formatted(next)));
    return text.toString();
  }

  private String space() {
    return random.nextInt(16) > 0 ? "" : any(List.of(" ", "\r\n", "\t "));
  }
}
