package dev.memdi.node.storage;

import dev.memdi.catalog.entry.CreatedKeyspaces;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Stops a node whose {@code memdi.keyspaces} has the name of a keyspace that was created at run
 * time. It can't have the shards of the created one. If it continued, a rolling restart would end
 * the nodes that have them.
 */
public final class KeyspaceConflict {
  private final Predicate<String> isConfigured;
  private final Consumer<String> stop;
  private boolean isStarting = true;
  private boolean isStopping;

  /**
   * @param isConfigured whether a name is in {@code memdi.keyspaces}
   * @param stop stops this node, and tells the operator why
   */
  public KeyspaceConflict(Predicate<String> isConfigured, Consumer<String> stop) {
    this.isConfigured = isConfigured;
    this.stop = stop;
  }

  /** The name that a created and a configured keyspace share, if there is one. */
  static Optional<String> name(CreatedKeyspaces created, Predicate<String> isConfigured) {
    return created.inOrder().stream()
        .map(each -> each.keyspace().name())
        .filter(isConfigured)
        .findFirst();
  }

  public static String text(String name) {
    return ("keyspace %s was created at run time, and is in memdi.keyspaces of this node too."
            + " Remove it from memdi.keyspaces and start the node again. Or delete the created"
            + " keyspace with its data at another node: memdi keyspace drop %s")
        .formatted(name, name);
  }

  /**
   * Whether this node stops, because the first catalog that it reads has such a keyspace. A later
   * change stops no node, since the running nodes may be the last ones with data in memory.
   */
  public boolean stopsNode(CreatedKeyspaces catalog) {
    if (isStarting) {
      isStarting = false;
      Optional<String> name = name(catalog, isConfigured);
      isStopping = name.isPresent();
      name.map(KeyspaceConflict::text).ifPresent(stop);
    }
    return isStopping;
  }
}
