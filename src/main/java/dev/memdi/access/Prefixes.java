package dev.memdi.access;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * A set of keys or channels: all that start with one of these prefixes. The prefixes are in order,
 * and none of them starts with another.
 */
public record Prefixes(List<Bytes> inOrder) {
  public static final Prefixes NONE = new Prefixes(List.of());
  public static final Prefixes ALL = new Prefixes(List.of(Bytes.EMPTY));

  public Prefixes {
    inOrder = List.copyOf(inOrder.size() < 2 ? inOrder : needed(inOrder)); // each script makes some
  }

  private static List<Bytes> needed(List<Bytes> prefixes) {
    List<Bytes> needed = new ArrayList<>();
    for (Bytes prefix : prefixes.stream().sorted().toList()) {
      if (needed.isEmpty() || !prefix.startsWith(needed.getLast())) {
        needed.add(prefix);
      }
    }
    return needed;
  }

  public boolean isAll() {
    return inOrder.size() == 1 && inOrder.getFirst().isEmpty();
  }

  public boolean isEmpty() {
    return inOrder.isEmpty();
  }

  /** Whether the name, and therefore everything that starts with it, is in this set. */
  public boolean contains(Bytes name) {
    for (Bytes prefix : inOrder) {
      if (name.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /** The part of this set that starts with {@code prefix}. */
  public Prefixes within(Bytes prefix) {
    return contains(prefix)
        ? new Prefixes(List.of(prefix))
        : new Prefixes(inOrder.stream().filter(one -> one.startsWith(prefix)).toList());
  }
}
