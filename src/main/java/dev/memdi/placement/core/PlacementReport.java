package dev.memdi.placement.core;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node's periodic report to the balancer.
 *
 * @param used the space of all its replicas, including unassigned ones
 * @param leads the shards that it leads
 */
public record PlacementReport(String node, Space used, List<ShardReport> leads) {
  public PlacementReport {
    leads = List.copyOf(leads);
  }

  /**
   * The report with one more replica.
   *
   * @param shard the report of its shard, if the replica leads that
   */
  public PlacementReport with(Space space, Optional<ShardReport> shard) {
    return new PlacementReport(
        node, used.plus(space), Stream.concat(leads.stream(), shard.stream()).toList());
  }
}
