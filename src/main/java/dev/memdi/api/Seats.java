package dev.memdi.api;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The replica assignment of a shard: the nodes that should hold its replicas.
 *
 * @param nodes their names; empty if any nodes may
 * @param lead the name of the node that should lead the shard; empty if any of them may
 * @param draining the names of nodes that get a replica only if no other node can take it
 */
@Internal
public record Seats(SortedSet<String> nodes, String lead, SortedSet<String> draining) {
  /** Any nodes may hold the replicas. */
  public static final Seats ANYWHERE = new Seats(Collections.emptySortedSet());

  public Seats {
    nodes = Collections.unmodifiableSortedSet(new TreeSet<>(nodes));
    draining = Collections.unmodifiableSortedSet(new TreeSet<>(draining));
  }

  public Seats(SortedSet<String> nodes, String lead) {
    this(nodes, lead, Collections.emptySortedSet());
  }

  /** Any of these nodes may lead. */
  public Seats(SortedSet<String> nodes) {
    this(nodes, "");
  }

  public Seats withDraining(SortedSet<String> names) {
    return new Seats(nodes, lead, names);
  }
}
