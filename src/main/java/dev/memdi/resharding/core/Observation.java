package dev.memdi.resharding.core;

import dev.memdi.api.Keyspace;
import dev.memdi.api.resharding.ReshardingRecord;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.api.resharding.ShardStatus;
import java.util.List;
import java.util.Optional;

/**
 * What the driver knows about a keyspace when it chooses a step.
 *
 * @param auto whether the keyspace grows by itself
 * @param obstacle the import, freeze or pause that delays a start or a switch
 */
public record Observation(
    Keyspace serving,
    ReshardingRecord record,
    boolean auto,
    long epochMillis,
    ClusterSurvey cluster,
    Optional<String> obstacle,
    Optional<Loading> loading,
    Optional<Retired> retired) {

  /**
   * The generation that the catalog lists as loading.
   *
   * @param decision the state of old shard 0; empty if it has not answered
   * @param copy empty unless this driver runs the attempt
   */
  public record Loading(
      ShardGeneration generation, Optional<ShardLifecycle> decision, Optional<Copy> copy) {}

  /** The progress of the copiers. */
  public record Copy(long copied, long total, boolean ready, Optional<String> failure) {}

  /**
   * The oldest retired generation.
   *
   * @param answers the status of its shards that have answered
   * @param serving the same of the serving generation
   */
  public record Retired(
      ShardGeneration generation, List<ShardStatus> answers, List<ShardStatus> serving) {}

  /** The estimate for the record's target. */
  ShardSizes sizes() {
    return new ShardSizes(generation(), record.target(), record.failures().largeShards());
  }

  ShardGeneration generation() {
    return ShardGeneration.of(serving);
  }
}
