package dev.memdi.catalog.command;

import dev.memdi.api.Keyspace;
import dev.memdi.catalog.entry.ClusterCatalog;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Checks a resharding against the present state of the nodes. Any thread may call it. */
@FunctionalInterface
public interface ReshardingPlanner {
  /**
   * The result of the check.
   *
   * @param shards the number that was checked; 0 if automatic growth needs no more
   * @param shortage why the copy does not fit
   * @param needs the space that each node needs
   * @param obstacles what delays the start
   */
  record Preview(
      int shards, Optional<String> shortage, List<String> needs, List<String> obstacles) {}

  /**
   * The keyspace is given with its initial shards. With 0 shards, it checks the number that
   * automatic growth would choose.
   */
  CompletionStage<Preview> preview(ClusterCatalog catalog, Keyspace initial, int shards);
}
