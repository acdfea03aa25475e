package dev.memdi.access;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.command.scan.Glob;
import java.util.ArrayList;
import java.util.List;

/**
 * A set of keys or channels: all that start with one of these prefixes. The prefixes are in order,
 * and none of them starts with another.
 *
 * @param patterns Redis' globs for further names. Code that only reads {@code inOrder} misses these
 *     names, and so allows too little and never too much.
 */
public record Prefixes(List<Bytes> inOrder, List<Bytes> patterns) {
  public static final Prefixes NONE = new Prefixes(List.of());
  public static final Prefixes ALL = new Prefixes(List.of(Bytes.EMPTY));

  public Prefixes {
    inOrder = List.copyOf(inOrder.size() < 2 ? inOrder : needed(inOrder)); // each script makes some
    patterns = patterns.isEmpty() ? List.of() : beyond(inOrder, patterns);
  }

  public Prefixes(List<Bytes> inOrder) {
    this(inOrder, List.of());
  }

  private static List<Bytes> beyond(List<Bytes> prefixes, List<Bytes> patterns) {
    return patterns.stream()
        .filter(pattern -> prefixes.stream().noneMatch(Glob.of(pattern).prefix()::startsWith))
        .distinct()
        .toList();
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
    return inOrder.isEmpty() && patterns.isEmpty();
  }

  /** Whether this one name is in the set. */
  public boolean contains(Bytes name) {
    return covers(name) || matchesPattern(name);
  }

  /** Whether every name that starts with {@code start} is in this set. */
  public boolean covers(Bytes start) {
    for (Bytes prefix : inOrder) {
      if (start.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /** The empty name stands for all keys, and the marked ones hold scripts and other databases. */
  boolean matchesPattern(Bytes name) {
    if (patterns.isEmpty() || name.isEmpty() || name.startsWith(Database.MARK)) {
      return false;
    }
    return patterns.stream().anyMatch(pattern -> Glob.of(pattern).matches(name));
  }

  /** The part of this set that starts with {@code prefix}. Its patterns may match more. */
  public Prefixes within(Bytes prefix) {
    return covers(prefix)
        ? new Prefixes(List.of(prefix))
        : new Prefixes(
            inOrder.stream().filter(one -> one.startsWith(prefix)).toList(),
            patterns.stream().filter(one -> overlap(Glob.of(one).prefix(), prefix)).toList());
  }

  private static boolean overlap(Bytes one, Bytes other) {
    return one.startsWith(other) || other.startsWith(one);
  }

  /** The prefixes to scan for all names of this set that start with {@code prefix}. */
  public List<Bytes> ranges(Bytes prefix) {
    Prefixes part = within(prefix);
    List<Bytes> starts = new ArrayList<>(part.inOrder);
    for (Bytes pattern : part.patterns) {
      Bytes start = Glob.of(pattern).prefix();
      starts.add(start.startsWith(prefix) ? start : prefix);
    }
    return needed(starts);
  }

  /**
   * The names that both sets have, which a flush deletes. None if either has a pattern: a flush
   * deletes by prefixes, and must not leave some of the user's keys.
   */
  public Prefixes flushable(Prefixes other) {
    return patterns.isEmpty() && other.patterns.isEmpty()
        ? new Prefixes(
            inOrder.stream().flatMap(prefix -> other.within(prefix).inOrder.stream()).toList())
        : NONE;
  }
}
