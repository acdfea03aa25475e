package dev.memdi.resharding.core;

import dev.memdi.api.Seats;
import dev.memdi.api.resharding.ReshardingRecord;
import dev.memdi.api.resharding.ShardGeneration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The driver's next step for a keyspace. Its write fails if the observed catalog is out of date.
 */
public sealed interface DriverStep {
  /** Observes again after this time, or when the catalog or the nodes change. */
  record Sleep(long millis) implements DriverStep {}

  /** Writes the record. */
  record Update(ReshardingRecord record) implements DriverStep {}

  /** Adds a loading generation to the catalog, and then starts the copy. */
  record Begin(List<Seats> assignments, ReshardingRecord record) implements DriverStep {
    /**
     * The assignments in such an order that the primary has the first shard, which coordinates
     * transactions. Shards that are known to be larger keep their nodes.
     */
    public List<Seats> withFirstShardOn(String primary) {
      Set<Integer> large = record.failures().largeShards().keySet();
      List<Seats> ordered = new ArrayList<>(assignments);
      IntStream.range(0, large.contains(0) ? 0 : ordered.size())
          .filter(shard -> !large.contains(shard) && ordered.get(shard).nodes().contains(primary))
          .boxed()
          .max(Comparator.comparing(shard -> ordered.get(shard).lead().equals(primary)))
          .ifPresent(shard -> Collections.swap(ordered, 0, shard));
      return ordered;
    }
  }

  /** Tries to retire the old generation. */
  record Switch() implements DriverStep {}

  /** Stops the copy, and asks old shard 0 to forbid the switch. */
  record Cancel(ShardGeneration loading) implements DriverStep {}

  /** Removes the loading generation from the catalog. */
  record Discard(ReshardingRecord record) implements DriverStep {}

  /** Lists the successor that old shard 0 names as loading, so that the nodes start it. */
  record Adopt(ShardGeneration successor) implements DriverStep {}

  /** Opens the loading generation, and then records it as serving. */
  record Finish(ReshardingRecord record) implements DriverStep {}

  /**
   * Opens the serving generation again: with {@code durability = async}, its logs may lose that.
   */
  record Reopen() implements DriverStep {}

  /** Closes these sessions in the serving shards, and then drops a retired generation. */
  record Drop(ShardGeneration retired, List<Long> sessions) implements DriverStep {}
}
