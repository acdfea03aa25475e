package dev.memdi.catalog.command;

import static dev.memdi.catalog.command.CatalogClient.answer;
import static dev.memdi.catalog.command.CatalogClient.impossible;

import dev.memdi.admin.NodeAdministration;
import dev.memdi.admin.StoredData;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.routing.Administration.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Deletes the data that nodes still have on disk of a keyspace which their configuration lacks or
 * has in memory. All nodes must take part. A node that kept its data would spread it again when the
 * keyspace returns to the disks.
 *
 * @param expect the lowest number of nodes that the cluster has
 */
record UnusedDataDrop(
    NodeAdministration administration, CatalogClient client, int expect, String name) {
  /**
   * @param otherwise the answer if no node has such data
   */
  CompletionStage<Verdict> run(Verdict otherwise) {
    return administration
        .storedData()
        .thenCompose(stored ->
            StoredData.unusedAt(stored).containsKey(name)
                ? client.read("").thenCompose(catalog -> begin(catalog, stored, otherwise))
                : answer(otherwise));
  }

  private CompletionStage<Verdict> begin(
      ClusterCatalog catalog, Map<String, StoredData> stored, Verdict otherwise) {
    if (catalog.keyspaces().named(name).isPresent()) { // the command was meant for that one
      return answer(otherwise);
    }
    return administration
        .cluster()
        .thenCompose(cluster -> {
          SortedSet<String> nodes = new TreeSet<>(catalog.nodes().keySet());
          nodes.removeIf(catalog::isGone);
          cluster.nodes().forEach(node -> nodes.add(node.id().name()));
          return obstacle(nodes, stored)
              .map(why ->
                  impossible("the data of keyspace %s stays on disk: %s".formatted(name, why)))
              .orElseGet(() -> delete(nodes));
        });
  }

  private Optional<String> obstacle(SortedSet<String> nodes, Map<String, StoredData> stored) {
    List<String> using =
        nodes.stream()
            .filter(node -> stored.getOrDefault(node, StoredData.NONE).used().contains(name))
            .toList();
    if (!using.isEmpty()) {
      return Optional.of(
          "memdi.keyspaces has it on disk at %s. Give all nodes the same configuration first"
              .formatted(String.join(", ", using)));
    }
    List<String> silent = nodes.stream().filter(node -> !stored.containsKey(node)).toList();
    if (!silent.isEmpty()) {
      return Optional.of(
          "no answer from %s, whose data would come back. Start or remove each such node"
              .formatted(String.join(", ", silent)));
    }
    return stored.size() < expect
        ? Optional.of(
            "only %d of %d nodes (memdi.cluster.expect) are there. Start the others first"
                .formatted(stored.size(), expect))
        : Optional.empty();
  }

  /** Repeats the request until every node reports that it has nothing left. */
  private CompletionStage<Verdict> delete(SortedSet<String> nodes) {
    return administration
        .dropUnusedData(name)
        .thenCompose(stored -> {
          List<String> left = nodes.stream().filter(node -> !isEmpty(node, stored)).toList();
          if (left.isEmpty()) {
            return answer(
                new Verdict.Accepted(
                    "the unused data of keyspace %s is deleted from all disks".formatted(name)));
          }
          return client.deadline().isNear()
              ? CompletableFuture.failedFuture(
                  new IllegalStateException(
                      "%s may still have data of keyspace %s; drop it again"
                          .formatted(String.join(", ", left), name)))
              : Deadline.again(() -> delete(nodes));
        });
  }

  private boolean isEmpty(String node, Map<String, StoredData> stored) {
    StoredData data = stored.get(node);
    return data != null && !data.unused().contains(name) && !data.used().contains(name);
  }
}
