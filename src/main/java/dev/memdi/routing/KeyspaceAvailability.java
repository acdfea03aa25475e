package dev.memdi.routing;

import dev.memdi.api.Finding;
import dev.memdi.api.Keyspace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** What the problems of a cluster mean for its clients: which keyspaces still work. */
final class KeyspaceAvailability {
  private final List<String> keyspaces;
  private final List<String> leaderless;
  private final SortedSet<String> requests = new TreeSet<>();
  private final SortedSet<String> writes = new TreeSet<>();
  private boolean unnamed; // requests fail in a keyspace that this node does not know

  /**
   * @param keyspaces the names of all that clients can use
   * @param leaderless the names of those without leaders
   */
  KeyspaceAvailability(List<String> keyspaces, List<String> leaderless) {
    this.keyspaces = keyspaces;
    this.leaderless = leaderless;
  }

  void add(Finding.Effect effect, Collection<String> names) {
    for (String name : names) {
      if (name.equals(Keyspace.REFEREE)) { // it decides their conditional writes
        writes.addAll(leaderless);
      } else if (effect == Finding.Effect.REQUESTS_FAIL) {
        requests.add(name);
      } else if (effect == Finding.Effect.WRITES_FAIL) {
        writes.add(name);
      }
    }
  }

  void addUnknownKeyspace() {
    unnamed = true;
  }

  List<String> affected() {
    SortedSet<String> all = new TreeSet<>(requests);
    all.addAll(writes);
    return List.copyOf(all);
  }

  String sentence() {
    if (unnamed) {
      return "Some requests can fail.";
    }
    if (affected().isEmpty()) {
      return "All keys are still served.";
    }
    List<String> onlyWrites = writes.stream().filter(name -> !requests.contains(name)).toList();
    List<String> failing = new ArrayList<>();
    if (!requests.isEmpty()) {
      failing.add("reads and writes can fail in " + named(requests));
    }
    if (!onlyWrites.isEmpty()) {
      failing.add("writes can fail in " + named(onlyWrites));
    }
    List<String> served = keyspaces.stream().filter(name -> !affected().contains(name)).toList();
    String text = String.join(", and ", failing);
    if (!served.isEmpty()) {
      text += "; %s %s still served".formatted(named(served), served.size() == 1 ? "is" : "are");
    } else if (requests.isEmpty()) {
      text += "; reads still work";
    }
    return Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
  }

  private String named(Collection<String> names) {
    return names.size() > 1 && names.containsAll(keyspaces)
        ? "all keyspaces"
        : ClusterDiagnosis.named("keyspace", names);
  }
}
