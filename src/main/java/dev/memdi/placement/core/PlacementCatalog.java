package dev.memdi.placement.core;

import java.util.List;

/**
 * The balancer's view of the catalog: nodes and the replica assignments of shards.
 *
 * @param retired the shards that a resharding has replaced
 * @param isCopying whether a resharding is loading new shards
 */
public record PlacementCatalog(
    PlacementSettings settings,
    List<CatalogNode> nodes,
    List<CatalogShard> shards,
    List<Integer> retired,
    boolean isCopying) {
  public PlacementCatalog {
    nodes = List.copyOf(nodes);
    shards = List.copyOf(shards);
    retired = List.copyOf(retired);
  }

  /** A catalog without any resharding. */
  public PlacementCatalog(
      PlacementSettings settings, List<CatalogNode> nodes, List<CatalogShard> shards) {
    this(settings, nodes, shards, List.of(), false);
  }

  PlacementCatalog withoutRetired() {
    return new PlacementCatalog(
        settings,
        nodes,
        shards.stream().filter(shard -> !retired.contains(shard.number())).toList());
  }
}
