package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The open context of single keys: writes that their versions reflect, but that the version vector
 * lacks. Usually there is none. All keys of a message lack the same writes, so they form a group.
 */
final class OpenContext {
  /** Keys with the same open context. */
  private static final class Group {
    private final Set<Key> keys = new LinkedHashSet<>();
    private DotSet seen;
    private int sum; // of the keys' hashes

    private Group(DotSet seen) {
      this.seen = seen;
    }

    private int hash() {
      return sum * (seen.hashCode() | 1);
    }
  }

  private final Map<Key, Group> byKey = new HashMap<>();
  private final Map<DotSet, Group> groups = new HashMap<>();

  DotSet of(Key key) {
    Group group = byKey.isEmpty() ? null : byKey.get(key);
    return group == null ? DotSet.NONE : group.seen;
  }

  /** All keys that have some, in their order. */
  Map<Key, DotSet> byKey() {
    Map<Key, DotSet> all = new TreeMap<>();
    byKey.forEach((key, group) -> all.put(key, group.seen));
    return all;
  }

  int size() {
    return byKey.size();
  }

  boolean isEmpty() {
    return byKey.isEmpty();
  }

  void put(Key key, DotSet seen) {
    if (seen.isEmpty() && byKey.isEmpty()) {
      return;
    }
    leave(key, byKey.remove(key));
    if (!seen.isEmpty()) {
      join(key, groups.computeIfAbsent(seen, Group::new));
    }
  }

  private void join(Key key, Group group) {
    group.keys.add(key);
    group.sum += key.hashCode();
    byKey.put(key, group);
  }

  private void leave(Key key, @Nullable Group group) {
    if (group != null) {
      group.keys.remove(key);
      group.sum -= key.hashCode();
      if (group.keys.isEmpty()) {
        groups.remove(group.seen);
      }
    }
  }

  /** Drops the open context that the version vector now covers. */
  void close(DotSet vector) {
    for (Group group : new ArrayList<>(groups.values())) {
      DotSet rest = group.seen.without(vector);
      if (!rest.equals(group.seen)) {
        groups.remove(group.seen);
        replace(group, rest);
      }
    }
  }

  private void replace(Group group, DotSet seen) {
    Group same = groups.get(seen);
    if (seen.isEmpty()) {
      group.keys.forEach(byKey::remove);
    } else if (same == null) {
      group.seen = seen;
      groups.put(seen, group);
    } else {
      group.keys.forEach(key -> join(key, same));
    }
  }

  /** Drops the open context of some keys that {@code known} covers. */
  void close(Predicate<Key> which, Function<Key, DotSet> known) {
    List<Key> closed = byKey.keySet().stream().filter(which).toList();
    closed.forEach(key -> put(key, of(key).without(known.apply(key))));
  }

  int hash() {
    int hash = 0;
    for (Group group : groups.values()) {
      hash += group.hash();
    }
    return hash;
  }
}
