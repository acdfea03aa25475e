package dev.memdi.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The settings of keyspaces that can't change while there is data: their order, and the name,
 * number of shards and durability of each. New keyspaces can only be appended. Written as text, it
 * looks like {@code default:8:sync,cache:4:memory}.
 */
@Internal
public record KeyspaceLayout(List<Part> parts) {
  private static final Pattern PART = Pattern.compile("([^:]+):([0-9]{1,4}):([a-z]+)");

  public KeyspaceLayout {
    parts = List.copyOf(parts);
  }

  /** The layout of one keyspace. */
  public record Part(String name, int shards, Durability durability) {
    /** Returns a text such as {@code cache:4:memory}. */
    @Override
    public String toString() {
      return name + ":" + shards + ":" + durability.name().toLowerCase(Locale.ROOT);
    }
  }

  /** Parses the result of {@link #toString}; empty if the text is invalid. */
  public static Optional<KeyspaceLayout> parse(String text) {
    List<Part> parts = new ArrayList<>();
    for (String each : text.split(",", -1)) {
      Matcher matcher = PART.matcher(each);
      if (!matcher.matches() || !Keyspace.isName(matcher.group(1))) {
        return Optional.empty();
      }
      try {
        parts.add(
            new Part(
                matcher.group(1),
                Integer.parseInt(matcher.group(2)),
                Durability.valueOf(matcher.group(3).toUpperCase(Locale.ROOT))));
      } catch (IllegalArgumentException e) { // a durability of a later version
        return Optional.empty();
      }
    }
    return Optional.of(new KeyspaceLayout(parts));
  }

  /**
   * The reason why this layout can't replace {@code earlier}, if it can't. The text calls the
   * earlier layout {@code then} and this one {@code now}.
   */
  public Optional<String> breakWith(KeyspaceLayout earlier, String then, String now) {
    return parts.size() < earlier.parts.size()
        ? conflict(earlier, then, now)
            .or(() ->
                Optional.of(
                    "keyspace %s is %s and missing %s"
                        .formatted(earlier.parts.get(parts.size()), then, now)))
        : conflict(earlier, then, now)
            .map(why -> why + durabilityToMatch(earlier).map(". "::concat).orElse(""));
  }

  /** Names the setting to add, if a keyspace has another durability than in {@code other}. */
  public Optional<String> durabilityToMatch(KeyspaceLayout other) {
    for (int i = 0; i < Math.min(parts.size(), other.parts.size()); i++) {
      Part wanted = other.parts.get(i);
      if (wanted.name.equals(parts.get(i).name) && wanted.durability != parts.get(i).durability) {
        return Optional.of(
            "Set memdi.cluster.durability = %s, or that durability for keyspace %s"
                .formatted(wanted.durability.name().toLowerCase(Locale.ROOT), wanted.name));
      }
    }
    return Optional.empty();
  }

  /**
   * The first difference between two layouts. It is none if one of them only has further keyspaces
   * at its end.
   */
  public Optional<String> conflict(KeyspaceLayout other, String there, String here) {
    for (int i = 0; i < Math.min(parts.size(), other.parts.size()); i++) {
      if (!parts.get(i).equals(other.parts.get(i))) {
        return Optional.of(
            "keyspace %d is %s %s and %s %s"
                .formatted(i + 1, other.parts.get(i), there, parts.get(i), here));
      }
    }
    return Optional.empty();
  }

  @Override
  public String toString() {
    return parts.stream().map(Part::toString).collect(Collectors.joining(","));
  }
}
