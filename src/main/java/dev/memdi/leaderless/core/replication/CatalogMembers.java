package dev.memdi.leaderless.core.replication;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The nodes of the cluster by name, as its catalog has them.
 *
 * @param nodes all that belong to it, also those that are stopped or dead
 * @param removed those that an operator has removed
 */
public record CatalogMembers(Set<String> nodes, Set<String> removed) {
  public CatalogMembers {
    nodes = Collections.unmodifiableSet(new TreeSet<>(nodes));
    removed = Collections.unmodifiableSet(new TreeSet<>(removed));
  }
}
