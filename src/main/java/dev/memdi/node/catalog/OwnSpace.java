package dev.memdi.node.catalog;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Status;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.placement.NodeDescription;
import dev.memdi.placement.core.Space;
import dev.memdi.resharding.core.NodeSpace;
import dev.memdi.routing.ShardRouter;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Measures this node for the resharding driver. */
record OwnSpace(NodeParts parts, Function<ShardGeneration, Optional<ShardRouter>> routers) {
  NodeSpace measure(ClusterCatalog catalog) {
    Status.Node node = parts.board().node();
    Map<Integer, Long> keys = new TreeMap<>();
    node.replicas().stream()
        .filter(replica -> replica.role() != Status.Role.UNBORN)
        .forEach(replica -> keys.put(replica.shard(), replica.keys()));
    CreatedKeyspaces all = catalog.keyspaces();
    SortedMap<Integer, NodeSpace.Replica> replicas = new TreeMap<>();
    for (Keyspace generation : all.allGenerations(parts.settings().cluster().keyspaces())) {
      for (int shard = generation.first(); shard < generation.end(); shard++) {
        Space size = new Space(parts.memory().tableBytes(shard), parts.board().diskBytes(shard));
        if (keys.containsKey(shard) || !size.equals(Space.NONE)) {
          replicas.put(
              shard,
              new NodeSpace.Replica(
                  keys.getOrDefault(shard, 0L), size, parts.board().indexes(shard)));
        }
      }
    }
    Optional<NodeDescription> own = parts.description().map(Supplier::get);
    return new NodeSpace(
        node.id().name(),
        node.version(),
        parts.settings().node().zone(),
        new Space(
            Math.max(0, parts.memory().used() + parts.memory().loan()),
            own.map(it -> it.report().used().disk()).orElse(0L)),
        new Space(
            parts.memory().limit(), own.map(it -> it.capacity().disk()).orElse(Long.MAX_VALUE)),
        replicas,
        all.generations().values().stream()
            .flatMap(shards -> shards.retired().stream())
            .filter(old -> routers.apply(old).filter(ShardRouter::hasOpenSnapshots).isPresent())
            .map(ShardGeneration::first)
            .toList(),
        Math.max(0, parts.memory().ceiling()));
  }
}
