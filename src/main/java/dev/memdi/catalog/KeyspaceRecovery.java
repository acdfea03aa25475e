package dev.memdi.catalog;

import dev.memdi.api.ClusterOperation;
import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists keyspaces again that a rebuilt catalog lacks and a node still has: they were created after
 * the copy was made. If another has the name by now, they get one that ends with the number of
 * their first shard.
 */
final class KeyspaceRecovery {
  /** What is recorded of it. */
  static final String ACTION = "recover-keyspace";

  private static final int LONGEST_NAME = 64;

  private KeyspaceRecovery() {}

  /**
   * @param held the keyspaces that this node has
   * @param recorder the name of this node
   */
  static Optional<Operation.Write> next(
      ClusterCatalog catalog, List<CreatedKeyspace> held, String recorder, long epochMillis) {
    CreatedKeyspaces listed = catalog.keyspaces();
    return held.stream()
        .filter(found -> listed.mayLack(found.number()))
        .findFirst()
        .map(found -> {
          String name = freeName(listed, found);
          ClusterOperation operation =
              new ClusterOperation(Revision.NONE, epochMillis, recorder, "", ACTION, name);
          return catalog.setIfUnchanged(
              ClusterCatalog.KEYSPACES,
              listed.withFound(found).toCounter(),
              List.of(
                  Operation.Set.of(ClusterCatalog.keyOfKeyspace(name), found.toEntry().toBytes()),
                  ClusterCatalog.recording(operation)));
        });
  }

  private static String freeName(CreatedKeyspaces listed, CreatedKeyspace found) {
    return Stream.concat(
            Stream.of(found.name()),
            Stream.iterate(found.number(), number -> number + 1)
                .map(number -> withNumber(found.name(), "-" + number)))
        .filter(name -> listed.named(name).isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private static String withNumber(String name, String number) {
    return name.substring(0, Math.min(name.length(), LONGEST_NAME - number.length())) + number;
  }
}
