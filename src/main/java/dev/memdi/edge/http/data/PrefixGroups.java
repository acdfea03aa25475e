package dev.memdi.edge.http.data;

import dev.memdi.api.Bytes;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sums keys by their next part, which ends with a colon or a slash. The keys of a group are
 * neighbours in the order of names, so a scan in that order can drop all but the largest groups
 * behind it, and the sums stay exact.
 */
final class PrefixGroups {
  /** A separator that comes later is taken for data. This bounds the heap of a group. */
  static final int MAX_LENGTH = 200;

  /**
   * @param prefix what all its keys have in common, up to a separator
   * @param databases has a bit for each database with such keys
   */
  record Group(Bytes prefix, long keys, long bytes, int databases) {
    Group plus(Group other) {
      int differs = Arrays.mismatch(prefix.array(), other.prefix.array());
      Bytes common = differs < 0 ? prefix : upToLastSeparator(prefix, differs);
      return new Group(common, keys + other.keys, bytes + other.bytes, databases | other.databases);
    }
  }

  private static final Group NONE = new Group(Bytes.EMPTY, 0, 0, 0);

  private final int limit;
  private final TreeMap<Bytes, Group> byPart = new TreeMap<>();
  private Group all = NONE;
  private Group ungrouped = NONE;

  PrefixGroups(int limit) {
    this.limit = limit;
  }

  void add(Bytes name, long bytes, int database) {
    Group key = new Group(upToLastSeparator(name, MAX_LENGTH), 1, bytes, 1 << database);
    all = all.plus(key);
    if (key.prefix.isEmpty()) {
      ungrouped = ungrouped.plus(key);
    } else {
      byPart.merge(firstPart(name), key, Group::plus);
    }
  }

  /** No key before this name will be added any more. */
  void passed(Bytes name) {
    Map<Bytes, Group> complete = byPart.headMap(firstPart(name));
    complete.values().retainAll(new HashSet<>(largestOf(complete)));
  }

  List<Group> largest() {
    return largestOf(byPart);
  }

  private List<Group> largestOf(Map<Bytes, Group> groups) {
    return groups.values().stream()
        .sorted(Comparator.comparingLong(Group::bytes).reversed())
        .limit(limit)
        .toList();
  }

  Group all() {
    return all;
  }

  /** The keys without a separator. */
  Group ungrouped() {
    return ungrouped;
  }

  /** The number of groups that it holds. */
  int size() {
    return byPart.size();
  }

  /** The whole name if it has no separator. */
  private static Bytes firstPart(Bytes name) {
    for (int at = 0; at < name.length(); at++) {
      if (isSeparator(name.at(at))) {
        return Bytes.copyOf(name.array(), 0, at + 1);
      }
    }
    return name;
  }

  private static Bytes upToLastSeparator(Bytes name, int maxLength) {
    int end = Math.min(name.length(), maxLength);
    while (end > 0 && !isSeparator(name.at(end - 1))) {
      end--;
    }
    return Bytes.copyOf(name.array(), 0, end);
  }

  private static boolean isSeparator(byte letter) {
    return letter == ':' || letter == '/';
  }
}
