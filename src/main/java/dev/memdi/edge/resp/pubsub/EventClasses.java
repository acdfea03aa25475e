package dev.memdi.edge.resp.pubsub;

import dev.memdi.api.Cause;
import java.util.Optional;

/**
 * The value of {@code notify-keyspace-events}: which changes of keys are published, and on which
 * channels.
 *
 * @param letters the classes without duplicates, in Redis' order
 */
public record EventClasses(String letters) {
  static final EventClasses NONE = new EventClasses("");

  /** The classes that {@code A} stands for. */
  private static final String ALL = "g$lshzxetd";

  private static final String ORDER = ALL + "nKEm";

  /** Parses a value; empty if a letter is unknown. */
  public static Optional<EventClasses> parse(String text) {
    String wanted = text.replace("A", ALL);
    if (wanted.chars().anyMatch(letter -> ORDER.indexOf(letter) < 0)) {
      return Optional.empty();
    }
    StringBuilder letters = new StringBuilder();
    ORDER
        .chars()
        .filter(letter -> wanted.indexOf(letter) >= 0)
        .forEach(letter -> letters.append((char) letter));
    return Optional.of(new EventClasses(letters.toString()));
  }

  /** The value as Redis formats it. */
  public String text() {
    return letters.startsWith(ALL)
        ? "A" + letters.substring(ALL.length()).replace("n", "")
        : letters;
  }

  /** Whether changes are published on the channel of the key. */
  boolean byKey() {
    return has('K');
  }

  /** Whether changes are published on the channel of the event. */
  boolean byEvent() {
    return has('E');
  }

  /** Whether these classes publish anything. */
  boolean any() {
    return (byKey() || byEvent()) && (ALL + "n").chars().anyMatch(letter -> has((char) letter));
  }

  boolean includes(Cause cause) {
    return has(cause.eventClass()) && !cause.event().isEmpty();
  }

  private boolean has(char letter) {
    return letters.indexOf(letter) >= 0;
  }
}
