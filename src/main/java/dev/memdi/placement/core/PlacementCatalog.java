package dev.memdi.placement.core;

import java.util.List;

/** The balancer's view of the catalog: nodes and the replica assignments of shards. */
public record PlacementCatalog(
    PlacementSettings settings, List<CatalogNode> nodes, List<CatalogShard> shards) {
  public PlacementCatalog {
    nodes = List.copyOf(nodes);
    shards = List.copyOf(shards);
  }
}
