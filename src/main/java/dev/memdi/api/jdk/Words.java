package dev.memdi.api.jdk;

import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes constants, counts and lists for people to read. */
public final class Words {
  private static final int MAX_LISTED = 10;

  private Words() {}

  /** The name of a constant in lower case. */
  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** The constant for which {@link #of} returns exactly this word. */
  public static <E extends Enum<E>> Optional<E> parse(Class<E> type, String word) {
    return Stream.of(type.getEnumConstants()).filter(it -> of(it).equals(word)).findFirst();
  }

  /** The constant that has this name, in upper, lower or mixed case. */
  public static <E extends Enum<E>> Optional<E> parseAnyCase(Class<E> type, String name) {
    return Stream.of(type.getEnumConstants())
        .filter(it -> it.name().equalsIgnoreCase(name))
        .findFirst();
  }

  /** As in {@code 1 key} or {@code 12 keys}. */
  public static String counted(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  /** The first few names, with commas. */
  public static String listed(Collection<String> names) {
    return names.stream().limit(MAX_LISTED).collect(Collectors.joining(", "))
        + (names.size() > MAX_LISTED ? ", …" : "");
  }
}
