package dev.memdi.linearizability;

import dev.memdi.api.Key;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A set of calls that contains a contradiction, with a short description of it.
 *
 * @param keys the keys on which they do
 * @param scope these, and all that tasks tie to them: what has to be looked at to see it again
 */
record Contradiction(Set<Key> keys, Set<Key> scope, List<ClientCall> calls, String reason) {

  Contradiction(Set<Key> keys, List<ClientCall> calls, String reason) {
    this(keys, keys, calls, reason);
  }

  /** With all keys and calls of the groups that it touches. */
  Contradiction within(List<KeyGroups.Group> groups, KeyNumbering universe) {
    Set<Key> wider = new LinkedHashSet<>(scope);
    Set<ClientCall> all = new LinkedHashSet<>(calls);
    for (KeyGroups.Group group : groups) {
      Set<Key> tied = group.keys().stream().map(universe::key).collect(Collectors.toSet());
      if (tied.stream().anyMatch(keys::contains)) {
        wider.addAll(tied);
        group.tasks().forEach(task -> all.add(task.call));
      }
    }
    List<ClientCall> inOrder =
        all.stream().sorted((a, b) -> Integer.compare(a.began(), b.began())).toList();
    return new Contradiction(keys, wider, inOrder, reason);
  }
}
